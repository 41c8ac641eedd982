package io.headgate.ratelimit;

import io.headgate.limit.Allowance;
import io.headgate.limit.Buckets;
import io.headgate.limit.Precedence;
import io.headgate.limit.Share;
import org.jspecify.annotations.Nullable;

/**
 * Who goes first where a limit by rate stands for what a pool can take, and what the others get in any case. Any
 * thread.
 */
final class LeastShares {
    static final LeastShares NONE = new LeastShares(Precedence.NONE, 0, 0);

    private final Precedence precedence;
    /** Of the whole limit. */
    private final double perSecond;
    /** By rank; null for those that get nothing, and for those that nobody keeps out. */
    private final @Nullable Buckets[] buckets = new Buckets[Precedence.RANKS];

    private LeastShares(Precedence precedence, double perSecond, long nowNanos) {
        this.precedence = precedence;
        this.perSecond = perSecond;
        double share = perSecond * precedence.leastShare();
        for (int rank = 0; rank < Precedence.RANKS && share > 0; rank++) {
            if (precedence.leftFree(rank) > 0) {
                buckets[rank] = new Buckets(Allowance.full(new Share(share, Math.max(1, share)), nowNanos), 0);
            }
        }
    }

    /** The same if nothing has changed: what is used of it stays used. */
    LeastShares become(Precedence next, double nextPerSecond, long nowNanos) {
        return next.equals(precedence) && nextPerSecond == perSecond
                ? this
                : new LeastShares(next, nextPerSecond, nowNanos);
    }

    /** The part of the limit that a rank leaves to others. */
    double leftFree(int rank) {
        return precedence.leftFree(rank);
    }

    /** What those of a rank get like the most important ones; null: nothing. */
    @Nullable
    Buckets of(int rank) {
        return buckets[rank];
    }
}
