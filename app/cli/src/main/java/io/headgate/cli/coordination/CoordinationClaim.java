package io.headgate.cli.coordination;

import io.headgate.configuration.yaml.ConfigKeyword;
import io.headgate.coordination.CoordinationSearch;
import io.headgate.coordination.NamedGuarantee;
import io.headgate.coordination.SearchBounds;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A user's claim, read from a file, that a design does or does not need coordination.
 *
 * @param expect null if the file expects no particular verdict
 */
record CoordinationClaim(
        String name,
        ClaimPiece piece,
        NamedGuarantee promise,
        Help help,
        List<String> ordered,
        CoordinationSearch.Question question,
        SearchBounds bounds,
        @Nullable Expectation expect) {
    /** A coordination mechanism that the design already has. */
    enum Help implements ConfigKeyword {
        NONE("none"),
        LEADER("leader"),
        MAJORITY("majority"),
        LEASE("lease"),
        TWO_PHASE_COMMIT("two-phase-commit"),
        SHARES("shares");

        private final String word;

        Help(String word) {
            this.word = word;
        }

        @Override
        public String word() {
            return word;
        }
    }

    /** The verdict that the file expects. */
    enum Expectation implements ConfigKeyword {
        COORDINATION("coordination"),
        FREE("free");

        private final String word;

        Expectation(String word) {
            this.word = word;
        }

        @Override
        public String word() {
            return word;
        }
    }

    /** Returns whether the design has a mechanism or ordered actions. */
    boolean isCoordinated() {
        return help != Help.NONE || !ordered.isEmpty();
    }

    /** Returns the claim without its coordination, or else with the next stricter promise. */
    Optional<CoordinationClaim> stricter() {
        if (isCoordinated()) {
            return Optional.of(
                    new CoordinationClaim(name, piece, promise, Help.NONE, List.of(), question, bounds, expect));
        }
        int rung = piece.promises().indexOf(promise);
        return rung == 0
                ? Optional.empty()
                : Optional.of(promising(piece.promises().get(rung - 1)));
    }

    CoordinationClaim promising(NamedGuarantee other) {
        return new CoordinationClaim(name, piece, other, help, ordered, question, bounds, expect);
    }
}
