package io.headgate.limit;

import java.util.Arrays;

/**
 * One request's claims on several rate limits: it takes the tokens from all of them or from none. Confined to one
 * thread; reused for successive requests, and allocates nothing once it has grown to the longest list.
 *
 * <pre>{@code
 * claims.clear();
 * claims.add(perClient, clientKey, 1);
 * claims.add(perHost, hostKey, 1);
 * int refusing = claims.take(nowNanos);
 * if (refusing >= 0) {
 *     return refuse(refusing, claims.waitNanos());
 * }
 * }</pre>
 */
public final class TokenClaims {
    private TokenClaim[] claims = {};
    private int count;
    private int slowest;
    private long waitNanos;

    /** Forgets the last request. What it took stays taken. */
    public void clear() {
        count = 0;
    }

    /** Wants {@code tokens}, {@code 1..}, of a key's bucket at once. */
    public void add(TokenBuckets buckets, long key, int tokens) {
        add(buckets, key, tokens, /* patienceNanos= */ 0);
    }

    /**
     * Wants {@code tokens}, {@code 1..}, of a key's bucket.
     *
     * @param patienceNanos how long the request may wait for them. They are taken at once, so that whoever comes later
     *     waits longer.
     */
    public void add(TokenBuckets buckets, long key, int tokens, long patienceNanos) {
        if (count == claims.length) {
            claims = Arrays.copyOf(claims, count + 1);
            claims[count] = new TokenClaim();
        }
        claims[count++].want(buckets, key, tokens, patienceNanos);
    }

    /**
     * Has the last claim leave a part of the bucket to requests that are more important, and of what comes back while
     * requests may wait.
     *
     * @param part {@code 0..1}, as of {@link PriorityPolicy#leftFree}
     */
    public void leave(double part) {
        claims[count - 1].leave(part);
    }

    /** Has no claim leave anything. False if none did. */
    public boolean leaveNothing() {
        boolean hasLeft = false;
        for (int i = 0; i < count; i++) {
            hasLeft |= claims[i].leave(0);
        }
        return hasLeft;
    }

    /**
     * Takes all that is wanted, or nothing.
     *
     * @return which claim is refused, by the order in which they were added, from 0; if several are, the one that would
     *     have to wait the longest; -1 if everything is taken
     */
    public int take(long nowNanos) {
        if (look(nowNanos)) {
            return slowest;
        }
        for (int i = 0; i < count; i++) {
            if (!take(i, nowNanos)) {
                giveBack(i, nowNanos);
                return i;
            }
        }
        return -1;
    }

    /**
     * Finds the claim that takes the longest, among those that are refused if there are any; says whether there are.
     */
    private boolean look(long nowNanos) {
        boolean isRefused = false;
        slowest = 0;
        waitNanos = 0;
        for (int i = 0; i < count; i++) {
            TokenClaim claim = claims[i];
            long nanos = claim.look(nowNanos);
            boolean isThis = claim.isRefused(nanos, nowNanos);
            if (isThis == isRefused ? nanos > waitNanos : isThis) {
                slowest = i;
                waitNanos = nanos;
            }
            isRefused |= isThis;
        }
        return isRefused;
    }

    /** Takes one claim. Another thread, or an earlier claim on the same bucket, may have changed it since the look. */
    private boolean take(int index, long nowNanos) {
        TokenClaim claim = claims[index];
        while (!claim.take()) {
            long nanos = claim.look(nowNanos);
            boolean isRefused = claim.isRefused(nanos, nowNanos);
            if (isRefused || nanos > waitNanos) {
                slowest = index;
                waitNanos = nanos;
            }
            if (isRefused) {
                return false;
            }
        }
        return true;
    }

    /** Gives back what the first {@code taken} claims took. */
    private void giveBack(int taken, long nowNanos) {
        for (int i = 0; i < taken; i++) {
            claims[i].giveBack(nowNanos);
        }
    }

    /**
     * After a refusal: how long until it would not be one; {@link BucketAllowance#NEVER} if it always would. After
     * everything was taken: how long the request has to wait.
     */
    public long waitNanos() {
        return waitNanos;
    }

    /** Which claim that wait is for; meaningful if there is one. */
    public int slowest() {
        return slowest;
    }

    /** One of the claims, by the order in which they were added, from 0. */
    public TokenClaim claim(int index) {
        return claims[index];
    }

    /** As {@link #claim}, for the caller to keep: the next request gets another one. */
    public TokenClaim keep(int index) {
        TokenClaim kept = claims[index];
        claims[index] = new TokenClaim();
        return kept;
    }
}
