package io.headgate.store;

import java.util.List;

/** The result of a {@link LockCall}. Not a stable API. */
public sealed interface LockReply {
    /** The call succeeded. The revision is the highest one that any release has carried to this table. */
    record Granted(long revision) implements LockReply {}

    /** Only the first {@code grantedCount} items were granted. The revision is that of {@link Granted}. */
    record Blocked(int grantedCount, long revision) implements LockReply {}

    /**
     * The wait was cancelled to break a cycle. The owner keeps its locks.
     *
     * @param processIds the cycle, starting with this owner; each waits for the next, and the last for the first
     */
    record Deadlock(int grantedCount, List<Integer> processIds) implements LockReply {
        public Deadlock {
            processIds = List.copyOf(processIds);
        }
    }

    /** The owner and its locks are gone, because it expired or the table was dropped. */
    record Lost() implements LockReply {}

    /** The table has no memory for the items. The call acquired nothing, and cancelled the owner's wait. */
    record Full() implements LockReply {}

    /** The reply to {@link LockCall.Inspect}. */
    record Listing(List<LockEntry> entries) implements LockReply {
        public Listing {
            entries = List.copyOf(entries);
        }
    }

    /** The store has no lock table: it is etcd, has members of an older release, or its format is held. */
    record Unsupported() implements LockReply {}
}
