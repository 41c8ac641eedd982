package io.headgate.consensus;

/**
 * A vote whose entry can no longer be read from disk. It is reported as faulty, never as absent, because the entry may
 * have been chosen. If the ballot is lost too, the member's promised ballot, the highest it can have been, is used
 * instead.
 */
public record FaultyVote(long slot, Ballot ballot) implements Vote {
    public FaultyVote {
        Vote.checkSlot(slot);
    }

    @Override
    public String toString() {
        return slot + "@" + ballot + " faulty";
    }
}
