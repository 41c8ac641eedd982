package io.headgate.consensus;

/**
 * An event that drives the {@link Paxos} state machine, such as a tick, a received message, a proposal or a completed
 * write.
 */
public sealed interface PaxosInput {
    /** Time has passed. Wanted at {@link Paxos#nextTickNanos}; harmless at any other time. */
    record Tick() implements PaxosInput {}

    /** A message from another member. Who sent it is known for certain: the shell authenticates. */
    record Received(long from, PaxosMessage message) implements PaxosInput {}

    /**
     * Commands to be chosen as one entry, at the leader. Answered in the same step by {@link PaxosEffect.Proposed} or
     * {@link PaxosEffect.Refused}.
     *
     * @param tag the caller's, given back with the answer
     * @param asker the member whose clients wait for them: it is told as soon as they are chosen
     */
    record Propose(long tag, Payload commands, long asker) implements PaxosInput {}

    /**
     * Asks up to which slot a reader must have applied to read what is current; at the leader.
     *
     * @param asker the member whose clients want to read
     */
    record Read(long tag, long asker) implements PaxosInput {}

    /**
     * Everything of {@link PaxosEffect.Persist} and {@link PaxosEffect.InstallSnapshot} up to this sequence is durable.
     */
    record Persisted(long sequence) implements PaxosInput {}

    /** A checkpoint that covers the log up to this slot is durable: these entries are not needed any more. */
    record Compacted(long throughSlot) implements PaxosInput {}

    /**
     * A checkpoint that covers the log up to this slot is durable, but the entries are retained for lagging members. A
     * start does not read them, so those that are {@linkplain Shelved shelved} stop counting against {@code logBytes}.
     */
    record Checkpointed(long throughSlot) implements PaxosInput {}

    /**
     * The shell can read the entries up to this slot, which it was handed, from its disk: their commands are kept here
     * no longer. Messages may hold entries that are {@linkplain Payload#isShelved shelved} from then on. The shell
     * fills them in; or, if it cannot, drops the message and makes a checkpoint.
     */
    record Shelved(long throughSlot) implements PaxosInput {}

    /** Proposes the next membership, at the leader. Answered like {@link Propose}. */
    record ChangeMembership(long tag, MembershipEntry next) implements PaxosInput {
        /** With nothing else to know. */
        public ChangeMembership(long tag, Membership next) {
            this(tag, new MembershipEntry(next, Payload.EMPTY));
        }
    }

    /** Makes this voter lead instead, at the leader. Answered by {@link PaxosEffect.TransferEnded}. */
    record TransferLeadership(long to) implements PaxosInput {}

    /**
     * The leader's disk takes no more entries: makes the voter lead that has most of its log on its disk, if that is
     * more than this member has. Answered by {@link PaxosEffect.TransferEnded} if there is such a voter, otherwise by
     * nothing.
     */
    record StepAside() implements PaxosInput {}

    /** The answer to {@link PaxosEffect.ReadSnapshot}. */
    record SnapshotRead(long to, SnapshotPart part) implements PaxosInput {}

    /**
     * The answer to {@link PaxosEffect.StorePart}, when it is stored.
     *
     * @param end where the next part begins; less than the part's end if it could not be stored
     */
    record PartStored(long slot, long end) implements PaxosInput {}
}
