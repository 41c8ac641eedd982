package io.headgate.cli.coordination;

import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** The progress of the searches for one claim. One thread counts, and another reads the text. */
final class ClaimProgress implements IntConsumer, Supplier<String> {
    private final String claim;
    private final boolean runsToTheEnd;
    private long states;
    private long histories;
    private volatile long count;
    private volatile int length;

    ClaimProgress(CoordinationClaim claim) {
        this.claim = claim.name();
        runsToTheEnd = claim.piece() instanceof ClaimPiece.Defined piece
                && !piece.starts().hasBudget();
    }

    /** @param examined the length of a history, or 0 for a start state */
    @Override
    public void accept(int examined) {
        count = examined == 0 ? ++states : ++histories;
        length = examined;
    }

    @Override
    public String get() {
        int now = length;
        return now == 0
                ? "searching " + claim + ": " + count + " start states"
                : "searching " + claim + ": " + count + " histories, now those of " + now + " operations"
                        + (runsToTheEnd && now > 2 ? " (to finish sooner, set operations below " + now + ")" : "");
    }
}
