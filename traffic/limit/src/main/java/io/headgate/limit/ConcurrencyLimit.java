package io.headgate.limit;

import io.headgate.limit.LatencyWindows.Window;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits the number of requests in flight. Thread-safe; no thread waits for another, and a request allocates nothing.
 *
 * <pre>{@code
 * if (!limit.enter(rank, false, nowNanos)) {
 *     return refuse(limit.waitNanos(nowNanos));   // or queue(rank), and enter(rank, true, nowNanos) later
 * }
 * ...
 * limit.answered(latencyNanos, restNanos, nowNanos);   // if an endpoint has answered
 * limit.leave(rank);                                   // in any case, once
 * }</pre>
 *
 * <p>The limit is fixed or follows the latency, as {@link GradientLimit} explains. {@link PriorityPolicy} says who gets
 * the last places, and {@link RetryAfterBackoff} what becomes of a pool that asks for fewer requests.
 *
 * <p>Never more than {@link #limit} are live, but for those that were when it became smaller. Two threads that want the
 * last place at the same moment may both be refused.
 *
 * <h2>Why threads share their counts</h2>
 *
 * <p>If each event loop had its part of the limit, a client whose requests come by one connection, as those of gRPC do,
 * would have one loop's part. A request costs two atomic additions here; {@code DecisionBench} says what they take.
 */
public final class ConcurrencyLimit {
    /** How long an answer took that did not come in time. */
    public static final long NEVER = LatencyWindows.NEVER;

    /** The greatest limit: with more, a node would sooner run out of sockets. */
    public static final int MOST = 1_000_000;

    /** Who finds no room should not be back before others are done. */
    private static final long RETRY_NANOS = 1_000_000_000L;
    /** For how long requests may come faster than a pool that rests has them, since they never come evenly. */
    private static final long BURST_NANOS = 100_000_000L;

    private record Terms(GradientLimit.Range range, PriorityPolicy precedence) {
        private boolean isFixed() {
            return range.least() == range.most();
        }
    }

    /** Written by {@link #become} only. */
    private volatile Terms terms;
    /** Written by the thread that has closed a window. */
    private volatile GradientLimit gradient;

    private final AtomicIntegerArray live = new AtomicIntegerArray(PriorityPolicy.RANKS);
    private final AtomicIntegerArray waiting = new AtomicIntegerArray(PriorityPolicy.RANKS);
    private final LatencyWindows latencies;

    private final LongAdder served = new LongAdder();
    private final AtomicReference<RetryAfterBackoff> respite = new AtomicReference<>(RetryAfterBackoff.NONE);
    /** When a pool that rests may have its next request, if none may come early. */
    private final AtomicLong nextNanos;

    /**
     * One that follows the latency between two bounds, or is fixed if they are equal.
     *
     * @param least {@code 1..most}
     * @param most {@code 1..MOST}
     */
    public ConcurrencyLimit(int least, int most, PriorityPolicy precedence, long nowNanos) {
        terms = terms(least, most, precedence);
        gradient = GradientLimit.first(terms.range);
        latencies = new LatencyWindows(nowNanos);
        nextNanos = new AtomicLong(nowNanos);
    }

    private static Terms terms(int least, int most, PriorityPolicy precedence) {
        if (least < 1 || most < least || most > MOST) {
            throw new IllegalArgumentException(
                    "least: " + least + ", most: " + most + " (expected: 1 <= least <= most <= " + MOST + ")");
        }
        return new Terms(new GradientLimit.Range(least, most), precedence);
    }

    /** Changes the bounds. Requests that are live stay; what is known of the pool does, too. */
    public void become(int least, int most, PriorityPolicy precedence) {
        terms = terms(least, most, precedence);
    }

    /** How many requests may be live now. */
    public int limit() {
        return limit(terms);
    }

    private int limit(Terms by) {
        return (int) by.range.clamp(gradient.limit());
    }

    /** How many requests are live. */
    public int live() {
        return sum(live, PriorityPolicy.RANKS);
    }

    /** How many wait. */
    public int waiting() {
        return sum(waiting, PriorityPolicy.RANKS);
    }

    /** The latency of the pool when nothing queues there; 0 if it is not known, as under a fixed limit. */
    public long bestNanos() {
        return terms.isFixed() ? 0 : gradient.bestNanos();
    }

    /** Whether the pool has asked for fewer requests, and gets them. */
    public boolean rests(long nowNanos) {
        return respite.get().holds(nowNanos);
    }

    private static int sum(AtomicIntegerArray counts, int ranks) {
        int sum = 0;
        for (int rank = 0; rank < ranks; rank++) {
            sum += counts.get(rank);
        }
        return sum;
    }

    /**
     * Lets a request through if there is room for it. {@link #leave} has to follow then.
     *
     * @param rank {@code 0..Precedence.RANKS - 1}; 0 is the most important
     * @param isWaiting whether it is one of those that {@linkplain #queue wait}; others let them go first
     */
    public boolean enter(int rank, boolean isWaiting, long nowNanos) {
        Terms by = terms;
        int limit = limit(by);
        // Looks first: whoever is refused, and those may be most, should not take the counts from other processors.
        if (!hasRoom(rank, isWaiting, limit, by.precedence, /* more= */ 1)) {
            return false;
        }
        live.incrementAndGet(rank);
        if (hasRoom(rank, isWaiting, limit, by.precedence, /* more= */ 0)
                && isWanted(by.precedence.leftFree(rank), nowNanos)) {
            return true;
        }
        live.decrementAndGet(rank);
        return false;
    }

    /** Counts a request as live whether or not there is room for it. */
    public void enterAnyway(int rank) {
        live.incrementAndGet(rank);
    }

    /** Those that wait and have precedence have their places already, though they will take them a moment later. */
    private boolean hasRoom(int rank, boolean isWaiting, int limit, PriorityPolicy precedence, int more) {
        int all = live() + more;
        if (all > limit) {
            return false;
        }
        int ahead = sum(waiting, isWaiting ? rank : rank + 1);
        return all + ahead <= precedence.most(rank, limit)
                || (live.get(rank) + more <= precedence.least(rank, limit) && (isWaiting || waiting.get(rank) == 0));
    }

    private boolean isWanted(double leftFree, long nowNanos) {
        RetryAfterBackoff its = respite.get();
        if (!its.holds(nowNanos)) {
            return true;
        }
        long intervalNanos = (long) (RETRY_NANOS / its.perSecond());
        long earlyNanos = (long) (BURST_NANOS * (1 - leftFree));
        while (true) {
            long next = nextNanos.get();
            if (next - nowNanos > earlyNanos) {
                return false;
            }
            long after = (next - nowNanos > 0 ? next : nowNanos) + intervalNanos;
            if (nextNanos.compareAndSet(next, after)) {
                return true;
            }
        }
    }

    /** When somebody who is refused now should ask again. */
    public long waitNanos(long nowNanos) {
        RetryAfterBackoff its = respite.get();
        return its.holds(nowNanos) ? Math.max(RETRY_NANOS, its.untilNanos() - nowNanos) : RETRY_NANOS;
    }

    /** A request that was refused waits for its turn. {@link #unqueue} has to follow. */
    public void queue(int rank) {
        waiting.incrementAndGet(rank);
    }

    /** A request waits no longer, whether it has entered or not. */
    public void unqueue(int rank) {
        waiting.decrementAndGet(rank);
    }

    /**
     * A live request was answered, or given up.
     *
     * @param latencyNanos what the endpoint took, above 0; {@link #NEVER} if it did not answer in time
     * @param restNanos for how long the endpoint asks for fewer requests; 0: it does not
     */
    public void answered(long latencyNanos, long restNanos, long nowNanos) {
        if (restNanos == 0 && latencyNanos != NEVER) {
            served.increment();
        }
        if (restNanos > 0 || respite.get().isWatching()) {
            respite.updateAndGet(before -> before.after(restNanos, served.sum(), nowNanos));
        }
        Terms by = terms;
        // Who refuses does it quickly: that says nothing of what serving takes.
        if (restNanos == 0 && !by.isFixed()) {
            Window window = latencies.add(latencyNanos, live(), nowNanos);
            if (window != null) {
                gradient = gradient.after(window, by.range);
            }
        }
    }

    /** A live request is over. */
    public void leave(int rank) {
        live.decrementAndGet(rank);
    }
}
