package io.headgate.limit;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Cancels the token claims of delayed requests that are never sent. Thread-safe.
 *
 * <p>Delayed requests hold consecutive time slots of a bucket. Only the last slot can be returned: returning an earlier
 * one would give the next request the same slot as the last, and so exceed the burst. An earlier slot is remembered,
 * and returned when all later ones have been.
 */
public final class TokenReservations {
    /** The oldest cancelled slots are forgotten beyond this; their time passes unused. */
    private static final int MAX_SLOTS = 10_000;

    /** @param end the bucket's mark after the claim */
    private record Slot(TokenBuckets buckets, long key, long end) {}

    /** Guarded by this. */
    private final SequencedMap<Slot, TokenClaim> cancelled = new LinkedHashMap<>();

    /** Returns the tokens that a claim has taken, as soon as the bound allows. */
    public synchronized void cancel(TokenClaim claim, long nowNanos) {
        if (!claim.isReservation()) {
            claim.giveBack(nowNanos);
        } else if (claim.giveBackIfLast()) {
            TokenClaim earlier = cancelled.remove(new Slot(claim.buckets(), claim.key(), claim.start()));
            while (earlier != null && earlier.giveBackIfLast()) {
                earlier = cancelled.remove(new Slot(claim.buckets(), claim.key(), earlier.start()));
            }
        } else {
            cancelled.put(new Slot(claim.buckets(), claim.key(), claim.end()), claim);
            if (cancelled.size() > MAX_SLOTS) {
                cancelled.pollFirstEntry();
            }
        }
    }
}
