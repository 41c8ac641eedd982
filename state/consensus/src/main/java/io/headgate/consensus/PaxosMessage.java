package io.headgate.consensus;

import java.util.List;

/**
 * A Paxos protocol message between members. Messages may be lost, duplicated, delayed or reordered. Every message
 * carries the ballot that it refers to.
 */
public sealed interface PaxosMessage {
    Ballot ballot();

    /** Checks whether the recipient would promise a ballot, without binding it. {@code from} as in {@link Prepare}. */
    record PreVote(Ballot ballot, long from) implements PaxosMessage {}

    /**
     * The response to {@link PreVote}.
     *
     * @param promised the sender's promise, which a candidate's ballot must exceed
     * @param chosenThrough the sender's commit index, up to which a lagging pre-candidate can {@link Fetch}
     */
    record PreVoteResponse(Ballot ballot, boolean isGranted, Ballot promised, long chosenThrough)
            implements PaxosMessage {}

    /**
     * Phase 1a: requests a promise to vote in no lower ballot, and the recipient's votes from a slot on.
     *
     * @param from the first slot to report; the candidate knows the earlier ones to be chosen, or has their votes
     * @param released the ballot whose leader is transferring leadership to the candidate, which overrides stickiness
     *     to that leader; {@link Ballot#NONE} in an ordinary election
     */
    record Prepare(Ballot ballot, long from, Ballot released) implements PaxosMessage {}

    /**
     * Phase 1b, or a part of it: all the sender's votes in slots {@code from} to {@code next - 1}. The candidate
     * requests the rest with a {@link Prepare} that starts at {@code next}.
     *
     * @param logBallot as in {@link HardState}, as is {@code opening}
     * @param chosenThrough the sender's commit index; votes through this slot are for chosen entries
     * @param last the last slot with a vote
     */
    record Promise(
            Ballot ballot,
            long from,
            long next,
            long last,
            Ballot logBallot,
            long opening,
            long chosenThrough,
            List<Vote> votes)
            implements PaxosMessage {
        public Promise {
            votes = List.copyOf(votes);
        }
    }

    /** Rejects a message of {@code ballot}, because the sender has promised a higher ballot. */
    record Reject(Ballot ballot, Ballot promised) implements PaxosMessage {}

    /**
     * Phase 2a for consecutive slots, which also carries the commit index and serves as the heartbeat. All entries have
     * {@code ballot}; the list may be empty.
     *
     * @param opening the slot of the leader's opening entry, see {@link HardState}
     * @param round the heartbeat round; a quorum that acknowledges it proves that the sender led when it started
     * @param first the slot of the first entry, or of the next one if the list is empty
     */
    record Accept(Ballot ballot, long opening, long chosenThrough, long round, long first, List<LogEntry> entries)
            implements PaxosMessage {
        public Accept {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Phase 2b for all slots up to {@code through}: each is durable, and voted for in this ballot or known as chosen.
     *
     * @param wanted the slot from which to resend, if an {@link Accept} would have left a gap; otherwise 0
     * @param round the highest heartbeat round received
     * @param counts false if the sender must not count towards a quorum; see {@link RecoveredState#withAmnesia}
     */
    record Voted(Ballot ballot, long through, long wanted, long round, boolean counts) implements PaxosMessage {}

    /**
     * Requests the chosen entries from a slot on. A member that no leader catches up sends it to any other member.
     *
     * @param snapshotSlot the slot of a partly received snapshot to resume; otherwise 0
     * @param offset the offset of that snapshot's next part
     */
    record Fetch(Ballot ballot, long from, long snapshotSlot, long offset) implements PaxosMessage {}

    /** The response to {@link Fetch}: consecutive chosen entries of any ballots, and the sender's commit index. */
    record Learn(Ballot ballot, List<LogEntry> entries, long chosenThrough) implements PaxosMessage {
        public Learn {
            entries = List.copyOf(entries);
        }
    }

    /** The response to {@link Fetch} if the requested entries have been compacted: a snapshot part. */
    record Part(Ballot ballot, SnapshotPart part) implements PaxosMessage {}

    /** Makes the target of a leadership transfer campaign immediately, as in Raft. */
    record TimeoutNow(Ballot ballot) implements PaxosMessage {}

    /** A part of the leader's checkpoint; {@code opening} as in {@link Accept}. */
    record Install(Ballot ballot, long opening, SnapshotPart part) implements PaxosMessage {}

    /** Acknowledges the snapshot of a slot up to offset {@code end}, and requests the part that starts there. */
    record Stored(Ballot ballot, long slot, long end) implements PaxosMessage {}
}
