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
 * Whether the tests would notice if the search was wrong. Each mutant is a class of this package with one change in its
 * text, compiled anew; with it {@link Examination} has to find a mistake.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("exhaustive")
class MutantsTest {
    enum Change {
        KNOWS_RESULTS_WITHOUT_CAUSES("Growth", "(events.known[last] & ~sets[i]) == 0", "true"),
        FORGETS_WHAT_IT_DID("Growth", "(events.own[process] & ~set) != 0", "false"),
        HEARS_OF_READS_ONLY("Growth", "!isWorthKnowing[events", "isWorthKnowing[events"),
        IS_NEVER_LATE("Growth", "for (int i = 0; i < setsOfLength[events.size]; i++)", "for (int i = 0; i < 1; i++)"),
        TIME_RUNS_BACKWARDS("Events", "!isEarlier && (", "false && ("),
        MEETS_HISTORIES_OFTEN("Naming", "(chosen >> last & 1) != 0", "true"),
        MEETS_TWINS("Naming", "siblings.add(", "true | siblings.add("),
        MISSES_HISTORIES("Naming", "othersRank > rank", "othersRank >= rank"),
        PREFERS_SOME_VALUES("Naming", "| kinds[events.operation[number]]", "| events.operation[number]"),
        ORDERS_DO_NOT_MATTER("Orders", "(before.applyAsLong(history.event(number)) & events & ~done) == 0", "true"),
        ONLY_ONE_ORDER("Orders", "for (long left = next(done); left != 0; left &= left - 1)", """
                for (long left = Long.lowestOneBit(next(done)); left != 0; left &= left - 1)"""),
        BELIEVES_WHO_KNEW_LESS("Search", "growth.events.areKnownToTheLast()", "growth.events.size > 1"),
        LOOKS_AT_THE_BEGINNING_ONLY("Search", ".map(last -> all & ~(1L << last))", ".map(_ -> 0)"),
        CUTS_EVERYBODY_OFF("Search", "own != 0 && (own & ~part) == 0", "own != 0"),
        ONE_THAT_IS_KEPT_IS_ENOUGH("Search", "after.stream().noneMatch(", "after.stream().allMatch("),
        READS_ARE_WRITES("States", "!areKnown || !isAlways", "!areKnown || isAlways"),
        LEASES_ARE_FOR_ALL("Mechanism", "!specification.changes(one) || !specification.changes(other)", "false"),
        ANSWERS_MAY_BE_OF_ANY_STATE("Answers", "if (object.answers(state, operation))", "if (true)");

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
        var mistake = change.mutant().load(Examination.class).getDeclaredMethod("mistake");
        mistake.setAccessible(true);
        assertThat((String) mistake.invoke(null)).isNotEmpty();
    }

    @Test
    void theSearchItselfMakesNone() {
        assertThat(Examination.mistake()).isEmpty();
    }
}
