package io.headgate.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HealthCheck;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.server.simulation.SiteEvent.Kind;
import io.headgate.simulation.Simulation;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Simulates drains, writer records, fencing agents, automatic failover and drills together. */
@Tag("exhaustive")
final class FailoverSimulationTest {
    private static final int CASES = 10;

    @HegelTest(testCases = CASES, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void automationNeverMakesAnOutageWorse(TestCase tc) {
        Simulation.run(tc, FailoverScenario::new);
    }

    @HegelTest(testCases = CASES, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void trafficFollowsTheWriterWithoutFencingAgents(TestCase tc) {
        Simulation.run(tc, FailoverScenario.Unguarded::new);
    }

    @Test
    void aDisasterRunThatIsRolledBackDrainsItsTargetAgain() {
        play(
                new SiteEvent(1_000, Kind.PLANNED_RUN, "east", 0),
                new SiteEvent(15_000, Kind.CUT_BETWEEN_OTHERS, FailoverWorld.WITNESS, 100_000),
                new SiteEvent(1_000, Kind.DISASTER_RUN, "west", 0),
                new SiteEvent(20_000, Kind.POWER_OFF, "east", 10_000));
    }

    @Test
    void aNodeThatServesNothingDoesNotDrainTheOnlyWorkingSite() {
        play(
                new SiteEvent(1_000, Kind.NO_LISTENERS, "west", 90_000),
                new SiteEvent(1_000, Kind.DEAD_ENDPOINTS, "west", 80_000),
                new SiteEvent(20_000, Kind.SILENCE, "east", 60_000));
    }

    @Test
    void aCloneDoesNotTakeItsSiteOutOfService() {
        play(
                new SiteEvent(1_000, Kind.CLONE, "east", 120_000),
                new SiteEvent(1_000, Kind.DEAD_ENDPOINTS, "west", 110_000));
    }

    @Test
    void anOldSnapshotDoesNotUndoAPromotion() {
        play(
                new SiteEvent(1_000, Kind.DISASTER_RUN, "east", 0),
                new SiteEvent(60_000, Kind.CUT_STORE, "east", 40_000),
                new SiteEvent(1_000, Kind.OLD_SNAPSHOT, "east", 1_000));
    }

    @ParameterizedTest
    @EnumSource(names = {"CLOCK_AHEAD", "CLOCK_BEHIND"})
    void aWrongClockAtEachSiteInTurnHarmsNoOtherNode(Kind error) {
        play(
                new SiteEvent(1_000, error, "east", 60_000),
                new SiteEvent(70_000, error, "west", 60_000),
                new SiteEvent(70_000, error, FailoverWorld.WITNESS, 60_000),
                new SiteEvent(5_000, Kind.SET_WRITER, "east", 0),
                new SiteEvent(65_000, Kind.PLANNED_RUN, "east", 0));
    }

    @Test
    void aSiteThatStartsAloneWithAWrongClockDoesNotMisleadTheOther() {
        play(
                new SiteEvent(1_000, Kind.POWER_OFF, "west", 90_000),
                new SiteEvent(1_000, Kind.POWER_OFF, "east", 10_000),
                new SiteEvent(1_000, Kind.CLOCK_AHEAD, "east", 200_000));
    }

    private static void play(SiteEvent... script) {
        assertThat(FailoverMutantsTest.violations(
                        () -> new FailoverScenario(
                                /* isGuarded= */ true, ModelStoreClient.Selection.PROBING, List.of(script)),
                        /* seed= */ 1))
                .isEmpty();
    }
}
