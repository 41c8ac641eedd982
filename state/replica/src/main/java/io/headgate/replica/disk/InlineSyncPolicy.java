package io.headgate.replica.disk;

/**
 * Decides whether the owner of a disk runs a sync itself. Confined to the owner's thread.
 *
 * <p>A hand-off to the sync thread takes two wake-ups, which cost as much CPU as a short sync. It pays only if the
 * owner has other work meanwhile. A short sync therefore runs inline if syncs are rare, or sequential: no write arrives
 * before the previous one is durable. An inline sync cannot observe arrivals, so some syncs are handed off as probes.
 */
final class InlineSyncPolicy {
    /** Syncs are rare if the previous one ended more than this long ago. */
    static final long RARE_NANOS = 300_000;

    /** A sync runs inline only if the previous one took less than this. */
    static final long SHORT_NANOS = 2_000_000;

    /** Syncs are sequential after this many hand-offs in a row during which no write arrived. */
    static final int SEQUENTIAL_HAND_OFFS = 8;

    static final int SYNCS_BETWEEN_PROBES = 64;

    private int sequentialHandOffs;
    private int syncsUntilProbe;

    /**
     * Decides on a sync that no other one is waiting before.
     *
     * @param tookNanos the duration of the previous sync
     * @param idleNanos the time since it ended
     */
    boolean runsInline(long tookNanos, long idleNanos) {
        if (tookNanos >= SHORT_NANOS) {
            return false;
        }
        if (syncsUntilProbe > 0) {
            syncsUntilProbe--;
            return true;
        }
        return idleNanos > RARE_NANOS;
    }

    /** Records the end of a hand-off, and whether another write has waited for it. */
    void handOffEnded(boolean hasWriteWaited) {
        sequentialHandOffs = hasWriteWaited ? 0 : Math.min(sequentialHandOffs + 1, SEQUENTIAL_HAND_OFFS);
        syncsUntilProbe = sequentialHandOffs == SEQUENTIAL_HAND_OFFS ? SYNCS_BETWEEN_PROBES : 0;
    }
}
