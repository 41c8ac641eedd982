package io.headgate.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.simulation.RolloutEvent.Kind;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Simulates staged rollouts while leaders, canaries and commands are killed, delayed and cut off. */
@Tag("slow")
final class RolloutSimulationTest {
    private static final int MIN_SEEDS = 20;
    private static final int MAX_SEEDS = 300;
    private static final int MIXED_SEEDS = 5;

    /** The time from a submission until the first stage runs. */
    static final int FIRST_STAGE_MILLIS = 20_000;

    @Test
    void theFleetEndsOnOneRevisionAfterALostCanaryAndAKilledPromoter() {
        assertThat(play(
                        new RolloutEvent(3_000, Kind.HARMFUL, 0),
                        new RolloutEvent(30_000, Kind.HARMLESS, 0),
                        new RolloutEvent(FIRST_STAGE_MILLIS, Kind.KILL_CANARY, 0),
                        new RolloutEvent(30_000, Kind.KILL_PROMOTER, 5),
                        new RolloutEvent(0, Kind.HARMLESS, 0),
                        new RolloutEvent(FIRST_STAGE_MILLIS, Kind.DRAIN_ENDPOINT, 0)))
                .contains(RolloutSituation.ALARM, RolloutSituation.LOST_CANARY, RolloutSituation.PROMOTER_KILLED);
    }

    @Test
    @Tag("exhaustive")
    void aCanaryLeavesItsCandidateAlthoughALaterRevisionWorkedOnlyWithIt() {
        assertThat(play(
                        new RolloutEvent(3_000, Kind.HARMLESS, 0),
                        new RolloutEvent(FIRST_STAGE_MILLIS, Kind.PAUSE, 0),
                        new RolloutEvent(1_000, Kind.DEPENDENT_REVISION, 0),
                        new RolloutEvent(5_000, Kind.ABORT, 0)))
                .contains(RolloutSituation.FALLBACK);
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @EnumSource(names = {"KILL_CLI", "KILL_PROMOTER", "STALL_PROMOTER"})
    void aSubmissionOrAPromotionMayFailAtEveryStep(Kind trap) {
        int step = 0;
        while (play(new RolloutEvent(3_000, trap, step), new RolloutEvent(0, Kind.HARMLESS, 0))
                .contains(RolloutSituation.TRAP)) {
            step++;
        }
        assertThat(step).isBetween(10, RolloutScenario.MAX_STEPS);
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @EnumSource(names = {"REAPPLY", "ROLLBACK"})
    void noPromotionUndoesACommandThatIsDelayedAtAnyStep(Kind command) {
        int step = 0;
        while (play(
                        new RolloutEvent(3_000, Kind.HARMLESS, 0),
                        new RolloutEvent(FIRST_STAGE_MILLIS + 5_000, Kind.STALL_CLI, step),
                        new RolloutEvent(0, command, 0))
                .contains(RolloutSituation.TRAP)) {
            step += 2;
        }
        assertThat(step).isGreaterThan(10);
    }

    @Test
    @Tag("exhaustive")
    void generatedEventsKeepTheInvariantsAndReachEveryRareSituation() {
        Set<RolloutSituation> reached = EnumSet.noneOf(RolloutSituation.class);
        int all = RolloutSituation.values().length;
        for (int seed = 0; seed < (reached.size() < all ? MAX_SEEDS : MIN_SEEDS); seed++) {
            generate(/* isMixed= */ false, seed, reached);
        }
        assertThat(reached).containsExactly(RolloutSituation.values());
    }

    @Test
    @Tag("exhaustive")
    void olderNodesEndOnTheSameRevision() {
        for (int seed = 0; seed < MIXED_SEEDS; seed++) {
            generate(/* isMixed= */ true, seed, EnumSet.noneOf(RolloutSituation.class));
        }
    }

    private static void generate(boolean isMixed, int seed, Set<RolloutSituation> reached) {
        assertThat(FailoverMutantsTest.violations(() -> new RolloutScenario(isMixed, List.of(), reached), seed))
                .as("seed %d", seed)
                .isEmpty();
    }

    private static Set<RolloutSituation> play(RolloutEvent... script) {
        Set<RolloutSituation> reached = EnumSet.noneOf(RolloutSituation.class);
        assertThat(violations(List.of(script), reached)).isEmpty();
        return reached;
    }

    static String violations(List<RolloutEvent> script, Set<RolloutSituation> reached) {
        return FailoverMutantsTest.violations(
                () -> new RolloutScenario(/* isMixed= */ false, script, reached), /* seed= */ 1);
    }
}
