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
 * Runners die at every boundary of a step, over random plans: a run is done, or put back, or goes forward once the new
 * primary has taken a write; never half, and never with two sites that take writes.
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
