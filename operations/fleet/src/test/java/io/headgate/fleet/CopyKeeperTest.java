package io.headgate.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.SharedCopy;
import io.headgate.fleet.secrets.NodeSecrets;
import io.headgate.telemetry.Event;
import io.headgate.telemetry.EventLog;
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

class CopyKeeperTest {
    @TempDir
    Path folder;

    private static SharedCopy copy(long number) {
        var revision = new ConfigRevision(number, "id", "now", "me", "why", new TreeMap<>());
        return SharedCopy.of(revision, new TreeMap<>(), NodeSecrets.first("00"));
    }

    private static CopyKeeper keeper(Path folder, Duration delay, EventLog events) {
        return new CopyKeeper(folder, null, delay, events);
    }

    @Test
    @Timeout(60)
    void eachIsKeptWithoutAnEnd() {
        try (var events = new EventLog(InstantSource.system());
                var keeper = keeper(folder, Duration.ofMillis(1), events)) {
            for (long number = 1; number <= 3; number++) {
                SharedCopy next = copy(number);
                keeper.keep(next);
                while (!SharedCopy.in(folder).equals(Optional.of(next))) {
                    LockSupport.parkNanos(1_000_000);
                }
            }
        }
    }

    @Test
    void theLastOneIsKeptAtTheEnd() {
        try (var events = new EventLog(InstantSource.system())) {
            try (var keeper = keeper(folder, Duration.ofDays(1), events)) {
                keeper.keep(copy(1));
                keeper.keep(copy(2));
                assertThat(SharedCopy.in(folder)).isEmpty();
            }
            assertThat(SharedCopy.in(folder)).contains(copy(2));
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
        copy(1).keepIn(folder);
        try (Stream<Path> files = Files.list(folder)) {
            Files.writeString(files.findFirst().orElseThrow(), text);
        }
        assertThat(SharedCopy.in(folder)).isEmpty();
    }

    @Test
    void aFolderThatCannotBeWrittenIsAProblemAndNoEnd() throws Exception {
        Path file = Files.writeString(folder.resolve("file"), "");
        try (var events = new EventLog(InstantSource.system())) {
            try (var keeper = keeper(file, Duration.ofDays(1), events)) {
                keeper.keep(copy(1));
            }
            assertThat(events.since(0)).singleElement().returns(Event.Kind.PROBLEM, Event::kind);
        }
    }
}
