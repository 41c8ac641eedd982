package io.headgate.ratelimit;

import io.headgate.configuration.model.RateLimitConfig.Quota;
import io.headgate.limit.BucketAllowance;
import io.headgate.limit.BucketBalances;
import io.headgate.limit.TokenBuckets;
import io.headgate.limit.TokenClaim;
import io.headgate.ratelimit.ExternalLimitCheck.CountingMode;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The check of one key of one rate limit within an {@link ExternalLimitCheck}. Confined to one thread. */
final class KeyCheck {
    /**
     * What it is in the configuration.
     *
     * @param told what its owner is told of the quota
     * @param values by which it was named
     */
    record Named(
            RunningRateLimit limit,
            CompiledRateLimit plan,
            RejectionResponses told,
            List<String> values,
            ManualBans manualBans) {
        /** Decides about a key whose rate is 0 or unlimited, and counts the decision for operators. */
        LimitKeyStatus decideWithoutBucket(long key, CountingMode way, long nowNanos) {
            long waitNanos = told.quota().isBlocked() ? BucketAllowance.NEVER : plan.banNanos(key, nowNanos);
            if (waitNanos == 0 || way == CountingMode.REFUND) {
                limit.countAdmitted();
                return LimitKeyStatus.UNLIMITED;
            }
            limit.countRefused(key, this::label);
            return rejection(waitNanos);
        }

        /** Rejects a key with a manual ban, and counts that for operators. */
        LimitKeyStatus rejectBanned(long key, long waitNanos) {
            limit.countBanned(key, this::label);
            return rejection(waitNanos);
        }

        private LimitKeyStatus rejection(long waitNanos) {
            boolean isShadow = plan.config().isShadow();
            return new LimitKeyStatus(
                    isShadow,
                    isShadow,
                    limit.name(),
                    Quota.BLOCKED,
                    /* left= */ 0,
                    waitNanos,
                    isShadow ? List.of() : told.fields(waitNanos));
        }

        private TopRejectedKeys.Label label() {
            return manualBans.label(plan, values);
        }
    }

    private final @Nullable Named named;
    private final TokenBuckets buckets;
    private final long key;
    private final CountingMode way;
    private final long hits;
    private final long price;
    private final Duration mostOwed;
    private final TokenClaim claim = new TokenClaim();

    /** 0 if its limit lets it pass. */
    private long waitNanos;

    private boolean isTaken;
    private boolean isBanned;

    /**
     * Wants something, and takes nothing yet.
     *
     * @param named null: the quota is in no configuration
     * @param price tokens for each hit, {@code 1..1000000000}
     * @param mostOwed what comes back in this time may be owed
     */
    KeyCheck(
            @Nullable Named named,
            TokenBuckets buckets,
            long key,
            CountingMode way,
            long hits,
            long price,
            Duration mostOwed) {
        this.named = named;
        this.buckets = buckets;
        this.key = key;
        this.way = way;
        this.hits = way == CountingMode.LOOK ? 1 : hits;
        this.price = price;
        this.mostOwed = mostOwed;
        want(this.hits);
    }

    private void want(long wanted) {
        claim.want(buckets, key, tokens(wanted));
    }

    /** More than fits into a claim is more than any bucket holds. */
    private int tokens(long wanted) {
        return (int) (Math.min(wanted, Integer.MAX_VALUE / price) * price);
    }

    CountingMode way() {
        return way;
    }

    private boolean isShadow() {
        return named != null && named.plan.config().isShadow();
    }

    /**
     * Looks, and takes what is to be taken.
     *
     * @param passes whether everything else does so far
     * @return whether this does
     */
    boolean ask(boolean passes, long nowNanos) {
        long banNanos = named == null || way == CountingMode.REFUND ? 0 : named.plan.banNanos(key, nowNanos);
        if (named != null && banNanos > 0) {
            isBanned = true;
            claim.look(nowNanos);
            waitNanos = named.plan.bannedNanos(key, banNanos, nowNanos);
            return isShadow();
        }
        switch (way) {
            case REFUND -> {
                new BucketBalances(buckets, nowNanos).add(key, tokens(hits));
                want(1);
                claim.look(nowNanos);
            }
            case COST -> {
                isTaken = true;
                if (!claim.charge(mostOwed.toNanos(), nowNanos)) {
                    want(1);
                    waitNanos = Math.max(1, claim.look(nowNanos));
                }
            }
            case LOOK -> waitNanos = claim.look(nowNanos);
            case ALL_OR_NOTHING -> {
                do {
                    waitNanos = claim.look(nowNanos);
                    isTaken = waitNanos == 0 && (passes || isShadow()) && claim.take();
                } while (waitNanos == 0 && (passes || isShadow()) && !isTaken);
            }
        }
        return waitNanos == 0 || isShadow();
    }

    /** Everything is decided: gives back what was taken for nothing, and counts for operators. */
    void end(boolean passes, long nowNanos) {
        if (way == CountingMode.ALL_OR_NOTHING && isTaken && !passes && !isShadow()) {
            claim.giveBack(nowNanos);
            isTaken = false;
        }
        if (named == null) {
            return;
        }
        CompiledRateLimit plan = named.plan;
        if (isBanned) {
            named.limit.countRefused(key, named::label);
        } else if (waitNanos > 0) {
            plan.quotas().count(key, hits, /* isAdmitted= */ false, nowNanos);
            waitNanos = plan.rejected(key, tokens(hits), waitNanos, nowNanos);
            named.limit.countRefused(key, named::label);
        } else if (isTaken) {
            plan.quotas().count(key, hits, /* isAdmitted= */ true, nowNanos);
            plan.used(key, tokens(hits), nowNanos);
            named.limit.countAdmitted();
        } else if (way == CountingMode.REFUND) {
            plan.refunded(key, tokens(hits), nowNanos);
        }
    }

    LimitKeyStatus standing(long nowNanos) {
        boolean isWithin = waitNanos == 0;
        long left = isWithin ? (long) Math.max(0, new BucketBalances(buckets, nowNanos).of(key)) / price : 0;
        long fullNanos = claim.fullNanos(nowNanos);
        if (named == null) {
            return new LimitKeyStatus(isWithin, false, null, null, left, fullNanos, List.of());
        }
        boolean isOverShadow = !isWithin && isShadow();
        return new LimitKeyStatus(
                isWithin || isOverShadow,
                isOverShadow,
                named.limit.name(),
                named.told.quota(),
                left,
                fullNanos,
                isWithin || isOverShadow ? List.of() : named.told.fields(waitNanos));
    }
}
