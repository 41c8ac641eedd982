package io.headgate.ratelimit;

import io.headgate.limit.Balances;
import io.headgate.limit.Buckets;
import io.headgate.limit.Claim;
import io.headgate.ratelimit.Inquiry.Way;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One key of one limit, as an {@link Inquiry} is about it. Confined to one thread. */
final class InquiredKey {
    /**
     * What it is in the configuration.
     *
     * @param told what its owner is told of the quota
     * @param values by which it was named
     */
    record Named(RunningLimit limit, Plan plan, Refusals told, List<String> values) {
        private String text() {
            var text = new KeyText();
            plan.counts(values, text);
            return text.toString();
        }
    }

    private final @Nullable Named named;
    private final Buckets buckets;
    private final long key;
    private final Way way;
    private final long hits;
    private final long price;
    private final Duration mostOwed;
    private final Claim claim = new Claim();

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
    InquiredKey(@Nullable Named named, Buckets buckets, long key, Way way, long hits, long price, Duration mostOwed) {
        this.named = named;
        this.buckets = buckets;
        this.key = key;
        this.way = way;
        this.hits = way == Way.LOOK ? 1 : hits;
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

    Way way() {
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
        long banNanos = named == null || way == Way.REFUND ? 0 : named.plan.banNanos(key, nowNanos);
        if (named != null && banNanos > 0) {
            isBanned = true;
            claim.look(nowNanos);
            waitNanos = named.plan.bannedNanos(key, banNanos, nowNanos);
            return isShadow();
        }
        switch (way) {
            case REFUND -> {
                new Balances(buckets, nowNanos).add(key, tokens(hits));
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
        if (way == Way.ALL_OR_NOTHING && isTaken && !passes && !isShadow()) {
            claim.giveBack(nowNanos);
            isTaken = false;
        }
        if (named == null) {
            return;
        }
        Plan plan = named.plan;
        if (isBanned) {
            named.limit.countRefused(key, named::text);
        } else if (waitNanos > 0) {
            plan.quotas().count(key, hits, /* isAdmitted= */ false, nowNanos);
            named.limit.countRefused(key, named::text);
            waitNanos = plan.rejected(key, tokens(hits), waitNanos, nowNanos);
        } else if (isTaken) {
            plan.quotas().count(key, hits, /* isAdmitted= */ true, nowNanos);
            plan.used(key, tokens(hits), nowNanos);
            named.limit.countAdmitted();
        } else if (way == Way.REFUND) {
            plan.refunded(key, tokens(hits), nowNanos);
        }
    }

    Standing standing(long nowNanos) {
        boolean isWithin = waitNanos == 0;
        long left = isWithin ? (long) Math.max(0, new Balances(buckets, nowNanos).of(key)) / price : 0;
        long fullNanos = claim.fullNanos(nowNanos);
        if (named == null) {
            return new Standing(isWithin, false, null, null, left, fullNanos, List.of());
        }
        boolean isOverShadow = !isWithin && isShadow();
        return new Standing(
                isWithin || isOverShadow,
                isOverShadow,
                named.limit.name(),
                named.told.quota(),
                left,
                fullNanos,
                isWithin || isOverShadow ? List.of() : named.told.fields(waitNanos));
    }
}
