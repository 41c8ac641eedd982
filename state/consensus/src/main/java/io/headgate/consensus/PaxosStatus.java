package io.headgate.consensus;

/**
 * A snapshot of a member's Paxos state: its role, leader, ballot and log positions.
 *
 * @param leader the leader's id; 0 if none is known
 * @param ballot the ballot that the member follows or leads
 * @param serving whether the member is the leader and its opening entry is chosen
 * @param chosenThrough the member's commit index
 * @param lastSlot the last slot with a vote
 * @param compactedThrough the last slot that compaction has removed from the log
 * @param firstFaulty the first slot whose entry is unreadable and not repaired yet; 0 if there is none
 * @param hasAmnesia see {@link RecoveredState#withAmnesia}
 */
public record PaxosStatus(
        long self,
        Role role,
        long leader,
        Ballot ballot,
        boolean serving,
        HardState hardState,
        long chosenThrough,
        long lastSlot,
        long compactedThrough,
        long firstFaulty,
        boolean hasAmnesia,
        Membership membership) {
    /** A member's role in the protocol. */
    public enum Role {
        /** Follows a leader or waits for one. Learners always have this role. Next: {@link #PRE_CANDIDATE}. */
        FOLLOWER,
        /** Collects pre-votes. Next: {@link #CANDIDATE} with a quorum; {@link #FOLLOWER} if a leader appears. */
        PRE_CANDIDATE,
        /** Collects promises. Next: {@link #LEADER} with a quorum; {@link #PRE_CANDIDATE} on an election timeout. */
        CANDIDATE,
        /** Replicates entries. Next: {@link #FOLLOWER} on a higher ballot or a failed quorum check. */
        LEADER
    }
}
