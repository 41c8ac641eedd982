package io.headgate.consensus;

import java.util.List;

/**
 * An action that {@link Paxos} requests from its I/O shell, such as persisting, sending or applying. The shell executes
 * effects in the order in which they are emitted.
 */
public sealed interface PaxosEffect {
    /**
     * To be made durable, then reported with {@link PaxosInput.Persisted}. Sequences rise by one; what is durable must
     * be a prefix of them, and within one a prefix of: entries in their order, then the hard state. A slot that is
     * written again is replaced; slots that are not mentioned stay.
     */
    record Persist(long sequence, List<LogEntry> entries, HardState hardState) implements PaxosEffect {
        public Persist {
            entries = List.copyOf(entries);
        }
    }

    /** To be sent, now: what the message states is durable, or need not be. May be lost, doubled and overtaken. */
    record Send(long to, PaxosMessage message) implements PaxosEffect {}

    /** Chosen for ever. They come in the order of their slots, without gaps, from the checkpoint on. */
    record Chosen(LogEntry entry) implements PaxosEffect {}

    /**
     * The proposal has this slot in this member's ballot. It is chosen if this member still leads that ballot when
     * {@link Chosen} comes to the slot. If it lost leadership in between nobody knows: the entry may come in this slot.
     */
    record Proposed(long tag, long slot, Ballot ballot) implements PaxosEffect {}

    /** Surely not done, and not going to be. {@code leader} is who may do it, 0 if unknown. */
    record Refused(long tag, PaxosRejection reason, long leader) implements PaxosEffect {}

    /** Who has applied everything up to this slot reads what was current when it asked. */
    record ReadReady(long tag, long slot) implements PaxosEffect {}

    /** Whom this member follows; itself if it leads. {@code leader} is 0 if it knows none. */
    record LeadershipChanged(long leader, Ballot ballot) implements PaxosEffect {}

    /** A transfer of leadership is over; if it is not done this member goes on to lead. */
    record TransferEnded(long to, boolean isDone) implements PaxosEffect {}

    /**
     * To be read from a checkpoint and answered with {@link PaxosInput.SnapshotRead}.
     *
     * @param slot which checkpoint; 0 for the newest. If it is not there any more the newest from its begin will do
     */
    record ReadSnapshot(long to, long slot, long offset, int mostBytes) implements PaxosEffect {}

    /**
     * To be stored aside, and answered with {@link PaxosInput.PartStored} once it is durable. A part at offset 0 begins
     * anew. Before the last part is reported the whole is checked; if it is damaged, {@code end} is 0.
     */
    record StorePart(SnapshotPart part) implements PaxosEffect {}

    /**
     * The checkpoint that was stored aside takes the place of everything up to its slot, at once for whoever applies
     * entries, and durably, in the order of sequences, before {@link PaxosInput.Persisted}.
     */
    record InstallSnapshot(long sequence, long slot, Membership membership) implements PaxosEffect {}
}
