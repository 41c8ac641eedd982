package io.headgate.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.drill.plan.RunbookStep;
import io.headgate.property.Hegel;
import io.headgate.property.Settings;
import io.headgate.simulation.Simulation;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Crashes runners at every step boundary of random plans. Checks that a run completes, rolls back, or rolls forward
 * once the new primary has accepted a write. It must never stop halfway, and two sites must never both accept writes.
 */
final class DrillRunSimulationTest {
    @Test
    void aRunIsNeverLeftHalfWhoeverDies() {
        Set<String> reached = new TreeSet<>();
        Hegel.test(
                tc -> {
                    List<RunbookStep> steps = RandomRunbook.draw(tc);
                    Simulation.run(tc, () -> new RunScenario(steps, reached));
                },
                new Settings().seed(1).testCases(400));
        assertThat(reached).containsExactlyInAnyOrderElementsOf(RunScenario.worthReaching());
    }
}
