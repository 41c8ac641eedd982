package io.headgate.ratelimit.share;

import io.headgate.limit.RateShare;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Measures the request rate of one key of a global rate limit at this node. Any thread may count requests; one thread
 * at a time measures.
 *
 * <p>The mean rate of a slow limit takes a minute to fall, so it cannot show that a client has moved to another node.
 * This class therefore also follows runs of requests: a run ends with a silence that is long for its pace.
 */
final class KeyDemand {
    /** The requests of a run that make a key busy. Fewer do not take a share away from a node that is quiet. */
    private static final int BUSY_REQUESTS = 3;

    /** A silence of so many mean intervals happens by chance once in a thousand. */
    private static final int SILENT_INTERVALS = 7;

    private static final long MIN_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** In a shorter sample, the pause between two batches of requests would look like the end of the demand. */
    private static final long MIN_SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final LongAdder requests = new LongAdder();
    private final RequestRateMeter meter;

    /** Read by any thread. */
    private volatile long sinceNanos;

    private double perSecond;
    private long sampledNanos;
    private long seen;
    private long seenNanos;
    private long runStartCount;
    private long runStartNanos;
    private boolean isQuiet = true;

    KeyDemand(RateShare quota, long nowNanos) {
        meter = new RequestRateMeter(quota.perSecond(), nowNanos);
        sinceNanos = nowNanos;
    }

    void count(long count) {
        requests.add(count);
    }

    /** Returns the mean number of requests per second, and updates the other properties. */
    double measure(long nowNanos) {
        long count = requests.sum();
        if (count > seen) {
            if (isQuiet) {
                runStartCount = seen;
                runStartNanos = nowNanos;
                isQuiet = false;
            }
            seen = count;
            seenNanos = nowNanos;
        } else if (!isQuiet) {
            long run = seen - runStartCount;
            long silenceNanos = run < BUSY_REQUESTS
                    ? MAX_SILENCE_NANOS
                    : SILENT_INTERVALS * (seenNanos - runStartNanos) / (run - 1);
            isQuiet = nowNanos - seenNanos >= Math.clamp(silenceNanos, MIN_SILENCE_NANOS, MAX_SILENCE_NANOS);
        }
        if (perSecond == 0 || nowNanos - sampledNanos >= MIN_SAMPLE_NANOS) {
            perSecond = meter.perSecond(count, nowNanos);
            sampledNanos = nowNanos;
        }
        if (perSecond == 0) {
            sinceNanos = nowNanos;
        }
        return perSecond;
    }

    boolean isQuiet() {
        return isQuiet;
    }

    boolean isBusy() {
        return !isQuiet && seen - runStartCount >= BUSY_REQUESTS;
    }

    /** Returns for how long there has been demand. */
    long ageNanos(long nowNanos) {
        return nowNanos - sinceNanos;
    }
}
