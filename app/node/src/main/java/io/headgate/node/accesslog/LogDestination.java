package io.headgate.node.accesslog;

import io.headgate.base.ErrorText;
import io.headgate.configuration.model.AccessLogConfig.Destination;
import io.headgate.node.status.AccessLogDestinationRow;
import io.headgate.proxy.accesslog.AccessLog;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of one file or syslog server. Lines that do not fit into it, or cannot be written, are dropped, counted and
 * reported. Guarded by {@code this}, which is never held during I/O; one {@link #step} at a time uses the output.
 */
public final class LogDestination implements AccessLog {
    private static final Logger LOG = LoggerFactory.getLogger(LogDestination.class);

    /** One step writes about this much, so that a busy destination leaves turns to the others. */
    private static final int STEP_BYTES = 64 << 10;

    /** The memory of a queued array beyond its content. */
    private static final int BATCH_OVERHEAD_BYTES = 32;

    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final String TOO_SLOW = "lines arrive faster than they can be written";

    private final String name;
    private final LogOutput output;
    private final LogWriterPool pool;
    private final LongAdder allDropped;

    /** Completes when the first attempt to open the output has ended, or when {@link #awaitOpen} times out. */
    private final CompletableFuture<Void> opened = new CompletableFuture<>();

    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean isRetired;

    private final ArrayDeque<byte[]> waiting = new ArrayDeque<>();
    private long waitingBytes;
    /** Whether a step is pending or running. */
    private boolean isScheduled;

    private @Nullable Thread stepping;
    private boolean isOpenDue;
    private boolean opensForEachWrite;
    private boolean isClosing;

    private long writtenLines;
    private long droppedLines;
    private @Nullable String problem;
    private long reportedDrops;
    private boolean isProblemReported;
    private long nextReportNanos = System.nanoTime();

    LogDestination(String name, LogOutput output, LogWriterPool pool, LongAdder allDropped) {
        this.name = name;
        this.output = output;
        this.pool = pool;
        this.allDropped = allDropped;
    }

    /**
     * Creates a destination, and starts to open it.
     *
     * @param allDropped counts the dropped lines of all destinations
     */
    public static LogDestination open(Destination config, LogWriterPool pool, LongAdder allDropped) {
        LogOutput output = switch (config) {
            case Destination.StandardOutput _ -> new FileLogOutput(/* file= */ null);
            case Destination.File file -> new FileLogOutput(file);
            case Destination.Syslog(var address) -> new SyslogOutput(address);
        };
        var destination = new LogDestination(config.name(), output, pool, allDropped);
        destination.reopen();
        return destination;
    }

    /**
     * Waits until the output is open. If that blocks, as for a pipe without a reader or a file on a hung disk, it
     * continues in the background while lines are queued or dropped.
     *
     * @throws IOException naming the file if it cannot be opened
     */
    public void awaitOpen(long deadlineNanos) throws IOException {
        try {
            opened.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IOException(ErrorText.of(e), e);
        } catch (TimeoutException _) {
            opened.complete(null);
            LOG.warn("access log: opening {} is blocked; lines are buffered, and dropped if the buffer fills up", name);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Opens the file again before the next write, because it may have been rotated. Does not wait. */
    public synchronized void reopen() {
        isOpenDue = true;
        schedule();
    }

    /** Opens the file again before every write from now on, for a process that gets no signal after a rotation. */
    public synchronized void followRotations() {
        opensForEachWrite = true;
    }

    @Override
    public void accept(byte[] lines) {
        long bytes = (long) lines.length + BATCH_OVERHEAD_BYTES;
        synchronized (this) {
            if (!isClosing && pool.reserve(waitingBytes, bytes)) {
                waiting.add(lines);
                waitingBytes += bytes;
                schedule();
                return;
            }
        }
        drop(count(lines, 0), TOO_SLOW);
    }

    private void schedule() {
        if (!isScheduled && closed.getCount() > 0) {
            isScheduled = true;
            pool.schedule(this);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The writer's side.

    /** Does the next piece of work, on a thread of the pool. */
    void step() throws IOException {
        boolean opens;
        boolean isLast;
        List<byte[]> batches;
        synchronized (this) {
            stepping = Thread.currentThread();
            // Opening may block for long, and lines should wait where they can be dropped and counted.
            batches = isOpenDue ? List.of() : take(STEP_BYTES);
            opens = isOpenDue || (opensForEachWrite && !batches.isEmpty());
            isLast = isClosing && waiting.isEmpty();
            isOpenDue = false;
        }
        try {
            if (opens) {
                open();
            }
            write(joined(batches));
        } finally {
            endStep(isLast);
        }
    }

    private void endStep(boolean isLast) throws IOException {
        try {
            if (isLast) {
                output.close();
            }
        } finally {
            synchronized (this) {
                stepping = null;
                isScheduled = false;
                if (isLast) {
                    closed.countDown();
                } else if (isOpenDue || isClosing || !waiting.isEmpty()) {
                    schedule();
                }
            }
            report();
        }
    }

    private List<byte[]> take(long maxBytes) {
        List<byte[]> batches = new ArrayList<>();
        long bytes = 0;
        while (bytes < maxBytes && !waiting.isEmpty()) {
            batches.add(waiting.remove());
            bytes += batches.getLast().length + BATCH_OVERHEAD_BYTES;
        }
        waitingBytes -= bytes;
        pool.release(bytes);
        return batches;
    }

    private static byte[] joined(List<byte[]> batches) {
        if (batches.size() == 1) {
            return batches.getFirst();
        }
        byte[] all = new byte[batches.stream().mapToInt(batch -> batch.length).sum()];
        int at = 0;
        for (byte[] batch : batches) {
            System.arraycopy(batch, 0, all, at, batch.length);
            at += batch.length;
        }
        return all;
    }

    private void open() {
        try {
            output.open();
            opened.complete(null);
        } catch (IOException | RuntimeException e) {
            boolean rejects = !(e instanceof FileLogOutput.NoDirectoryException) && opened.completeExceptionally(e);
            if (!rejects) {
                drop(0, ErrorText.of(e));
                opened.complete(null);
            }
        }
    }

    private void write(byte[] lines) throws IOException {
        int at = 0;
        String failure = null;
        try {
            while (at < lines.length) {
                at = output.write(lines, at, lines.length);
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            failure = ErrorText.of(e);
            throw e;
        } finally {
            int lost = count(lines, at);
            int written = count(lines, 0) - lost;
            synchronized (this) {
                writtenLines += written;
                if (failure != null) {
                    drop(lost, failure);
                } else if (written > 0 && isProblemReported) {
                    problem = null;
                }
            }
        }
    }

    private static int count(byte[] lines, int from) {
        int count = 0;
        for (int i = from; i < lines.length; i++) {
            count += lines[i] == '\n' ? 1 : 0;
        }
        return count;
    }

    private synchronized void drop(int lines, String reason) {
        droppedLines += lines;
        allDropped.add(lines);
        problem = reason;
        isProblemReported = false;
    }

    /** Logs the latest problem, at most once in ten seconds: a full disk must not fill the event log too. */
    public void report() {
        String message;
        synchronized (this) {
            long nowNanos = System.nanoTime();
            if (problem == null || isProblemReported || nowNanos - nextReportNanos < 0) {
                return;
            }
            long lines = droppedLines - reportedDrops;
            message = (lines == 0 ? "" : "dropped " + lines + (lines == 1 ? " line: " : " lines: ")) + problem;
            reportedDrops = droppedLines;
            isProblemReported = true;
            nextReportNanos = nowNanos + REPORT_NANOS;
        }
        LOG.warn("access log {}: {}", name, message);
    }

    public synchronized AccessLogDestinationRow status() {
        return new AccessLogDestinationRow(name, writtenLines, droppedLines, problem);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Closing.

    /** Makes requests in flight use other logs. Lines that are already rendered are still accepted. */
    public void retire() {
        isRetired = true;
    }

    @Override
    public boolean isRetired() {
        return isRetired;
    }

    /** Starts to write the queued lines and to close the output. */
    public synchronized void beginClose() {
        isRetired = true;
        isClosing = true;
        isOpenDue = false;
        schedule();
    }

    /** Waits for {@link #beginClose}, and drops the lines that are not written by the deadline. */
    public void awaitClosed(long deadlineNanos) {
        try {
            if (closed.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        synchronized (this) {
            int lost = take(Long.MAX_VALUE).stream()
                    .mapToInt(lines -> count(lines, 0))
                    .sum();
            drop(lost, "the output was blocked when the log was closed");
            nextReportNanos = System.nanoTime();
            if (stepping != null) {
                stepping.interrupt(); // Ends a write to a pipe.
            }
        }
        report();
    }
}
