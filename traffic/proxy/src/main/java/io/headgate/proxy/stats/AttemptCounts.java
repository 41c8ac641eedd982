package io.headgate.proxy.stats;

import java.util.Arrays;

/** The finished attempts at one endpoint, by result and by the time until the response head. Not thread-safe. */
public final class AttemptCounts {
    private static final int UNANSWERED = 0;

    /** The indexes 1 to 5 are the status classes. */
    private static final int FIRST_BUCKET = 6;

    private final long[] counts = new long[FIRST_BUCKET + RouteStats.BUCKETS];

    AttemptCounts() {}

    void add(int status, boolean hasFailed, long latencyNanos) {
        if (status > 0) {
            counts[Math.clamp(status / 100, 1, 5)]++;
        } else if (hasFailed) {
            counts[UNANSWERED]++;
        }
        counts[FIRST_BUCKET + RouteStats.bucket(latencyNanos)]++;
    }

    void add(AttemptCounts other) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] += other.counts[i];
        }
    }

    /** Returns the responses of a status class; {@code hundreds} is 1..5. */
    public long responses(int hundreds) {
        return counts[hundreds];
    }

    /** Returns the attempts that ended in a failed connection, a reset or a timeout before a response head. */
    public long unanswered() {
        return counts[UNANSWERED];
    }

    /** Returns all attempts, including the cancelled ones, in the buckets of {@link RouteStats#buckets}. */
    public long[] buckets() {
        return Arrays.copyOfRange(counts, FIRST_BUCKET, counts.length);
    }
}
