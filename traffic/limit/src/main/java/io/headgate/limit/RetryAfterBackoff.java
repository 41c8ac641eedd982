package io.headgate.limit;

/**
 * Throttles the requests to a pool whose endpoints ask for fewer with {@code Retry-After}. Immutable; {@link #after} is
 * called for each response.
 *
 * <p>One answer decides nothing: it may come from the one endpoint of ten that is ill, which others can serve for, and
 * nobody should be able to close a pool for all by making it refuse them. But where a pool refuses more than it serves,
 * it gets only twice as many requests as it serves for the time that it asks for, and one a second at least, which
 * shows when it is well again. With twice as many, it serves more as soon as it can.
 *
 * <p>After "Handling Overload" (Site Reliability Engineering, chapter 21), whose clients keep to that ratio by chance;
 * here it is a rate, so that the important requests can have it.
 *
 * @param sinceNanos when the present period began
 * @param served what the pool had served by then
 * @param refused answers of this period that ask for fewer requests
 * @param untilNanos until when they ask, at most {@link #MOST_NANOS} from the last one; meaningful if {@code perSecond}
 *     is not 0
 * @param perSecond what the pool gets; 0: all there is
 */
record RetryAfterBackoff(long sinceNanos, long served, int refused, long untilNanos, double perSecond) {
    /** Nobody who asks for an hour knows what will be in an hour. */
    static final long MOST_NANOS = 60_000_000_000L;

    private static final long PERIOD_NANOS = 1_000_000_000L;
    /** Of a longer one most is past. */
    private static final long LONGEST_PERIOD_NANOS = 10_000_000_000L;

    private static final double REQUESTS_FOR_SERVED = 2;

    static final RetryAfterBackoff NONE = new RetryAfterBackoff(0, 0, 0, 0, 0);

    /** Whether there is anything to follow: otherwise only answers that ask are of interest. */
    boolean isWatching() {
        return refused > 0 || perSecond > 0;
    }

    boolean holds(long nowNanos) {
        return perSecond > 0 && untilNanos - nowNanos > 0;
    }

    /**
     * After an answer.
     *
     * @param restNanos what it asks for; 0: nothing
     * @param servedByNow answers that did not ask for anything, since the beginning
     */
    RetryAfterBackoff after(long restNanos, long servedByNow, long nowNanos) {
        long elapsed = nowNanos - sinceNanos;
        if (!isWatching() || elapsed > LONGEST_PERIOD_NANOS) {
            return restNanos == 0
                    ? NONE
                    : new RetryAfterBackoff(nowNanos, servedByNow, 1, nowNanos + Math.min(restNanos, MOST_NANOS), 0);
        }
        if (restNanos == 0 && elapsed < PERIOD_NANOS) {
            return this;
        }
        int asking = refused + (restNanos == 0 ? 0 : 1);
        long restsNanos = Math.max(untilNanos - nowNanos, Math.min(restNanos, MOST_NANOS));
        if (elapsed < PERIOD_NANOS) {
            return new RetryAfterBackoff(sinceNanos, served, asking, nowNanos + restsNanos, perSecond);
        }
        long its = servedByNow - served;
        if (restsNanos <= 0 || asking <= its) {
            return NONE;
        }
        double most = Math.max(1, REQUESTS_FOR_SERVED * its * PERIOD_NANOS / elapsed);
        return new RetryAfterBackoff(nowNanos, servedByNow, 0, nowNanos + restsNanos, most);
    }
}
