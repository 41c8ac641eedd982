package io.headgate.limit;

import java.util.function.LongToDoubleFunction;

/**
 * Reads and adjusts the token balances in {@link TokenBuckets}, to save them or move them to another node. One thread
 * at a time may use it, while any thread takes tokens for requests.
 *
 * <p>Every change lowers balances before it raises any. A concurrent request may find fewer tokens than there are, but
 * never more. No key can hold more than an unused key does; what exceeds that is lost.
 */
public final class BucketBalances {
    /** The key under which the overflow bucket appears. A table for 0 keys has only that bucket. */
    public static final long OVERFLOW = 0;

    /** Keeps a sum of fractions that should be whole from being rounded down by a unit. */
    private static final double EPSILON = 1e-6;

    private final TokenBuckets buckets;
    private final long nowNanos;

    public BucketBalances(TokenBuckets buckets, long nowNanos) {
        this.buckets = buckets;
        this.nowNanos = nowNanos;
    }

    /** Returns the size of each bucket. */
    public double capacity() {
        return tokens(terms().burst());
    }

    /** Returns the tokens of a key that has used none. */
    public double unused() {
        BucketAllowance.Terms terms = terms();
        long refilled = terms.refilled(nowNanos);
        return tokens(refilled - terms.full(refilled));
    }

    /** Returns the tokens of a key, which are negative if it owes some. */
    public double of(long key) {
        BucketAllowance.Terms terms = terms();
        long refilled = terms.refilled(nowNanos);
        return tokens(refilled - Math.max(terms.full(refilled), buckets.markOf(key)));
    }

    /** Returns the tokens of all keys. Scans the whole table. */
    public TokenAmounts all() {
        BucketAllowance.Terms terms = terms();
        return TokenAmounts.of(unused(), buckets.keysBeyond(terms.full(terms.refilled(nowNanos))), this::of);
    }

    /** Adds tokens to one key, or removes them if the amount is negative. */
    public void add(long key, double amount) {
        long units = units(amount);
        if (units == 0) {
            return;
        }
        BucketAllowance.Terms terms = terms();
        long full = terms.full(terms.refilled(nowNanos));
        while (true) {
            int place = buckets.placeOrOverflow(key, full);
            long mark = buckets.mark(place);
            if (!TokenBuckets.isMoving(mark)
                    && buckets.isOf(place, key)
                    && buckets.move(place, mark, Math.max(full, Math.max(mark, full) - units))) {
                return;
            }
        }
    }

    /** Adds non-negative amounts to all keys. */
    public void deposit(TokenAmounts amounts) {
        double usual = tokens(units(amounts.others()));
        amounts.keys().forEach(key -> add(key, Math.min(0, amounts.get(key) - usual)));
        buckets.allowance().shift(units(usual), nowNanos);
        amounts.keys().forEach(key -> add(key, Math.max(0, amounts.get(key) - usual)));
    }

    /** Removes up to {@code amount} tokens from every key, and returns what each had to give. */
    public TokenAmounts withdraw(double amount) {
        long units = units(Math.min(amount, unused()));
        if (units <= 0) {
            return TokenAmounts.NONE;
        }
        buckets.allowance().shift(-units, nowNanos);
        double usual = tokens(units);
        TokenAmounts taken = TokenAmounts.of(
                usual, buckets.keysBeyond(terms().refilled(nowNanos)), key -> Math.clamp(usual + of(key), 0, usual));
        taken.keys().forEach(key -> add(key, usual - taken.get(key)));
        return taken;
    }

    /**
     * Returns the tokens that no longer fitted when a lease expired, once, and only until the allowance is changed.
     * Keys that were used since then may get less, but none gets more than it has lost.
     */
    public TokenAmounts recoverExpired() {
        BucketAllowance.Expiry expiry = buckets.allowance().expire(nowNanos);
        if (expiry == null || expiry.fitting() <= expiry.full()) {
            return TokenAmounts.NONE;
        }
        LongToDoubleFunction lostAt = mark -> tokens(Math.max(0, expiry.fitting() - Math.max(expiry.full(), mark)));
        TokenAmounts lost = TokenAmounts.of(
                lostAt.applyAsDouble(expiry.full()),
                buckets.keysBeyond(expiry.full()),
                key -> lostAt.applyAsDouble(buckets.markOf(key)));
        // A used bucket is full under a smaller burst, so a new key may have taken its place before or during the scan.
        return lost.min(TokenAmounts.of(lostAt.applyAsDouble(buckets.greatestEvictedMark())));
    }

    /** Lowers each key to its amount, if it holds more. The default is ignored. */
    public void lowerTo(TokenAmounts amounts) {
        amounts.keys().forEach(key -> add(key, Math.min(0, amounts.get(key) - of(key))));
    }

    private BucketAllowance.Terms terms() {
        return buckets.allowance().at(nowNanos);
    }

    private static long units(double tokens) {
        return (long) Math.floor(tokens * BucketAllowance.UNITS + EPSILON);
    }

    private static double tokens(long units) {
        return (double) units / BucketAllowance.UNITS;
    }
}
