package io.headgate.consensus;

/**
 * An event that drives the {@link Paxos} state machine, such as a tick, a received message, a proposal or a completed
 * write.
 */
public sealed interface PaxosInput {
    /** A timer event. Required at {@link Paxos#nextTickNanos}, and harmless at any other time. */
    record Tick() implements PaxosInput {}

    /** A message from another member. The shell authenticates the sender. */
    record Received(long from, PaxosMessage message) implements PaxosInput {}

    /**
     * A proposal of one entry, at the leader. Produces {@link PaxosEffect.Proposed} or {@link PaxosEffect.Refused} in
     * the same step.
     *
     * @param tag the caller's request id, returned in the effect
     * @param origin the member whose clients are waiting, which is notified as soon as the entry is chosen
     */
    record Propose(long tag, Payload commands, long origin) implements PaxosInput {}

    /**
     * A request, at the leader, for the read index: the slot that a member must apply before a linearizable read.
     *
     * @param origin the member whose clients are reading
     */
    record Read(long tag, long origin) implements PaxosInput {}

    /**
     * Reports that every {@link PaxosEffect.Persist} and {@link PaxosEffect.InstallSnapshot} through this sequence
     * number is durable.
     */
    record Persisted(long sequence) implements PaxosInput {}

    /** A checkpoint that covers the log up to this slot is durable: these entries are not needed any more. */
    record Compacted(long throughSlot) implements PaxosInput {}

    /**
     * A checkpoint that covers the log up to this slot is durable, but the entries are retained for lagging members. A
     * start does not read them, so those that are {@linkplain Evicted evicted} stop counting against {@code logBytes}.
     */
    record Checkpointed(long throughSlot) implements PaxosInput {}

    /**
     * Reports that the shell can read the entries through this slot from disk, so their commands are evicted from
     * memory. They must have been emitted as chosen. Later messages may contain {@linkplain Payload#isEvicted evicted}
     * entries. The shell loads their payloads before sending; if it cannot, it drops the message and writes a
     * checkpoint.
     */
    record Evicted(long throughSlot) implements PaxosInput {}

    /** Proposes the next membership, at the leader. Produces the same effects as {@link Propose}. */
    record ChangeMembership(long tag, MembershipEntry next) implements PaxosInput {
        /** Creates a change without a note. */
        public ChangeMembership(long tag, Membership next) {
            this(tag, new MembershipEntry(next, Payload.EMPTY));
        }
    }

    /** Transfers leadership to a voter, at the leader. The result is {@link PaxosEffect.TransferEnded}. */
    record TransferLeadership(long to) implements PaxosInput {}

    /**
     * Reports that the leader's disk is full. Leadership is transferred to the voter with the longest durable log, if
     * that is longer than this member's. Produces {@link PaxosEffect.TransferEnded} only if there is such a voter.
     */
    record StepAside() implements PaxosInput {}

    /**
     * Reports that the member has started from an old copy of its disk, which lacks later promises and votes. It
     * continues {@linkplain RecoveredState#withAmnesia with amnesia}.
     */
    record RolledBack() implements PaxosInput {}

    /** The result of {@link PaxosEffect.ReadSnapshot}. */
    record SnapshotRead(long to, SnapshotPart part) implements PaxosInput {}

    /**
     * The result of {@link PaxosEffect.StorePart}.
     *
     * @param end the offset of the next part needed; less than the part's end if it could not be stored
     */
    record PartStored(long slot, long end) implements PaxosInput {}
}
