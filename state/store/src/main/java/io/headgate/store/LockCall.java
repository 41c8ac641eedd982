package io.headgate.store;

import java.util.List;

/**
 * A request to a {@link LockTable}. Not a stable API.
 *
 * <p>An <i>owner</i> has a random id and makes one call at a time. Sequence number 0 creates it, and each later call
 * has a higher number. A call with a lower number than the last one has no effect, and the last call may be repeated.
 */
public sealed interface LockCall {
    /** The most items in a call, which bounds its size and its work. */
    int MAX_ITEMS = 1_024;

    /** The most owners in a {@link KeepAlive}. */
    int MAX_OWNERS = 65_536;

    /** The most entries in a {@link LockReply.Listing}. */
    int MAX_ENTRIES = 4_096;

    /** The longest poll, which must end well within {@link LockTable#OWNER_TTL}. */
    int MAX_WAIT_MILLIS = 5_000;

    /** Returns the time for which the table may withhold its reply. */
    default int waitMillis() {
        return 0;
    }

    /** The treatment of an item that cannot be granted. The order is part of the wire format. */
    enum Policy {
        /** Replies {@link LockReply.Blocked}. */
        NO_WAIT,
        /** Queues the item, and continues with the remaining ones when it is granted. */
        WAIT,
        /** Like {@link #WAIT}, but a deadlock cancels a wait without priority if the cycle has one. */
        WAIT_WITH_PRIORITY,
        /** Like {@link #NO_WAIT}, but acquires nothing, needs no owner and ignores the sequence number. */
        PROBE,
        /** Like {@link #WAIT}, but a deadlock cancels this wait rather than any other. */
        WAIT_YIELDING
    }

    /**
     * Acquires items in order, up to the first that cannot be granted, and replaces the owner's wait. Without items it
     * only confirms that the owner exists.
     *
     * @param processId identifies the owner in listings and deadlocks
     * @param waitMillis the time after which a wait replies {@link LockReply.Blocked}, capped at {@link
     *     #MAX_WAIT_MILLIS}. The owner keeps its place in the queue, and sends the remaining items again.
     */
    record Acquire(long owner, long sequence, int processId, List<LockItem> items, Policy policy, int waitMillis)
            implements LockCall {
        public Acquire {
            items = bounded("items", items, MAX_ITEMS);
            waitMillis = Math.clamp(waitMillis, 0, MAX_WAIT_MILLIS);
        }
    }

    /**
     * Cancels the owner's wait, and releases those modes of the items that it holds.
     *
     * @param revision a store revision that contains the owner's writes, or 0
     */
    record Release(long owner, long sequence, List<LockItem> items, long revision) implements LockCall {
        public Release {
            items = bounded("items", items, MAX_ITEMS);
        }
    }

    /** Removes an owner with its locks and its wait. The revision is that of a {@link Release}. */
    record End(long owner, long revision) implements LockCall {}

    /** Restarts the {@link LockTable#OWNER_TTL} of those owners that exist. */
    record KeepAlive(List<Long> owners) implements LockCall {
        public KeepAlive {
            owners = bounded("owners", owners, MAX_OWNERS);
        }
    }

    /** Lists the waits and their blockers' locks, then other locks. The limit is capped at {@link #MAX_ENTRIES}. */
    record Inspect(int limit) implements LockCall {
        public Inspect {
            limit = Math.clamp(limit, 0, MAX_ENTRIES);
        }
    }

    private static <T> List<T> bounded(String name, List<T> list, int limit) {
        if (list.size() > limit) {
            throw new IllegalArgumentException(name + ": " + list.size() + " (expected: at most " + limit + ")");
        }
        return List.copyOf(list);
    }
}
