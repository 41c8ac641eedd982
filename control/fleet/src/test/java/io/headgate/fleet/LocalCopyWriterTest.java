package io.headgate.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.headgate.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalCopyWriterTest {
    @TempDir
    Path folder;

    private static LocalConfigCopy copy(long number) {
        var revision = new ConfigRevision(number, "id", "now", "me", "why", new TreeMap<>());
        return LocalConfigCopy.of(revision, new TreeMap<>(), FleetSecrets.first("00"));
    }

    private static LocalCopyWriter keeper(Path folder, Duration delay, EventLog events) {
        return new LocalCopyWriter(folder, null, delay, new TaskSupervisor(), events);
    }

    @Test
    @Timeout(60)
    void eachIsKeptWithoutAnEnd() {
        try (var events = new EventLog(InstantSource.system());
                var keeper = keeper(folder, Duration.ofMillis(1), events)) {
            for (long number = 1; number <= 3; number++) {
                LocalConfigCopy next = copy(number);
                keeper.save(next);
                while (!LocalConfigCopy.load(folder).equals(Optional.of(next))) {
                    LockSupport.parkNanos(1_000_000);
                }
            }
        }
    }

    @Test
    void aFlushSavesThePendingCopyBeforeItReturns() {
        try (var events = new EventLog(InstantSource.system());
                var keeper = keeper(folder, Duration.ofDays(1), events)) {
            keeper.save(copy(1));
            keeper.flush();
            assertThat(LocalConfigCopy.load(folder)).contains(copy(1));
        }
    }

    @Test
    void theLastOneIsKeptAtTheEnd() {
        try (var events = new EventLog(InstantSource.system())) {
            try (var keeper = keeper(folder, Duration.ofDays(1), events)) {
                keeper.save(copy(1));
                keeper.save(copy(2));
                assertThat(LocalConfigCopy.load(folder)).isEmpty();
            }
            assertThat(LocalConfigCopy.load(folder)).contains(copy(2));
        }
    }

    /** A disk may have lost it, or somebody else has written there. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "[]",
                "{}",
                "{\"revision\":null,\"objects\":{},\"secret\":\"00\"}",
                "{\"revision\":{\"number\":1,\"id\":\"a\",\"objects\":{}},\"objects\":{},\"secret\":\"no digits\"}",
                "{\"revision\":{\"number\":1,\"id\":\"a\",\"objects\":{}},\"objects\":{}}"
            })
    void whatIsNoCopyIsNotUsed(String text) throws Exception {
        copy(1).saveTo(folder);
        try (Stream<Path> files = Files.list(folder)) {
            Files.writeString(files.findFirst().orElseThrow(), text);
        }
        assertThat(LocalConfigCopy.load(folder)).isEmpty();
    }

    @Test
    void aFailedWriteIsRepeated() throws Exception {
        Path blocked = Files.writeString(folder.resolve("blocked"), "");
        try (var events = new EventLog(InstantSource.system());
                var keeper = keeper(blocked, Duration.ofDays(1), events)) {
            keeper.saveNow(copy(1));
            assertThat(events.awaitSince(0)).hasSize(1);
            Files.delete(blocked);
            Await.until("the copy", () -> LocalConfigCopy.load(blocked).equals(Optional.of(copy(1))));
        }
    }

    @Test
    void aFolderThatCannotBeWrittenIsAProblemAndNoEnd() throws Exception {
        Path file = Files.writeString(folder.resolve("file"), "");
        try (var events = new EventLog(InstantSource.system())) {
            try (var keeper = keeper(file, Duration.ofDays(1), events)) {
                keeper.save(copy(1));
            }
            assertThat(events.since(0)).singleElement().returns(NodeEvent.Kind.PROBLEM, NodeEvent::kind);
        }
    }
}
