package io.headgate.cli.coordination;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import tools.jackson.core.JsonGenerator;

/** The result of checking one coordination claim. */
sealed interface ClaimFinding permits BuiltInFinding, DefinedFinding {
    /**
     * Checks a claim.
     *
     * @param searchesAlways also if there is a proof that the search finds nothing
     * @param progress gets the length of each history that is examined, and 0 for each start state
     * @throws ClaimException if the claim's object is defective
     */
    static ClaimFinding of(CoordinationClaim claim, boolean searchesAlways, IntConsumer progress) {
        return switch (claim.piece()) {
            case ClaimPiece.BuiltIn piece -> new BuiltInFinding(claim, piece, searchesAlways, progress);
            case ClaimPiece.Defined piece -> new DefinedFinding(claim, piece, progress);
        };
    }

    CoordinationClaim claim();

    boolean needsCoordination();

    /** Returns false if the search found nothing, but did not exercise the design either. */
    default boolean isConclusive() {
        return true;
    }

    default boolean isAsExpected() {
        CoordinationClaim.Expectation expected = claim().expect();
        return isConclusive()
                && (expected == null
                        || needsCoordination() == (expected == CoordinationClaim.Expectation.COORDINATION));
    }

    long histories();

    /** Returns the verdict in one line. */
    String summary();

    /** Returns the lines that qualify the verdict. */
    default List<String> notes() {
        return List.of();
    }

    /** Returns the operations of the witness with their results; empty without a witness. */
    List<String> witness();

    /** Returns the witness as lines of text. */
    List<String> explanation();

    Optional<String> svg();

    /** Returns the names of the object's operations. */
    List<String> actions();

    /** Searches for the smallest sets of actions that must be ordered to free the others. Empty if none is known. */
    List<Set<String>> placements();

    /** Returns the lines that explain what the {@link #placements} require, and may search for a cheaper order. */
    default List<String> placementNotes(List<Set<String>> placements) {
        return List.of();
    }

    /** Adds properties to the finding's JSON object. */
    default void writeDetails(JsonGenerator json) {}
}
