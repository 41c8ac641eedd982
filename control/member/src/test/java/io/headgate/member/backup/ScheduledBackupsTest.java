package io.headgate.member.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.base.PrivateFiles;
import io.headgate.member.backup.BackupSettings.Destination;
import io.headgate.member.enrolment.AccessProfile;
import io.headgate.store.BackupScanner;
import io.headgate.store.BackupVisitor;
import io.headgate.store.BackupWriter;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the schedule step by step, with a real keyspace, files and commands, and a clock that the test sets. */
@Tag("slow")
class ScheduledBackupsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    Path folder;

    private final EphemeralMember member = new EphemeralMember();
    private final EventLog events = new EventLog(InstantSource.system());
    private Duration timeout = HOUR;
    private Instant now = Instant.parse("2030-01-02T12:00:00Z");
    private Supplier<CompletableFuture<BackupWriter>> withEvents = member::backup;

    @AfterEach
    void stop() {
        member.close();
    }

    private BackupSource source() {
        return new BackupSource("a", member, () -> withEvents.get(), folder, folder.resolve("data"), timeout);
    }

    private Path directory() {
        return folder.resolve("backups");
    }

    private ScheduledBackups start(Destination destination) {
        return new ScheduledBackups(
                new BackupSettings(HOUR, destination, /* includesEvents= */ true), source(), events, () -> now);
    }

    private ScheduledBackups keeping(int keep) {
        return start(new Destination.Directory(directory(), keep));
    }

    private Destination script(String text, Duration timeout) {
        return new Destination.Command(List.of("sh", "-c", text, "sh", "{file}"), folder, timeout);
    }

    private void stepAfter(Duration time, ScheduledBackups backups) throws InterruptedException {
        now = now.plus(time);
        backups.step();
    }

    private static List<String> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(file -> String.valueOf(file.getFileName())).sorted().toList();
        }
    }

    private List<BackupRecord> records() {
        return BackupRecord.readAll(source().store());
    }

    private List<String> problems() {
        return events.since(0).stream()
                .filter(event -> event.kind() == NodeEvent.Kind.PROBLEM)
                .map(NodeEvent::message)
                .toList();
    }

    @Test
    void aBackupIsPrivateIntactAndPublished() throws Exception {
        long revision = source().store().put(Bytes.of("key"), Bytes.of("value"));
        keeping(2).step();

        Path file = directory().resolve(files(directory()).getFirst());
        try (InputStream input = Files.newInputStream(file)) {
            assertThat(BackupScanner.scan(input, BackupVisitor.NONE).header().revision())
                    .isGreaterThanOrEqualTo(revision);
        }
        assertThat(PrivateFiles.isPrivate(file)).isTrue();
        assertThat(PrivateFiles.isPrivate(directory())).isTrue();
        assertThat(records())
                .containsExactly(new BackupRecord("a", now, HOUR, BackupRecord.DestinationKind.DIRECTORY, null));
    }

    @Test
    void retentionDeletesOnlyItsOwnBackups() throws Exception {
        Files.createDirectory(directory());
        var own = new BackupName("a", 1, now.minus(HOUR), 1);
        var otherMember = new BackupName("a-1", 1, now, 1);
        List<String> others = new ArrayList<>(List.of(
                "nightly.backup",
                "saved-" + own.fileName(),
                own.fileName() + ".gz",
                otherMember.fileName(),
                otherMember.partialPrefix() + "1.part",
                new BackupName("a", 2, now, 1).fileName()));
        for (String name : others) {
            Files.createFile(directory().resolve(name));
        }
        Files.createSymbolicLink(directory().resolve(own.fileName()), Path.of("nightly.backup"));
        others.add(own.fileName());
        Files.createFile(directory().resolve(own.partialPrefix() + "1.part"));

        ScheduledBackups backups = keeping(2);
        for (int i = 0; i < 4; i++) {
            stepAfter(HOUR, backups);
        }

        assertThat(files(directory()))
                .containsAll(others)
                .filteredOn(name -> !others.contains(name))
                .map(name -> name.substring(0, 13))
                .containsExactly("a-20300102T15", "a-20300102T16");
    }

    @Test
    void aFailedBackupDeletesNothingAndIsRetried() throws Exception {
        ScheduledBackups backups = keeping(1);
        backups.step();
        List<String> before = files(directory());
        Instant first = now;

        // A writer that has lost its first byte gives a file that fails verification.
        withEvents = () -> member.backup().thenApply(writer -> {
            writer.write(ByteBuffer.allocate(1));
            return writer;
        });
        stepAfter(HOUR, backups);
        assertThat(files(directory())).isEqualTo(before);
        assertThat(records().getFirst().lastVerified()).isEqualTo(first);
        assertThat(records().getFirst().lastError()).startsWith("verification failed");
        assertThat(backups.status().failures()).isOne();

        withEvents = member::backup;
        stepAfter(Duration.ofSeconds(5), backups);
        assertThat(files(directory())).hasSize(1).isNotEqualTo(before);
        assertThat(records().getFirst().lastError()).isNull();
    }

    @Test
    void aFullDiskLeavesNoFile() throws Exception {
        var name = new BackupName("a", 1, now, 1);
        assertThatThrownBy(() -> new BackupDirectory(directory(), folder, 0).add(name, _ -> {
                    throw new IOException("No space left on device");
                }))
                .hasMessageContaining("No space");
        assertThatThrownBy(() -> new BackupDirectory(directory(), folder, Long.MAX_VALUE).add(name, _ -> false))
                .hasMessageContaining("free on the store's disk");
        assertThat(directory()).isEmptyDirectory();
    }

    @Test
    void aMemberWithoutAQuorumNeitherRotatesNorLooksFresh() throws Exception {
        ScheduledBackups backups = keeping(1);
        backups.step();
        List<String> before = files(directory());
        Instant first = now;

        member.cutOff();
        timeout = Duration.ofMillis(1);
        backups = keeping(1);
        stepAfter(HOUR, backups);
        stepAfter(HOUR.multipliedBy(2), backups);

        assertThat(files(directory())).isEqualTo(before);
        assertThat(backups.status().state().lastVerified()).isEqualTo(first);
        assertThat(backups.status().state().isOverdue(now)).isTrue();
        assertThat(problems()).singleElement().asString().contains(ScheduledBackups.NO_QUORUM);
    }

    @Test
    void frequentRestartsNeitherAddNorDelayBackups() throws Exception {
        for (int i = 0; i < 7; i++) {
            keeping(10).step();
            now = now.plus(Duration.ofMinutes(20));
        }
        assertThat(files(directory())).map(name -> name.substring(11, 15)).containsExactly("1200", "1300", "1400");

        start(new Destination.Directory(folder.resolve("moved"), 1)).step();
        assertThat(files(folder.resolve("moved"))).hasSize(1);
    }

    @Test
    void theNextProcessReportsAndRetriesAnInterruptedBackup() throws Exception {
        ScheduledBackups stopped = keeping(1);
        withEvents = () -> {
            stopped.close();
            return member.backup();
        };
        stopped.step();
        assertThat(directory()).isEmptyDirectory();

        withEvents = member::backup;
        ScheduledBackups next = keeping(1);
        next.step();
        assertThat(problems()).singleElement().asString().contains(BackupSchedule.INTERRUPTED);
        assertThat(directory()).isEmptyDirectory();
        stepAfter(Duration.ofSeconds(5), next);
        assertThat(files(directory())).hasSize(1);
    }

    @Test
    void aCommandGetsTheFileAndItsOutputStaysOutOfTheStore() throws Exception {
        ScheduledBackups backups = start(script("echo token-123; cp \"$1\" backups/ || exit 3", HOUR));
        Path outgoing = source().workDirectory().resolve("outgoing");
        backups.step();
        assertThat(records())
                .containsExactly(new BackupRecord(
                        "a", null, HOUR, BackupRecord.DestinationKind.COMMAND, "the command exited with code 3"));
        assertThat(problems()).singleElement().asString().contains("token-123");
        assertThat(outgoing).isEmptyDirectory();

        Files.createDirectory(directory());
        stepAfter(Duration.ofSeconds(5), backups);
        assertThat(files(directory())).singleElement().asString().endsWith(".backup");
        assertThat(records().getFirst().lastVerified()).isEqualTo(now);
        assertThat(outgoing).isEmptyDirectory();
    }

    @Test
    void aCommandThatHangsIsKilled() throws Exception {
        String text = "while :; do sleep 1; done # " + folder;
        start(script(text, Duration.ofMillis(100))).step();
        assertThat(records().getFirst().lastError()).isEqualTo("the command timed out after 100ms");
        for (ProcessHandle child : ProcessHandle.current().children().toList()) {
            if (child.info().commandLine().orElse("").contains(text)) {
                assertThat(child.onExit()).succeedsWithin(Duration.ofSeconds(30));
            }
        }
    }

    @Test
    void theCommandAndTheFileThatACrashHasLeftAreRemoved() throws Exception {
        Path outgoing = Files.createDirectories(source().workDirectory().resolve("outgoing"));
        var builder = new ProcessBuilder("sleep", "600");
        builder.environment()
                .put(
                        BackupUpload.FILE_VARIABLE,
                        Files.createFile(outgoing.resolve("old")).toString());
        Process abandoned = builder.start();
        builder.environment()
                .put(
                        BackupUpload.FILE_VARIABLE,
                        folder.resolve("of-another-member").toString());
        Process other = builder.start();
        try {
            start(script("true", HOUR)).step();
            assertThat(abandoned.onExit()).succeedsWithin(Duration.ofSeconds(30));
            assertThat(other.isAlive()).isTrue();
            assertThat(outgoing).isEmptyDirectory();
        } finally {
            abandoned.destroy();
            other.destroy();
        }
    }

    @Test
    void theRecordsOfRemovedMembersAndOfEndedSchedulesAreDeleted() throws Exception {
        assertThat(BackupWithdrawal.start(source())).isNull();
        source().store().put(BackupRecord.key("removed"), Bytes.of("not JSON"));
        assertThat(records().getFirst().isOverdue(now)).isTrue();
        keeping(1).step();
        assertThat(records()).map(BackupRecord::member).containsExactly("a");

        Objects.requireNonNull(BackupWithdrawal.start(source())).close();
        BackupWithdrawal.withdraw(source());
        assertThat(BackupWithdrawal.start(source())).isNull();
        assertThat(records()).isEmpty();
    }

    @Test
    void noProfileMayWriteARecord() {
        String key = BackupRecord.key("a").text();
        assertThat(Stream.of(AccessProfile.values()).flatMap(profile -> profile.grants().stream()))
                .noneMatch(grant -> grant.isWritable() && key.startsWith(grant.prefix()));
    }
}
