package io.headgate.server.simulation;

import static io.headgate.server.simulation.RolloutSimulationTest.FIRST_STAGE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.Mutant;
import io.headgate.server.simulation.RolloutEvent.Kind;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that {@link RolloutScenario} detects faults. Each mutant is a production class, recompiled with the faulty
 * rule. The same events must pass without it.
 */
@Tag("exhaustive")
final class RolloutMutantsTest {
    private static final String ROLLOUT = "features/rollout/src/main/java/io/headgate/rollout/";

    enum Flaw {
        NODES_ARE_SELECTED_BY_NAME(
                ROLLOUT + "state/Rollout",
                "process.equals(progress.selected().get(node))",
                "progress.selected().containsKey(node)",
                RolloutAudit.ONLY_SELECTED,
                Kind.KILL_CANARY),
        THE_CANDIDATE_IS_SAVED(
                "control/fleet/src/main/java/io/headgate/fleet/CopySelector",
                "lastFallback = null;",
                "copy = copy.with(candidate.id(), candidate.candidate());",
                RolloutAudit.SAVED_IS_REVISION,
                Kind.ABORT),
        A_CANDIDATE_NEVER_EXPIRES(
                ROLLOUT + "control/RolloutParticipant", ">= EXPIRY_NANOS", "< 0", RolloutNode.EXPIRES, Kind.CUT_CANARY),
        AN_EMERGENCY_LEAVES_THE_ROLLOUT_RUNNING(
                ROLLOUT + "submit/ChangeSubmitter",
                "return overrides(request, rollout);",
                "return false;",
                RolloutOperator.EMERGENCY_LASTS,
                Kind.REAPPLY);

        private final String source;
        private final String from;
        private final String to;
        private final String invariant;
        private final Kind kind;

        /** @param kind the event that occurs in the first stage */
        Flaw(String source, String from, String to, String invariant, Kind kind) {
            this.source = source;
            this.from = from;
            this.to = to;
            this.invariant = invariant;
            this.kind = kind;
        }
    }

    @ParameterizedTest
    @EnumSource(Flaw.class)
    void scriptedEventsFailOnlyWithTheMutant(Flaw flaw) throws Exception {
        assertThat(replay(flaw.name())).isEmpty();
        var replay = Mutant.of(Path.of("../..", flaw.source + ".java"), flaw.from, flaw.to)
                .load(RolloutMutantsTest.class)
                .getDeclaredMethod("replay", String.class);
        replay.setAccessible(true);
        assertThat((String) replay.invoke(null, flaw.name())).contains(flaw.invariant);
    }

    static String replay(String name) {
        return RolloutSimulationTest.violations(
                List.of(
                        new RolloutEvent(3_000, Kind.HARMLESS, 0),
                        new RolloutEvent(FIRST_STAGE_MILLIS, Kind.PAUSE, 0),
                        new RolloutEvent(1_000, Flaw.valueOf(name).kind, 0)),
                EnumSet.noneOf(RolloutSituation.class));
    }
}
