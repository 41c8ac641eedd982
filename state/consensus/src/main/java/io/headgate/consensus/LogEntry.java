package io.headgate.consensus;

/**
 * One entry of the replicated log: slot, ballot, kind and payload.
 *
 * <p>Members agree on slot, kind and payload. The ballot is that of this member's last vote for it and differs from
 * member to member: state derived from the log must not depend on it.
 */
public record LogEntry(long slot, Ballot ballot, EntryKind kind, Payload payload) implements Vote {
    /** The approximate size of an entry without its payload, in memory and in messages. */
    static final int OVERHEAD_BYTES = 64;

    public LogEntry {
        Vote.checkSlot(slot);
    }

    /** Returns a stand-in for a chosen entry that is only on disk. The shell reads its kind and payload to send it. */
    public static LogEntry evicted(long slot, Ballot ballot, int payloadBytes) {
        return new LogEntry(slot, ballot, EntryKind.COMMANDS, Payload.evicted(payloadBytes));
    }

    static LogEntry noop(long slot, Ballot ballot) {
        return new LogEntry(slot, ballot, EntryKind.NOOP, Payload.EMPTY);
    }

    /** Returns this entry with another ballot. */
    LogEntry at(Ballot other) {
        return ballot.equals(other) ? this : new LogEntry(slot, other, kind, payload);
    }

    public int weightBytes() {
        return OVERHEAD_BYTES + payload.size();
    }

    @Override
    public String toString() {
        return slot + "@" + ballot + " " + kind + (kind == EntryKind.COMMANDS ? " " + payload : "");
    }
}
