package io.headgate.server.simulation;

import io.headgate.property.HealthCheck;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.simulation.Simulation;
import org.junit.jupiter.api.Tag;

/** Simulates nodes that scale a pool together through the store of which they are members. */
@Tag("system-scale")
final class ScalingSimulationTest {
    private static final int CASES = 10;

    @HegelTest(testCases = CASES, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void nothingIsDoneTwiceAndNoSizeIsOutsideOfItsBoundsWhicheverNodeDies(TestCase tc) {
        Simulation.run(tc, ScalingScenario::new);
    }

    @HegelTest(testCases = CASES, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void servingReplicasAreKeptAndExternalChangesAreRespected(TestCase tc) {
        Simulation.run(tc, WorkloadScalingScenario::new);
    }

    @HegelTest(testCases = CASES / 2, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void aDrillKeepsItsCapacityUntilItEndsWhicheverNodeDies(TestCase tc) {
        Simulation.run(tc, DrillScalingScenario::new);
    }
}
