package io.headgate.balance;

import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits retries to a share of the requests, so that they do not amplify an outage. Thread-safe: a retry takes the
 * lock, and counting a request never waits for it.
 *
 * <p>Source: the retry budgets of Finagle (Twitter, 2016) and "Addressing Cascading Failures" in "Site Reliability
 * Engineering" (2016). A retry is paid from one of two accounts. First the share: within the current second and the
 * nine before it, retries paid from here are at most {@code percent} of the requests. Then the floor, for pools with
 * little traffic: a token bucket of {@code minPerSecond} tokens that refills at that rate and starts full.
 *
 * <p>Bound: over any {@code t} seconds at most {@code percent} of the requests of these and the ten seconds before
 * them, plus {@code minPerSecond * (t + 1)}. Cost: constant time. Worked number: 20% and 3 per second,
 * 1000 requests per second that all fail: 200 to 203 retries per second, that is a fifth more load and not twice.
 */
public final class RetryBudget {
    private static final int SECONDS = 10;
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final ValidRange PERCENT = new ValidRange(0, 1000);
    private static final ValidRange PER_SECOND = new ValidRange(0, 1_000_000);

    private final int percent;
    private final int minPerSecond;

    /** All requests so far. */
    private final LongAdder started = new LongAdder();

    /** Guards all writes to the following fields. */
    private final ReentrantLock lock = new ReentrantLock();

    /** The part of {@link #started} that has been assigned to a second. */
    private long assigned;

    /** By second, modulo {@link #SECONDS}. */
    private final int[] requests = new int[SECONDS];

    /** Likewise, of those paid from the share. */
    private final int[] retries = new int[SECONDS];

    /** Sums of the arrays. */
    private long recentRequests;

    private long recentRetries;

    /** Start of the current second, and its place in the arrays. */
    private volatile long secondNanos;

    private int second;

    /** The floor's account in tokens times nanoseconds per second, as of {@link #refilledNanos}. */
    private long floor;

    private long refilledNanos;

    /**
     * A budget without requests yet.
     *
     * @param percent retries per 100 requests, {@code 0..1000}; usually 20
     * @param minPerSecond retries per second that are always allowed, {@code 0..1000000}
     */
    public RetryBudget(int percent, int minPerSecond, long nowNanos) {
        PERCENT.check("percent", percent);
        PER_SECOND.check("minPerSecond", minPerSecond);
        this.percent = percent;
        this.minPerSecond = minPerSecond;
        this.secondNanos = nowNanos;
        this.refilledNanos = nowNanos;
        this.floor = minPerSecond * NANOS_PER_SECOND;
    }

    /** Counts a request, once, however often it is retried. */
    public void requestStarted(long nowNanos) {
        if (nowNanos - secondNanos >= NANOS_PER_SECOND && lock.tryLock()) {
            try {
                advance(nowNanos);
            } finally {
                lock.unlock();
            }
        }
        started.increment();
    }

    /** Takes one retry from the budget, if there is one; otherwise false, and nothing is taken. */
    public boolean tryRetry(long nowNanos) {
        lock.lock();
        try {
            advance(nowNanos);
            return take(nowNanos);
        } finally {
            lock.unlock();
        }
    }

    private boolean take(long nowNanos) {
        if ((recentRetries + 1) * 100 <= recentRequests * percent) {
            retries[second]++;
            recentRetries++;
            return true;
        }
        refill(nowNanos);
        if (floor < NANOS_PER_SECOND) {
            return false;
        }
        floor -= NANOS_PER_SECOND;
        return true;
    }

    private void advance(long nowNanos) {
        int added = (int) (started.sum() - assigned);
        assigned += added;
        requests[second] += added;
        recentRequests += added;
        long startNanos = secondNanos;
        long passed = Math.max(0, nowNanos - startNanos) / NANOS_PER_SECOND;
        secondNanos = startNanos + passed * NANOS_PER_SECOND;
        for (long i = Math.min(passed, SECONDS); i > 0; i--) {
            second = (second + 1) % SECONDS;
            recentRequests -= requests[second];
            recentRetries -= retries[second];
            requests[second] = 0;
            retries[second] = 0;
        }
    }

    private void refill(long nowNanos) {
        if (nowNanos - refilledNanos < 0) {
            return; // Another thread read the clock later, but took the lock first.
        }
        long elapsedNanos = Math.min(nowNanos - refilledNanos, NANOS_PER_SECOND);
        floor = Math.min(floor + elapsedNanos * minPerSecond, minPerSecond * NANOS_PER_SECOND);
        refilledNanos = nowNanos;
    }
}
