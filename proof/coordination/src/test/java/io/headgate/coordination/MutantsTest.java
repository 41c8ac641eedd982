package io.headgate.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.Mutant;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Mutation tests of the search. Each mutant is a class of this package, recompiled with one change to its source;
 * {@link SearchChecks} must find an error with it.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("exhaustive")
class MutantsTest {
    enum Change {
        KNOWS_RESULTS_WITHOUT_CAUSES("HistoryEnumerator", "(events.known[last] & ~sets[i]) == 0", "true"),
        FORGETS_WHAT_IT_DID("HistoryEnumerator", "(events.own[process] & ~set) != 0", "false"),
        HEARS_OF_READS_ONLY("HistoryEnumerator", "!isWorthKnowing[events", "isWorthKnowing[events"),
        IS_NEVER_LATE(
                "HistoryEnumerator",
                "for (int i = 0; i < setsOfLength[events.size]; i++)",
                "for (int i = 0; i < 1; i++)"),
        TIME_RUNS_BACKWARDS("HistoryStack", "!isEarlier && (", "false && ("),
        MEETS_HISTORIES_OFTEN("HistoryCanonicalizer", "(chosen >> last & 1) != 0", "true"),
        MEETS_TWINS("HistoryCanonicalizer", "siblings.add(", "true | siblings.add("),
        MISSES_HISTORIES("HistoryCanonicalizer", "othersRank > rank", "othersRank >= rank"),
        PREFERS_SOME_VALUES("HistoryCanonicalizer", "| kinds[events.operation[number]]", "| events.operation[number]"),
        ORDERS_DO_NOT_MATTER(
                "Linearizations", "(before.applyAsLong(history.event(number)) & events & ~done) == 0", "true"),
        ONLY_ONE_ORDER("Linearizations", "for (long left = next(done); left != 0; left &= left - 1)", """
                for (long left = Long.lowestOneBit(next(done)); left != 0; left &= left - 1)"""),
        BELIEVES_WHO_KNEW_LESS("CoordinationSearch", "growth.events.areKnownToTheLast()", "growth.events.size > 1"),
        LOOKS_AT_THE_BEGINNING_ONLY("CoordinationSearch", ".map(last -> all & ~(1L << last))", ".map(_ -> 0)"),
        CUTS_EVERYBODY_OFF("CoordinationSearch", "own != 0 && (own & ~part) == 0", "own != 0"),
        ONE_THAT_IS_KEPT_IS_ENOUGH("CoordinationSearch", "after.stream().noneMatch(", "after.stream().allMatch("),
        READS_ARE_WRITES("ReachableStates", "!areKnown || !isAlways", "!areKnown || isAlways"),
        LEASES_ARE_FOR_ALL("CoordinationMechanism", "!changes.test(one) || !changes.test(other)", "false"),
        ANSWERS_MAY_BE_OF_ANY_STATE("ConsistencySpecification", "if (object.answers(state, operation))", "if (true)");

        private final String type;
        private final String from;
        private final String to;

        Change(String type, String from, String to) {
            this.type = type;
            this.from = from;
            this.to = to;
        }

        Mutant mutant() throws IOException {
            return Mutant.of(Path.of("src/main/java/io/headgate/coordination", type + ".java"), from, to);
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyMutantMakesAMistake(Change change) throws Exception {
        var mistake = change.mutant().load(SearchChecks.class).getDeclaredMethod("mistake");
        mistake.setAccessible(true);
        assertThat((String) mistake.invoke(null)).isNotEmpty();
    }

    @Test
    void theSearchItselfMakesNone() {
        assertThat(SearchChecks.mistake()).isEmpty();
    }
}
