package io.headgate.tracing.export;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The outcomes of all spans since the node started, and the current problem. Thread-safe. */
public final class ExportCounters {
    final LongAdder exported = new LongAdder();

    /** Dropped because the queue was full. */
    final LongAdder overflowed = new LongAdder();

    /** Dropped because the collector rejected them. */
    final LongAdder rejected = new LongAdder();

    /** Dropped because their retries ran out of time. */
    final LongAdder undelivered = new LongAdder();

    final LongAdder failedRequests = new LongAdder();

    /** Written by the threads of requests. */
    volatile @Nullable String problem;

    public long exportedSpans() {
        return exported.sum();
    }

    public long overflowedSpans() {
        return overflowed.sum();
    }

    /** Returns the numbers of dropped spans by cause. */
    public Map<String, Long> droppedSpans() {
        Map<String, Long> causes = new LinkedHashMap<>();
        causes.put("queue-full", overflowed.sum());
        causes.put("rejected", rejected.sum());
        causes.put("undelivered", undelivered.sum());
        return causes;
    }

    public long failedRequests() {
        return failedRequests.sum();
    }

    /** Returns why the latest batch has failed, or null if it has succeeded. */
    public @Nullable String problem() {
        return problem;
    }
}
