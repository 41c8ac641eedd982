package io.headgate.consensus;

/**
 * A member's vote in one slot: the entry of the highest ballot in which it voted there, or a marker that this entry is
 * unreadable.
 */
public sealed interface Vote permits LogEntry, FaultyVote {
    /** The place in the log, from 1 on. */
    long slot();

    /** The ballot it was voted for in. */
    Ballot ballot();

    /** Throws unless the slot is one. */
    static void checkSlot(long slot) {
        if (slot < 1) {
            throw new IllegalArgumentException("slot: " + slot + " (expected: 1 or more)");
        }
    }
}
