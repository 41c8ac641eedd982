package io.headgate.rollout.split;

import java.util.Objects;

/** The results of one route's requests to both pools of its split, in the same period. Stored as JSON. */
record SplitCounts(PoolCounts oldPool, PoolCounts canary) {
    static final SplitCounts ZERO = new SplitCounts(PoolCounts.ZERO, PoolCounts.ZERO);

    SplitCounts {
        Objects.requireNonNull(oldPool);
        Objects.requireNonNull(canary);
    }

    SplitCounts plus(SplitCounts other) {
        return new SplitCounts(oldPool.plus(other.oldPool), canary.plus(other.canary));
    }

    SplitCounts minus(SplitCounts other) {
        return new SplitCounts(oldPool.minus(other.oldPool), canary.minus(other.canary));
    }
}
