package io.headgate.tracing.export;

import io.headgate.proxy.trace.RequestTrace;
import io.headgate.proxy.trace.Span;
import io.headgate.proxy.trace.TraceSink;
import io.headgate.tracing.otlp.SpanBatch;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** The bounded queue between the event loops and the exporter. Lock-free for many producers and one consumer. */
final class SpanQueue implements TraceSink {
    private final int capacitySpans;
    private final int batchSpans;
    private final Runnable onFullBatch;
    private final LongAdder dropped;

    /** Each is a {@link RequestTrace} or a {@link Span}. */
    private final Queue<Object> entries = new ConcurrentLinkedQueue<>();

    /** Rises before an entry is added, and falls after it is removed. */
    private final AtomicInteger spans = new AtomicInteger();

    /** @param onFullBatch called when the queue grows to {@code batchSpans}; must not block */
    SpanQueue(int capacitySpans, int batchSpans, Runnable onFullBatch, LongAdder dropped) {
        this.capacitySpans = capacitySpans;
        this.batchSpans = batchSpans;
        this.onFullBatch = onFullBatch;
        this.dropped = dropped;
    }

    @Override
    public void accept(RequestTrace request) {
        offer(request, SpanBatch.spansOf(request));
    }

    @Override
    public void accept(Span span) {
        offer(span, 1);
    }

    /** Each producer may exceed the capacity by one entry. In return, a full queue costs no write to shared memory. */
    private void offer(Object entry, int count) {
        if (spans.get() >= capacitySpans) {
            dropped.add(count);
            return;
        }
        int before = spans.getAndAdd(count);
        entries.add(entry);
        if (before < batchSpans && before + count >= batchSpans) {
            onFullBatch.run();
        }
    }

    int spans() {
        return spans.get();
    }

    /** Moves spans into a batch until that has reached either limit. The spans of one request stay together. */
    void drainTo(SpanBatch batch, int maxBytes) {
        try {
            while (batch.spans() < batchSpans && (batch.spans() == 0 || batch.sizeBytes() < maxBytes)) {
                Object entry = entries.poll();
                if (entry == null) {
                    return;
                }
                if (entry instanceof RequestTrace request) {
                    batch.add(request);
                } else {
                    batch.add((Span) entry);
                }
            }
        } finally {
            spans.addAndGet(-batch.spans());
        }
    }
}
