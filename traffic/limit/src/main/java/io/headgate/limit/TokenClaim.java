package io.headgate.limit;

import org.jspecify.annotations.Nullable;

/**
 * One request's claim on one token bucket: it checks for tokens, takes them, and may refund them. Confined to one
 * thread at a time; reused for successive requests, or kept with a request that may refund later.
 *
 * <pre>{@code
 * claim.want(buckets, key, 1);
 * long waitNanos = claim.look(nowNanos);
 * while (waitNanos == 0 && !claim.take()) {          // another thread was faster
 *     waitNanos = claim.look(nowNanos);
 * }
 * }</pre>
 */
public final class TokenClaim {
    private @Nullable TokenBuckets buckets;
    private long key;
    private long units;
    private long patienceNanos;
    /** Which part of what there is it leaves to others. */
    private double leaves;

    // What the last look has seen.
    private int place;
    private long seen;
    /** The mark when everything is taken. */
    private long after;

    private long leftUnits;

    /**
     * Names the bucket.
     *
     * @param key what a {@link SecretHash} makes of it
     * @param tokens {@code 1..}
     */
    public void want(TokenBuckets buckets, long key, int tokens) {
        want(buckets, key, tokens, /* patienceNanos= */ 0);
    }

    /** @param patienceNanos how long the request may wait for its tokens */
    void want(TokenBuckets buckets, long key, int tokens, long patienceNanos) {
        if (tokens < 1) {
            throw new IllegalArgumentException("tokens: " + tokens + " (expected: at least 1)");
        }
        this.buckets = buckets;
        this.key = key;
        units = tokens * BucketAllowance.UNITS;
        this.patienceNanos = patienceNanos;
        leaves = 0;
    }

    /**
     * Looks whether the bucket holds what is wanted. Takes nothing.
     *
     * @param nowNanos monotonic nanoseconds. Threads may be apart a little: who is behind gets less, never more.
     * @return 0 if it is there, otherwise the nanoseconds until it is; {@link BucketAllowance#NEVER} if the burst is
     *     smaller
     */
    public long look(long nowNanos) {
        TokenBuckets in = buckets();
        BucketAllowance.Terms terms = in.allowance().at(nowNanos);
        leftUnits = 0;
        if (!terms.reaches(units)) {
            return BucketAllowance.NEVER;
        }
        long refilled = terms.refilled(nowNanos);
        long full = terms.full(refilled);
        find(in, full);
        after = Math.max(seen, full) + units;
        leftUnits = refilled - after;
        return leftUnits >= 0 ? 0 : terms.nanosFor(-leftUnits);
    }

    private void find(TokenBuckets in, long full) {
        do {
            place = in.place(key, full);
            seen = in.mark(place);
        } while (TokenBuckets.isMoving(seen) || !in.isOf(place, key));
    }

    /** Takes what was there when this looked. False if another thread has used the bucket since: then look again. */
    public boolean take() {
        return buckets().move(place, seen, after);
    }

    /**
     * Takes what is wanted although the bucket may not hold it: it has been used already. The bucket owes the rest, but
     * no more than comes back in a time.
     *
     * @return whether the bucket held it
     */
    public boolean charge(long mostNanos, long nowNanos) {
        TokenBuckets of = buckets();
        BucketAllowance.Terms terms = of.allowance().at(nowNanos);
        long refilled = terms.refilled(nowNanos);
        long full = terms.full(refilled);
        long most = refilled + terms.unitsIn(mostNanos);
        do {
            find(of, full);
            long from = Math.max(seen, full);
            after = Math.max(from, Math.min(from + units, most));
        } while (!of.move(place, seen, after));
        leftUnits = refilled - after;
        return leftUnits >= 0;
    }

    /**
     * How long until the bucket is full if nobody takes anything; {@link BucketAllowance#NEVER} if it never will be. To
     * be asked after this has looked.
     */
    public long fullNanos(long nowNanos) {
        TokenBuckets of = buckets();
        BucketAllowance.Terms terms = of.allowance().at(nowNanos);
        long full = terms.full(terms.refilled(nowNanos));
        long used = of.isOf(place, key) ? of.mark(place) - full : 0;
        return used <= 0 ? 0 : terms.nanosFor(used);
    }

    /**
     * Has this leave a part of the bucket, and of what comes back while requests may wait, to those that are more
     * important.
     *
     * @param part {@code 0..1}
     * @return whether it was to leave any before
     */
    boolean leave(double part) {
        boolean hasLeft = leaves > 0;
        leaves = part;
        return hasLeft;
    }

    /** Whether the request would wait too long, or take what it is to leave. To be asked with what a look gave. */
    boolean isRefused(long waitNanos, long nowNanos) {
        return waitNanos > patienceNanos || (leaves > 0 && !leavesEnough(nowNanos));
    }

    private boolean leavesEnough(long nowNanos) {
        BucketAllowance.Terms terms = buckets().allowance().at(nowNanos);
        double later = terms.unitsIn(patienceNanos);
        return leftUnits + later >= leaves * (terms.burst() - units + later);
    }

    /** How many tokens the bucket holds when this has taken what it wants; 0 if it cannot. */
    public long left() {
        return Math.max(0, leftUnits / BucketAllowance.UNITS);
    }

    /**
     * Gives back what was taken, as far as the bucket has not been refilled since: what would have run over by now was
     * lost to its owner in any case.
     */
    public void giveBack(long nowNanos) {
        TokenBuckets to = buckets();
        BucketAllowance.Terms terms = to.allowance().at(nowNanos);
        long back = Math.min(units, after - terms.full(terms.refilled(nowNanos)));
        if (back <= 0) {
            return;
        }
        while (true) {
            long mark = to.mark(place);
            if (TokenBuckets.isMoving(mark) || !to.isOf(place, key) || to.move(place, mark, mark - back)) {
                return;
            }
        }
    }

    /** Returns whether the tokens were taken before the bucket held them, so that the request had to wait. */
    boolean isReservation() {
        return leftUnits < 0;
    }

    /** Returns what was taken, if no other claim has been made on the bucket since. */
    boolean giveBackIfLast() {
        return buckets().isOf(place, key) && buckets().move(place, after, start());
    }

    /** Returns whether the key found no place, and shares the overflow bucket with other keys. */
    boolean isCrowdedOut() {
        return buckets().isOverflow(place);
    }

    long key() {
        return key;
    }

    /** Returns the bucket's mark before the claim. */
    long start() {
        return after - units;
    }

    /** Returns the bucket's mark after the claim. */
    long end() {
        return after;
    }

    TokenBuckets buckets() {
        TokenBuckets named = buckets;
        if (named == null) {
            throw new IllegalStateException("no bucket has been named");
        }
        return named;
    }
}
