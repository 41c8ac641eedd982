package io.headgate.ratelimit;

import io.headgate.configuration.model.ConcurrencyLimitConfig;
import io.headgate.configuration.model.RequestPriority;
import io.headgate.limit.ConcurrencyLimit;
import io.headgate.limit.PriorityPolicy;
import io.headgate.proxy.filter.RequestQueue;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The run-time state of one concurrency limit, which outlives configuration reloads. Any thread may query it; the
 * thread that activates configurations changes it.
 */
final class RunningConcurrencyLimit {
    /** What waiting requests may bring with them, all together. */
    private static final long MOST_WAITING_BYTES = 64L << 20;

    private static final int TIMED_OUT = 504;

    /** Written by the configuration's thread, read by all event loops. */
    private volatile ConcurrencyLimitConfig config;

    private volatile RequestQueue queue;
    private final ConcurrencyLimit limit;
    private final @Nullable KeySlots slots;
    private final RejectionResponses rejections;

    private final LongAdder admitted = new LongAdder();
    private final LongAdder delayed = new LongAdder();
    /** By rank. */
    private final LongAdder[] refused =
            Stream.generate(LongAdder::new).limit(PriorityPolicy.RANKS).toArray(LongAdder[]::new);

    RunningConcurrencyLimit(ConcurrencyLimitConfig config, int ranks, long nowNanos) {
        this.config = config;
        queue = queue(config);
        limit = new ConcurrencyLimit(config.min(), config.max(), precedence(config, ranks), nowNanos);
        slots = config.perKey() == null ? null : new KeySlots(this, config);
        rejections = RejectionResponses.overloaded("concurrency limit " + config.name() + " has no free slot");
    }

    /** @param ranks of requests that it is for */
    void become(ConcurrencyLimitConfig next, int ranks) {
        config = next;
        queue = queue(next);
        limit.become(next.min(), next.max(), precedence(next, ranks));
        if (slots != null) {
            slots.become(next);
        }
    }

    /** Returns whether it can {@link #become} another version. A limit that gains or loses its key is recreated. */
    boolean canBecome(ConcurrencyLimitConfig next) {
        return (slots == null) == (next.perKey() == null);
    }

    /** Returns null if the limit has no key. Otherwise these decide, and {@link #limit} only counts. */
    @Nullable
    KeySlots slots() {
        return slots;
    }

    RejectionResponses rejections() {
        return rejections;
    }

    private static PriorityPolicy precedence(ConcurrencyLimitConfig config, int ranks) {
        return new PriorityPolicy(ranks, config.minSharePercent() / 100.0);
    }

    private static RequestQueue queue(ConcurrencyLimitConfig config) {
        return new RequestQueue(
                "concurrency." + config.name(), config.maxWaiting(), MOST_WAITING_BYTES, config.minSharePercent());
    }

    ConcurrencyLimitConfig config() {
        return config;
    }

    /** Where requests wait that are not refused at once. */
    RequestQueue queue() {
        return queue;
    }

    ConcurrencyLimit limit() {
        return limit;
    }

    /** Lets a request through, if there is room or this limit only counts. */
    boolean enter(int rank, boolean isWaiting, long nowNanos) {
        if (limit.enter(rank, isWaiting, nowNanos)) {
            return true;
        }
        if (config.isShadow()) {
            limit.enterAnyway(rank);
            if (!isWaiting) { // for another limit, which has this one asked again and again
                countRefused(rank);
            }
            return true;
        }
        return false;
    }

    /**
     * A request that was let through is over.
     *
     * @param status what its client got; 0 if it left before
     * @param endpointNanos what the endpoint took for it; 0 if it has not answered
     */
    void ended(int rank, int status, long endpointNanos, long nowNanos) {
        if (endpointNanos == 0 && status == TIMED_OUT) {
            limit.answered(ConcurrencyLimit.NEVER, /* restNanos= */ 0, nowNanos);
        } else if (endpointNanos > 0 && status > 0 && status < 500 && status != 429) {
            // The latency of errors and rejections is not representative, so they are not sampled.
            limit.answered(endpointNanos, /* restNanos= */ 0, nowNanos);
        }
        limit.leave(rank);
    }

    /** An endpoint asks for fewer requests. */
    void refusedByEndpoint(int status, long restNanos, long nowNanos) {
        if (config.retryAfter().contains(status)) {
            limit.answered(/* latencyNanos= */ 1, restNanos, nowNanos);
        }
    }

    void countAdmitted() {
        admitted.increment();
    }

    void countDelayed() {
        delayed.increment();
    }

    /** Counts a refusal, or what would be one if the limit were not a shadow. */
    void countRefused(int rank) {
        refused[rank].increment();
    }

    long admitted() {
        return admitted.sum();
    }

    long delayed() {
        return delayed.sum();
    }

    long refused() {
        return Arrays.stream(refused).mapToLong(LongAdder::sum).sum();
    }

    Map<String, Long> refusedByPriority() {
        Map<String, Long> all = new LinkedHashMap<>();
        for (RequestPriority priority : RequestPriority.values()) {
            all.put(priority.word(), refused[priority.rank()].sum());
        }
        return all;
    }
}
