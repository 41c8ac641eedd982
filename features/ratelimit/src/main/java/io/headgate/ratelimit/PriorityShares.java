package io.headgate.ratelimit;

import io.headgate.limit.BucketAllowance;
import io.headgate.limit.PriorityPolicy;
import io.headgate.limit.RateShare;
import io.headgate.limit.TokenBuckets;
import org.jspecify.annotations.Nullable;

/**
 * Applies request priorities to a rate limit that represents a pool's capacity: higher priorities go first, and lower
 * ones keep a guaranteed minimum share. Thread-safe.
 */
final class PriorityShares {
    static final PriorityShares NONE = new PriorityShares(PriorityPolicy.NONE, 0, 0);

    private final PriorityPolicy precedence;
    /** Of the whole limit. */
    private final double perSecond;
    /** Indexed by rank; null for ranks without a guaranteed share, and for those with no higher priority above them. */
    private final @Nullable TokenBuckets[] buckets = new TokenBuckets[PriorityPolicy.RANKS];

    private PriorityShares(PriorityPolicy precedence, double perSecond, long nowNanos) {
        this.precedence = precedence;
        this.perSecond = perSecond;
        double share = perSecond * precedence.leastShare();
        for (int rank = 0; rank < PriorityPolicy.RANKS && share > 0; rank++) {
            if (precedence.leftFree(rank) > 0) {
                buckets[rank] =
                        new TokenBuckets(BucketAllowance.full(new RateShare(share, Math.max(1, share)), nowNanos), 0);
            }
        }
    }

    /** The same if nothing has changed: what is used of it stays used. */
    PriorityShares become(PriorityPolicy next, double nextPerSecond, long nowNanos) {
        return next.equals(precedence) && nextPerSecond == perSecond
                ? this
                : new PriorityShares(next, nextPerSecond, nowNanos);
    }

    /** The part of the limit that a rank leaves to others. */
    double leftFree(int rank) {
        return precedence.leftFree(rank);
    }

    /** What those of a rank get like the most important ones; null: nothing. */
    @Nullable
    TokenBuckets of(int rank) {
        return buckets[rank];
    }
}
