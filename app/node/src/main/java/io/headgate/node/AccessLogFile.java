package io.headgate.node;

import io.headgate.base.Backoff;
import io.headgate.base.FileErrors;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.model.AccessLogConfig;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.proxy.accesslog.AccessLog;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the access log to a file or to standard output on its own thread, so that a slow disk drops log lines and
 * never delays requests.
 *
 * <p>Batches wait in a bounded queue; when it is full they are dropped, counted and reported. A reload reopens the file
 * after log rotation has moved it.
 */
public final class AccessLogFile implements AccessLog, AutoCloseable {
    /** Of up to about 40 KiB each. */
    private static final int MAX_WAITING_BATCHES = 512;

    private static final long REPORT_NANOS = 10_000_000_000L;

    private static final Logger log = LoggerFactory.getLogger(AccessLogFile.class);
    /** No lines: nothing follows. */
    private static final byte[] LAST = {};

    /**
     * What a start or an edit waits for at most: the folder's disk to open the file, and the last lines of the one
     * before to be written.
     */
    private static final Duration IO_TIMEOUT = Duration.ofSeconds(1);

    /** What opens the log, and may take long. */
    public interface Opening {
        OutputStream open() throws IOException;
    }

    /** Null: the standard output. Others write to that too: it is not ours to close. */
    private final @Nullable Path path;

    private final BlockingQueue<byte[]> waiting = new ArrayBlockingQueue<>(MAX_WAITING_BATCHES);
    private final LongAdder droppedLines;
    /** Not reported yet. */
    private final AtomicLong lostBatches = new AtomicLong();
    /** Completes when the log opens or fails to open, or when {@link #awaitOpen} times out. */
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    /** Written once, by the writer. */
    private volatile boolean isOpen;
    /** Ends when nothing follows what is waiting. */
    private final CountDownLatch ending = new CountDownLatch(1);
    // Confined to the writer.
    private @Nullable String lastError;
    private boolean everReported;
    private long reportedAtNanos;

    private final SupervisedTask writer;
    private final CountDownLatch stopped = new CountDownLatch(1);

    private AccessLogFile(@Nullable Path path, Opening opening, LongAdder droppedLines, TaskSupervisor tasks) {
        this.path = path;
        this.droppedLines = droppedLines;
        writer = tasks.platformTask("access-log", new WriteStep(opening));
        writer.wake();
    }

    /** Writes to {@code out}, which is closed in the end. */
    public AccessLogFile(OutputStream out, LongAdder droppedLines, TaskSupervisor tasks) {
        this(Path.of(""), () -> out, droppedLines, tasks);
    }

    /**
     * Opens the configured access log. If opening blocks, as for a pipe without a reader or a file on a hung disk, it
     * continues in the background while lines are queued or dropped.
     *
     * @param droppedLines counts the lines that are not written
     * @throws IOException naming the file if it cannot be opened
     */
    public static AccessLogFile open(AccessLogConfig config, LongAdder droppedLines, TaskSupervisor tasks)
            throws IOException {
        return switch (config) {
            case AccessLogConfig.StandardOutput _ ->
                new AccessLogFile(null, () -> new FileOutputStream(FileDescriptor.out), droppedLines, tasks);
            case AccessLogConfig.File(var source, var path) ->
                open(
                        source,
                        path,
                        () -> Files.newOutputStream(
                                path, StandardOpenOption.CREATE, StandardOpenOption.APPEND, StandardOpenOption.WRITE),
                        droppedLines,
                        tasks);
        };
    }

    public static AccessLogFile open(
            SourcePosition source, Path path, Opening opening, LongAdder droppedLines, TaskSupervisor tasks)
            throws IOException {
        var log = new AccessLogFile(path, opening, droppedLines, tasks);
        log.awaitOpen(source, path);
        return log;
    }

    private void awaitOpen(SourcePosition source, Path path) throws IOException {
        try {
            opened.get(IO_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IOException(
                    source + " access-log.path: cannot open " + path + " for appending: "
                            + FileErrors.reason(path, cause),
                    cause);
        } catch (TimeoutException _) {
            opened.complete(null);
            log.warn(
                    "access log: opening {} is blocked; lines are buffered, and dropped if the buffer" + " fills up",
                    path);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Whether this is to go on when a configuration comes into force that wants {@code next}: there is but one standard
     * output, and a file that stands still would only do so once more.
     */
    boolean isReusableFor(AccessLogConfig next) {
        return switch (next) {
            case AccessLogConfig.StandardOutput _ -> path == null;
            case AccessLogConfig.File(var _, var wanted) ->
                wanted.equals(path) && (!isOpen || waiting.remainingCapacity() == 0);
        };
    }

    @Override
    public void accept(byte[] lines) {
        if (!waiting.offer(lines)) {
            drop(lines);
        }
    }

    private void drop(byte[] lines) {
        int count = 0;
        for (byte octet : lines) {
            count += octet == '\n' ? 1 : 0;
        }
        droppedLines.add(count);
        lostBatches.incrementAndGet();
    }

    /** Drops the batches that are waiting, and returns their number. */
    private int dropWaiting() {
        int batches = 0;
        for (byte[] lines = waiting.poll(); lines != null; lines = waiting.poll()) {
            if (lines.length > 0) {
                drop(lines);
                batches++;
            }
        }
        return batches;
    }

    /** Opens the log, and then writes one batch per step. It ends its task after the last batch. */
    private final class WriteStep implements SupervisedTask.Step {
        private final Opening opening;
        private @Nullable OutputStream out;
        private boolean isRetry;

        WriteStep(Opening opening) {
            this.opening = opening;
        }

        @Override
        public Duration run() throws IOException, InterruptedException {
            boolean continues = out == null ? tryOpen() : writeNext(out);
            if (!continues) {
                writer.finish(Duration.ZERO);
            }
            return Duration.ZERO;
        }

        /** Returns false if the failure went to the caller of {@code open}, or the log has been closed. */
        private boolean tryOpen() throws IOException, InterruptedException {
            if (isRetry && ending.await(IO_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                return false;
            }
            isRetry = true;
            try {
                out = opening.open();
                isOpen = true;
                opened.complete(null);
                return true;
            } catch (IOException | RuntimeException e) {
                if (opened.completeExceptionally(e)) {
                    return false;
                }
                lastError = e.getMessage();
                report(System.nanoTime());
                throw e;
            }
        }

        /** A failed write has dropped its batch, and a pause would only drop more. */
        @Override
        public Backoff backoff() {
            return Backoff.NONE;
        }

        @Override
        public void stop() {
            if (path != null && out != null) {
                close(out);
            }
            stopped.countDown();
        }
    }

    /** Waits for a batch and writes it. Returns false if none will follow. */
    private boolean writeNext(OutputStream out) throws IOException, InterruptedException {
        if (ending.getCount() == 0 && waiting.isEmpty()) {
            return false;
        }
        byte[] lines = waiting.take();
        if (lines.length > 0) {
            write(out, lines);
        }
        return true;
    }

    private void write(OutputStream out, byte[] lines) throws IOException {
        try {
            out.write(lines);
        } catch (IOException e) {
            drop(lines);
            lastError = e.getMessage();
            throw e;
        } finally {
            report(System.nanoTime());
        }
    }

    private static void close(OutputStream out) {
        try {
            out.close();
        } catch (IOException e) {
            log.error("access log: cannot close the file: {}", e.getMessage());
        }
    }

    /** Says what was lost, at most once in {@link #REPORT_NANOS}: a full disk must not fill the event log, too. */
    private void report(long nowNanos) {
        if (lostBatches.get() > 0 && (!everReported || nowNanos - reportedAtNanos >= REPORT_NANOS)) {
            everReported = true;
            reportedAtNanos = nowNanos;
            log.warn(
                    "access log: dropped {} batches of up to 40 KiB: {}",
                    lostBatches.getAndSet(0),
                    lastError == null ? "lines arrived faster than they could be written" : lastError);
            lastError = null;
        }
    }

    /**
     * Writes the queued lines and closes the file. Lines not written within {@link #IO_TIMEOUT} are dropped. Standard
     * output stays open.
     */
    @Override
    public void close() {
        ending.countDown();
        // If there is no room the writer has something to take, and then sees that this is the end.
        var _ = waiting.offer(LAST);
        try {
            if (stopped.await(IO_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                dropWaiting(); // Lines remain if the file never opened.
                return;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        int lost = dropWaiting();
        // Ends a write to a pipe, too.
        writer.close(Duration.ZERO);
        log.warn("access log: dropped {} batches of up to 40 KiB on close because the write was blocked", lost);
    }
}
