package io.headgate.tracing.export;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.base.Backoff;
import io.headgate.tracing.otlp.OtlpResponses;
import io.headgate.tracing.otlp.SpanBatch;
import io.headgate.tracing.settings.CollectorSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Delivers batches to the current collector, with the retries that OTLP specifies. A batch that is in flight when the
 * collector changes goes to the new one. Thread-safe.
 */
final class CollectorClient {
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(5));

    /** Bounds the effect of a mistaken {@code Retry-After}. */
    private static final Duration MAX_REQUESTED_DELAY = Duration.ofMinutes(5);

    /** A single failure is usual: the collector may just have closed an idle connection. */
    private static final int TOLERATED_FAILURES = 1;

    private final OutboundProxySource proxy;
    private final Duration exportTimeout;
    private final ExportCounters counters;

    // Written by the node's lifecycle thread.
    private volatile @Nullable CollectorLink link;
    private volatile boolean isStopping;

    CollectorClient(OutboundProxySource proxy, Duration exportTimeout, ExportCounters counters) {
        this.proxy = proxy;
        this.exportTimeout = exportTimeout;
        this.counters = counters;
    }

    /** Returns whether the collector is a new one, which starts without a problem. */
    boolean use(CollectorSettings collector) {
        CollectorLink previous = link;
        if (previous != null && previous.collector().equals(collector)) {
            return false;
        }
        synchronized (this) {
            link = new CollectorLink(collector, proxy);
            counters.problem = null;
        }
        if (previous != null) {
            previous.close();
        }
        return true;
    }

    /** Sets or clears the problem, unless the collector has been replaced since the request started. */
    private synchronized void report(CollectorLink to, @Nullable String problem) {
        if (to.equals(link)) {
            counters.problem = problem == null ? null : to.describe(problem);
        }
    }

    /**
     * Blocks until each span of the batch is counted as exported or dropped. Requires {@link #use}.
     *
     * @return whether the first request was accepted, so that no transport can still be reading the batch
     */
    boolean deliver(SpanBatch batch) {
        CollectorLink to = Objects.requireNonNull(link);
        long startNanos = System.nanoTime();
        int failures = 0;
        for (boolean isFirst = true; ; isFirst = false) {
            CollectorLink current = Objects.requireNonNull(link);
            if (!current.equals(to)) {
                to = current;
                startNanos = System.nanoTime();
                failures = 0;
            }
            switch (to.send(batch)) {
                case ExportResult.Accepted(var partial) -> {
                    accepted(batch, partial, to);
                    return isFirst;
                }
                case ExportResult.Rejected(var problem) -> {
                    report(to, problem);
                    counters.failedRequests.increment();
                    counters.rejected.add(batch.spans());
                    return false;
                }
                case ExportResult.Retryable failure -> {
                    if (to.equals(link) && !awaitRetry(failure, ++failures, to, startNanos)) {
                        counters.undelivered.add(batch.spans());
                        return false;
                    }
                }
            }
        }
    }

    private void accepted(SpanBatch batch, OtlpResponses.PartialSuccess partial, CollectorLink to) {
        int rejected = Math.clamp(partial.rejectedSpans(), 0, batch.spans());
        String reason = partial.message().isEmpty() ? "" : ": " + partial.message();
        report(to, rejected == 0 ? null : "it rejects some of them" + reason);
        counters.rejected.add(rejected);
        counters.exported.add(batch.spans() - rejected);
    }

    /** Records a failure, and returns false if the batch is given up. Otherwise waits until it may be sent again. */
    private boolean awaitRetry(ExportResult.Retryable failure, int failures, CollectorLink to, long startNanos) {
        if (to.isClosed()) {
            return !to.equals(link);
        }
        boolean isTolerated = failures <= TOLERATED_FAILURES;
        boolean isLast = System.nanoTime() - startNanos >= exportTimeout.toNanos() || (isStopping && !isTolerated);
        if (isLast || !isTolerated) {
            report(to, failure.problem());
        }
        counters.failedRequests.increment();
        if (isLast) {
            return false;
        }
        Duration requested = Collections.min(List.of(failure.delay(), MAX_REQUESTED_DELAY));
        try {
            to.pause(requested.plus(BACKOFF.jittered(failures, ThreadLocalRandom.current())));
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Limits each batch to one retry, because the node is stopping. */
    void hurry() {
        isStopping = true;
    }

    /** Aborts the deliveries in flight, and fails all further ones. */
    void close() {
        CollectorLink last = link;
        if (last != null) {
            last.close();
        }
    }
}
