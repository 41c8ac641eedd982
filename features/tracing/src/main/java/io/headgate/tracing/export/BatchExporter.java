package io.headgate.tracing.export;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.proxy.trace.TraceSink;
import io.headgate.tracing.otlp.SpanBatch;
import io.headgate.tracing.settings.BatchSettings;
import io.headgate.tracing.settings.TracingSettings;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Exports the spans that its {@link #sink} receives. One task encodes a batch when it is full or due, and each batch is
 * delivered on a virtual thread. Thread-safe, but one thread at a time calls {@link #use} and {@link #close}.
 */
public final class BatchExporter implements AutoCloseable {
    /** With batches of 2,048 spans, four requests carry 100,000 spans per second up to a latency of 80 ms. */
    private static final int MAX_REQUESTS = 4;

    /** A batch ends with the request that exceeds this. Collectors accept 4 MiB over gRPC, and nginx 1 MiB. */
    private static final int BATCH_BYTES = 900 << 10;

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(3);

    private final BatchSettings limits;
    private final ExportCounters counters = new ExportCounters();
    private final SpanQueue queue;
    private final CollectorClient client;
    private final SupervisedTask encoder;
    private final ExecutorService requests;

    /** One permit for each further batch that may be in flight. */
    private final Semaphore slots = new Semaphore(MAX_REQUESTS);

    /** The buffers of delivered batches, for reuse. */
    private final Queue<byte[]> buffers = new ConcurrentLinkedQueue<>();

    private final AtomicLong encodedSpans = new AtomicLong();

    /** Confined to the thread that calls {@link #close}. */
    private long lostAtClose;

    /** Null before {@link #use}. */
    private volatile @Nullable TracingSettings settings;

    /** Creates an exporter that only queues spans until the first {@link #use}. */
    public BatchExporter(BatchSettings limits, TaskSupervisor tasks, OutboundProxySource proxy) {
        this.limits = limits;
        encoder = tasks.platformTask("trace-export", new Encoder());
        requests = tasks.executor("trace-requests");
        queue = new SpanQueue(limits.queueSpans(), limits.batchSpans(), encoder::wake, counters.overflowed);
        client = new CollectorClient(proxy, limits.exportTimeout(), counters);
    }

    public TraceSink sink() {
        return queue;
    }

    public ExportCounters counters() {
        return counters;
    }

    public int queuedSpans() {
        return queue.spans();
    }

    /**
     * Sends all spans that are not yet delivered by these settings, which must have a collector.
     *
     * @return whether the collector has changed
     */
    public boolean use(TracingSettings next) {
        boolean isNew = client.use(Objects.requireNonNull(next.collector()));
        settings = next;
        encoder.wake();
        return isNew;
    }

    /** Confined to the encoder's thread. */
    private final class Encoder implements SupervisedTask.Step {
        /** The time from which a batch is sent although it is not full. */
        private long dueNanos = System.nanoTime() + limits.delay().toNanos();

        @Override
        public Duration run() {
            TracingSettings current = settings;
            if (current == null) {
                return SupervisedTask.UNTIL_WOKEN;
            }
            while (queue.spans() >= limits.batchSpans() || System.nanoTime() - dueNanos >= 0) {
                if (!slots.tryAcquire()) {
                    return SupervisedTask.UNTIL_WOKEN;
                }
                dueNanos = System.nanoTime() + limits.delay().toNanos();
                if (!startBatch(current)) {
                    // The queue is empty, or a producer has counted an entry and not yet added it.
                    return queue.spans() == 0 ? limits.delay() : Duration.ZERO;
                }
            }
            return Duration.ofNanos(dueNanos - System.nanoTime());
        }

        /** Sends the rest of the queue, and waits for all batches. */
        @Override
        public void stop() throws InterruptedException {
            TracingSettings current = settings;
            do {
                slots.acquire();
            } while (current != null && startBatch(current));
            slots.acquire(current == null ? MAX_REQUESTS - 1 : MAX_REQUESTS);
        }
    }

    /** Encodes a batch and starts its delivery, or returns false if no span is queued. Takes over the caller's slot. */
    private boolean startBatch(TracingSettings current) {
        boolean hasStarted = false;
        try {
            if (queue.spans() == 0) {
                return false;
            }
            byte[] buffer = Objects.requireNonNullElse(buffers.poll(), new byte[0]);
            var batch = new SpanBatch(buffer, current.resource(), current.knownMethods());
            queue.drainTo(batch, BATCH_BYTES);
            batch.finish();
            if (batch.spans() > 0) {
                encodedSpans.addAndGet(batch.spans());
                requests.execute(() -> deliver(batch));
                hasStarted = true;
            }
            return hasStarted;
        } finally {
            if (!hasStarted) {
                slots.release();
            }
        }
    }

    private void deliver(SpanBatch batch) {
        try {
            if (client.deliver(batch)) {
                buffers.add(batch.buffer());
            }
        } finally {
            slots.release();
            encoder.wake();
        }
    }

    /** Sends the queued spans, for at most three seconds, and stops. */
    @Override
    public void close() {
        long droppedBefore = counters.rejected.sum() + counters.undelivered.sum();
        client.hurry();
        encoder.finish(FLUSH_TIMEOUT);
        lostAtClose = queue.spans() + encodedSpans.get() - counters.exportedSpans() - droppedBefore;
        client.close();
        requests.shutdownNow();
    }

    /** Returns the number of spans that were waiting when {@link #close} began, and that no collector has accepted. */
    public long lostAtClose() {
        return lostAtClose;
    }
}
