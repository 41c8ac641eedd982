package io.headgate.rollout.analysis;

import io.headgate.proxy.stats.RouteStats;
import java.util.Arrays;

/** Determines which responses are slow, given the usual latencies. Stateless. */
public final class SlowResponses {
    /** The responses from which the usual latency is known. */
    public static final int MIN_TIMED_RESPONSES = 20;

    private static final double[] BOUNDS_SECONDS = RouteStats.bucketBoundsSeconds();

    /** A response is slow if it takes twice the usual 90th percentile, and at least this much longer. */
    private static final double MIN_DELAY_SECONDS = 0.025;

    private SlowResponses() {}

    /** Returns the first bucket that is slow, given the usual {@link RouteStats#buckets}. */
    public static int firstBucket(long[] usual) {
        long responses = Arrays.stream(usual).sum();
        int bucket = 0;
        for (long below = usual[0]; below < 0.9 * responses; below += usual[bucket]) {
            bucket++;
        }
        if (bucket >= BOUNDS_SECONDS.length) {
            return usual.length;
        }
        double limit = Math.max(2 * BOUNDS_SECONDS[bucket], BOUNDS_SECONDS[bucket] + MIN_DELAY_SECONDS);
        while (bucket < BOUNDS_SECONDS.length && BOUNDS_SECONDS[bucket] < limit) {
            bucket++;
        }
        return bucket + 1;
    }
}
