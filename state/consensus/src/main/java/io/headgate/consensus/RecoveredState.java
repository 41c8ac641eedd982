package io.headgate.consensus;

import java.util.List;

/**
 * The Paxos state that a member reads from its disk at start-up.
 *
 * <p>A vote whose checksum is wrong is a {@link FaultyVote}, unless it is certainly the torn end of a write that was
 * never reported as persisted: only that may be left out. If a slot is found more than once the last one written
 * counts.
 *
 * @param hardState the last one written
 * @param compactedThrough the last slot that the checkpoint covers, 0 without one
 * @param membership as of that slot; {@link Membership#NONE} for a joining member that has none yet
 * @param votes in the order of their slots, each slot once; those the checkpoint covers may be left out
 * @param retained the chosen entries that end at {@code compactedThrough}, without gaps, which the member can still
 *     send to lagging members. They are {@linkplain LogEntry#evicted evicted}
 */
public record RecoveredState(
        HardState hardState, long compactedThrough, Membership membership, List<Vote> votes, List<LogEntry> retained) {
    /** Creates a state that retains no entries behind its checkpoint. */
    public RecoveredState(HardState hardState, long compactedThrough, Membership membership, List<Vote> votes) {
        this(hardState, compactedThrough, membership, votes, List.of());
    }

    public RecoveredState {
        retained = List.copyOf(retained);
        for (int i = 0; i < retained.size(); i++) {
            if (retained.get(i).slot() != compactedThrough - retained.size() + 1 + i) {
                throw new IllegalArgumentException("retained: " + retained.get(i)
                        + " (expected: consecutive slots up to " + compactedThrough + ")");
            }
        }
        if (compactedThrough < 0) {
            throw new IllegalArgumentException("compactedThrough: " + compactedThrough + " (expected: 0 or more)");
        }
        votes = List.copyOf(votes);
        for (int i = 1; i < votes.size(); i++) {
            if (votes.get(i - 1).slot() >= votes.get(i).slot()) {
                throw new IllegalArgumentException("votes: " + votes.get(i) + " after " + votes.get(i - 1)
                        + " (expected: in the order of their slots, each once)");
            }
        }
    }

    /** Returns the slot after which the member has entries. */
    public long logStart() {
        return compactedThrough - retained.size();
    }

    /** Returns the state for a founding member's first start. All founders must use the same membership. */
    public static RecoveredState founding(Membership membership) {
        return new RecoveredState(HardState.INITIAL, 0, membership, List.of());
    }

    /** Returns the empty state for a joining member's first start. The leader sends it the membership and the data. */
    public static RecoveredState joining() {
        return founding(Membership.NONE);
    }

    /**
     * Returns the state of a member whose hard state is lost or unreadable (amnesia). Its promises are unknown, so it
     * must never promise, vote or campaign again under this id. Its votes are dropped for the same reason. It acts as a
     * learner, across restarts, until it is removed and rejoins with an empty disk and a new id.
     */
    public static RecoveredState withAmnesia(long compactedThrough, Membership membership) {
        return new RecoveredState(
                new HardState(Ballot.NONE, Ballot.NONE, 0, 0, true), compactedThrough, membership, List.of());
    }
}
