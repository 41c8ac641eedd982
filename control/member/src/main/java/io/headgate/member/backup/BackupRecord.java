package io.headgate.member.backup;

import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The state of one member's scheduled backups, which the member publishes as JSON under {@code
 * /headgate-backups/v1/NAME}. That is outside {@code /headgate/}, so a plain node cannot forge it.
 *
 * <p>A member deletes its record when it starts without {@code member.backups}. The record of a member that is down or
 * has no quorum stays and ages. That of a removed member stays until another member's next backup, so readers ignore
 * names that are not members.
 *
 * @param lastVerified when the state in the last verified backup was read; null if there is none
 * @param lastError the reason that the last attempt failed; null if it succeeded
 */
public record BackupRecord(
        String member,
        @Nullable Instant lastVerified,
        Duration interval,
        DestinationKind destination,
        @Nullable String lastError) {
    private static final String ROOT = "/headgate-backups/v1/";

    /** Far more than a cluster has members. */
    private static final int MAX_RECORDS = 1000;

    /** The kind of place that a member's backups go to. */
    public enum DestinationKind {
        DIRECTORY,
        COMMAND;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record Stored(
            @Nullable Long lastVerifiedMillis,
            long intervalMillis,
            @Nullable String destination,
            @Nullable String lastError) {}

    /** Reads all records, ordered by member. One that cannot be parsed has no backup, and an error. */
    public static List<BackupRecord> readAll(Store store) {
        return store.range(KeyRange.prefix(Bytes.of(ROOT)), MAX_RECORDS).stream()
                .map(BackupRecord::decode)
                .toList();
    }

    /** Deletes all records, from a restored store whose members will not return. */
    public static void clear(Store store) {
        store.delete(KeyRange.prefix(Bytes.of(ROOT)));
    }

    /** Returns whether there is no verified backup, or none from the last two intervals. */
    public boolean isOverdue(Instant now) {
        return lastVerified == null
                || lastVerified.plus(interval.multipliedBy(2)).isBefore(now);
    }

    /** Stores this record in place of the member's previous one. */
    public void writeTo(Store store) {
        var stored = new Stored(
                lastVerified == null ? null : lastVerified.toEpochMilli(),
                interval.toMillis(),
                destination.toString(),
                lastError);
        store.put(key(member), Bytes.of(Json.line(stored)));
    }

    static Bytes key(String member) {
        return Bytes.of(ROOT + member);
    }

    private static BackupRecord decode(KeyValue entry) {
        String member = entry.key().text().substring(ROOT.length());
        Stored stored = Attempt.at(() -> Json.read(entry.value().toArray(), Stored.class))
                        instanceof Attempt.Made<Stored>(Stored parsed)
                ? parsed
                : null;
        if (stored == null) {
            return new BackupRecord(
                    member, null, Duration.ZERO, DestinationKind.DIRECTORY, "the stored record is not valid");
        }
        return new BackupRecord(
                member,
                stored.lastVerifiedMillis == null ? null : Instant.ofEpochMilli(stored.lastVerifiedMillis),
                Duration.ofMillis(stored.intervalMillis),
                "command".equals(stored.destination) ? DestinationKind.COMMAND : DestinationKind.DIRECTORY,
                stored.lastError);
    }
}
