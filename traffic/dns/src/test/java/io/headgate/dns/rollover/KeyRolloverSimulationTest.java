package io.headgate.dns.rollover;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.rollover.RolloverWorld.Reached;
import io.headgate.testkit.TestLevel;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs a zone through three years of rollovers under faults. No validator may ever find an answer bogus, or insecure
 * without a request to unsign, and a rollover has to finish once the faults end.
 */
@Tag("slow")
class KeyRolloverSimulationTest {
    private static final int THREE_YEARS = 3 * 365;

    @Test
    @Tag("exhaustive")
    void noAnswerIsBogusInThreeYears() throws KeyRequestException {
        for (int run = 0; run < TestLevel.cases(60); run++) {
            simulate(1_000 + TestLevel.seed() * 1_000 + run, THREE_YEARS);
        }
    }

    /** A zone moves in only once in each run, so that takes many short ones. */
    @Test
    void noAnswerIsBogusInTheFirstWeeks() throws KeyRequestException {
        for (int run = 0; run < TestLevel.cases(400); run++) {
            simulate(1_100 + TestLevel.seed() * 1_000 + run, /* days= */ 20);
        }
    }

    /** With fixed seeds, since chance may miss a situation. */
    @Test
    void everySituationIsReached() throws KeyRequestException {
        Set<Reached> reached = EnumSet.noneOf(Reached.class);
        for (int seed = 0; seed < 200 && reached.size() < Reached.values().length; seed++) {
            reached.addAll(simulate(seed, THREE_YEARS));
        }
        assertThat(reached).containsExactlyInAnyOrder(Reached.values());
    }

    static Set<Reached> simulate(long seed, int days) throws KeyRequestException {
        var world = new RolloverWorld(seed);
        try {
            world.run(days * RolloverWorld.DAY, /* faults= */ true);
            world.settle();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "simulate(" + seed + ", " + days + ") failed after\n" + String.join("\n", world.log) + "\n" + e, e);
        }
        return world.reached;
    }
}
