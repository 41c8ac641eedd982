package io.headgate.member.backup;

import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link BackupSchedule} across restarts.
 *
 * @param subject identifies the cluster and the destination; the schedule of another subject is ignored
 */
record BackupScheduleFile(Path directory, String subject) {
    static final String NAME = "schedule.json";

    private static final int VERSION = 1;

    private record Stored(
            int version,
            @Nullable String subject,
            @Nullable Long lastVerifiedMillis,
            @Nullable Long lastFailureMillis,
            int failedAttempts,
            @Nullable String lastError) {}

    /** Returns a new schedule if the file is missing or unreadable, which costs one early backup. */
    BackupSchedule read() {
        return Attempt.at(() -> Json.read(Files.readAllBytes(directory.resolve(NAME)), Stored.class))
                                instanceof Attempt.Made<Stored>(Stored stored)
                        && stored != null
                        && stored.version == VERSION
                        && subject.equals(stored.subject)
                ? new BackupSchedule(
                        time(stored.lastVerifiedMillis),
                        time(stored.lastFailureMillis),
                        stored.failedAttempts,
                        stored.lastError)
                : BackupSchedule.NEW;
    }

    void write(BackupSchedule schedule) throws IOException {
        var stored = new Stored(
                VERSION,
                subject,
                millis(schedule.lastVerified()),
                millis(schedule.lastFailure()),
                schedule.failedAttempts(),
                schedule.lastError());
        PrivateFiles.createDirectories(directory);
        PrivateFiles.replaceVia(
                directory.resolve(NAME + ".new"),
                directory.resolve(NAME),
                Json.line(stored).getBytes(StandardCharsets.UTF_8));
    }

    private static @Nullable Instant time(@Nullable Long millis) {
        return millis == null ? null : Instant.ofEpochMilli(millis);
    }

    private static @Nullable Long millis(@Nullable Instant time) {
        return time == null ? null : time.toEpochMilli();
    }
}
