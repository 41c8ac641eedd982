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
    @Test
    void noAnswerIsBogusInThreeYears() throws KeyRequestException {
        for (int run = 0; run < TestLevel.cases(200); run++) {
            simulate(1_000 + TestLevel.seed() * 1_000 + run);
        }
    }

    /** With fixed seeds, since chance may miss a situation. */
    @Test
    void everySituationIsReached() throws KeyRequestException {
        Set<Reached> reached = EnumSet.noneOf(Reached.class);
        for (int seed = 0; seed < 200 && reached.size() < Reached.values().length; seed++) {
            reached.addAll(simulate(seed));
        }
        assertThat(reached).containsExactlyInAnyOrder(Reached.values());
    }

    static Set<Reached> simulate(long seed) throws KeyRequestException {
        var world = new RolloverWorld(seed);
        try {
            world.run(3 * 365 * RolloverWorld.DAY, /* faults= */ true);
            world.settle();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "simulate(" + seed + ") failed after\n" + String.join("\n", world.log) + "\n" + e, e);
        }
        return world.reached;
    }
}
