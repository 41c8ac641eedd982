package io.headgate.store;

import java.util.List;

/**
 * The modes that one owner holds or awaits on one resource. Not a stable API.
 *
 * @param blockers the process ids of the conflicting holders, then of the conflicting waiters ahead of this owner; at
 *     most {@link #MAX_BLOCKERS}, and empty unless it waits
 */
public record LockEntry(
        Bytes resource, int processId, int heldModes, int awaitedModes, long waitedMillis, List<Integer> blockers) {
    /** Without a bound, the listing of a queue would grow with the square of its length. */
    public static final int MAX_BLOCKERS = 32;

    public LockEntry {
        blockers = List.copyOf(blockers);
    }
}
