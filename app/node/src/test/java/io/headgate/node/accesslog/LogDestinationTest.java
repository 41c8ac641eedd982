package io.headgate.node.accesslog;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.model.AccessLogConfig.Destination;
import io.headgate.process.LibraryLog;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogDestinationTest {
    @TempDir
    Path folder;

    private final LongAdder dropped = new LongAdder();
    private final LogWriterPool pool = new LogWriterPool(new TaskSupervisor());

    @AfterEach
    void closePool() {
        pool.close();
    }

    private static long deadline() {
        return System.nanoTime() + Await.LIMIT.toNanos();
    }

    private LogDestination open(Path path, boolean isConfined) throws IOException {
        LogDestination log = LogDestination.open(new Destination.File(path, isConfined), pool, dropped);
        log.awaitOpen(deadline());
        return log;
    }

    private static void close(LogDestination log) {
        log.beginClose();
        log.awaitClosed(deadline());
    }

    private static void write(LogDestination log, String line) throws Exception {
        long before = log.status().lines() + log.status().droppedLines();
        log.accept((line + "\n").getBytes(US_ASCII));
        Await.until("the line", () -> log.status().lines() + log.status().droppedLines() > before);
    }

    @Test
    void acceptedLinesAreInTheFileOnceItIsClosed() throws Exception {
        Path path = Files.writeString(folder.resolve("access.log"), "before\n");
        var expected = new StringBuilder("before\n");
        LogDestination log = open(path, /* isConfined= */ false);
        for (int i = 0; i < 300; i++) {
            expected.append(i).append('\n');
            log.accept((i + "\n").getBytes(US_ASCII));
        }
        close(log);

        assertThat(path).hasContent(expected.toString());
        assertThat(log.status().lines()).isEqualTo(300);
    }

    @Test
    void aMovedFileIsWrittenUntilTheLogIsReopened() throws Exception {
        Path path = folder.resolve("access.log");
        LogDestination log = open(path, /* isConfined= */ false);
        Path first = Files.move(path, folder.resolve("access.log.1"));
        write(log, "one");
        log.reopen();
        write(log, "two");
        log.followRotations();
        Path second = Files.move(path, folder.resolve("access.log.2"));
        write(log, "three");
        close(log);

        assertThat(first).hasContent("one\n");
        assertThat(second).hasContent("two\n");
        assertThat(path).hasContent("three\n");
    }

    @Test
    void aConfinedLogFollowsNoLinkThatAppearsLater() throws Exception {
        Path directory = folder.toRealPath().resolve("logs");
        Path elsewhere = Files.createDirectory(folder.resolve("elsewhere"));
        LogDestination log = open(directory.resolve("access.log"), /* isConfined= */ true);

        Files.move(directory.resolve("access.log"), folder.resolve("moved"));
        Files.createSymbolicLink(directory.resolve("access.log"), elsewhere.resolve("users"));
        log.reopen();
        write(log, "one");
        Files.move(directory, folder.resolve("old"));
        Files.createSymbolicLink(directory, elsewhere);
        log.reopen();
        write(log, "two");
        close(log);

        assertThat(elsewhere).isEmptyDirectory();
        assertThat(folder.resolve("moved")).hasContent("one\ntwo\n");
    }

    @Test
    void aDirectoryThatCannotBeCreatedIsTriedAgain() throws Exception {
        Path obstacle = Files.createFile(folder.resolve("logs"));
        Path path = folder.resolve("logs/shop/access.log");
        LogDestination log = open(path, /* isConfined= */ false);
        write(log, "lost");
        assertThat(log.status().problem()).startsWith("cannot create the directory");

        Files.delete(obstacle);
        write(log, "kept");
        close(log);

        assertThat(path).hasContent("kept\n");
        assertThat(dropped.sum()).isEqualTo(1);
    }

    @Test
    void aFileThatCannotBeOpenedIsNamed() {
        assertThatIOException()
                .isThrownBy(() -> open(folder, /* isConfined= */ false))
                .withMessageStartingWith("cannot open " + folder + " for appending: ");
    }

    @Test
    void aFullDiskLosesLinesAndIsReported() throws Exception {
        Path full = Path.of("/dev/full");
        assumeTrue(Files.exists(full), "no /dev/full on this system");
        var events = new EventLog(InstantSource.system());
        LibraryLog.tellTo(events);
        try {
            LogDestination log = open(full, /* isConfined= */ false);
            log.accept("lost\ntoo\n".getBytes(US_ASCII));
            Await.until(
                    "the report",
                    () -> events.since(0).stream()
                            .map(NodeEvent::message)
                            .anyMatch(message -> message.contains("/dev/full: dropped 2 lines: No space left")));
            close(log);
        } finally {
            LibraryLog.tellTo(null);
        }
        assertThat(dropped.sum()).isEqualTo(2);
    }

    /** An output whose writes wait for a latch, like a disk that hangs. */
    private record Gated(CountDownLatch gate, Set<Thread> writers) implements LogOutput {
        @Override
        public void open() {}

        @Override
        public int write(byte[] lines, int from, int to) throws IOException {
            writers.add(Thread.currentThread());
            try {
                gate.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            return to;
        }

        @Override
        public void close() {}
    }

    @Test
    void aBlockedDestinationDropsLinesWhileManyOthersShareAFewThreads() throws Exception {
        Set<Thread> writers = ConcurrentHashMap.newKeySet();
        var gate = new CountDownLatch(1);
        var blocked = new LogDestination("blocked", new Gated(gate, writers), pool, dropped);
        byte[] line = new byte[1 << 20];
        Arrays.fill(line, (byte) 'a');
        line[line.length - 1] = '\n';
        blocked.accept(line);
        Await.until("the first write", () -> !writers.isEmpty());
        for (int i = 1; i < 40; i++) {
            blocked.accept(line);
        }
        // Half of the budget is queued.
        assertThat(dropped.sum()).isEqualTo(23);

        List<LogDestination> others = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            others.add(new LogDestination("log " + i, new Gated(new CountDownLatch(0), writers), pool, dropped));
            others.getLast().accept(new byte[] {'\n'});
            others.getLast().accept(new byte[] {'\n'});
        }
        Await.until(
                "all lines", () -> others.stream().allMatch(log -> log.status().lines() == 2));
        assertThat(writers).hasSizeLessThan(100);

        gate.countDown();
        close(blocked);
        assertThat(blocked.status().lines() + dropped.sum()).isEqualTo(40);
    }
}
