package io.headgate.consensus;

/**
 * The state that a member must persist besides its votes, such as its promised ballot.
 *
 * @param promised the member votes in no ballot below this one
 * @param logBallot the highest ballot whose leader's log this member has adopted through that leader's opening entry
 * @param opening the slot of that opening entry, 0 if there was none; every vote from there on in a ballot below
 *     {@code logBallot} is dead: it was not chosen and never will be
 * @param chosenThrough a lower bound on the commit index: all slots through this one are chosen
 * @param hasAmnesia whether the member has ever lost this state; see {@link RecoveredState#withAmnesia}
 */
public record HardState(Ballot promised, Ballot logBallot, long opening, long chosenThrough, boolean hasAmnesia) {
    /** The state of a member that has never made a promise. */
    public static final HardState INITIAL = new HardState(Ballot.NONE, Ballot.NONE, 0, 0, false);

    public HardState {
        if (logBallot.isAbove(promised) || opening < 0 || chosenThrough < 0) {
            throw new IllegalArgumentException("promised " + promised + ", log ballot " + logBallot + ", opening "
                    + opening + ", chosen through " + chosenThrough
                    + " (expected: the log's ballot is promised, nothing is negative)");
        }
    }
}
