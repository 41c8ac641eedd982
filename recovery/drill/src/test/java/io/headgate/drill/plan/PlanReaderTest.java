package io.headgate.drill.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.yaml.ConfigProblem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PlanReaderTest {
    private static final Path EXAMPLE = Path.of("../../docs/examples/drill.yaml");

    static DrillPlan example() {
        return switch (PlanReader.read(EXAMPLE)) {
            case PlanResult.Valid valid -> valid.plan();
            case PlanResult.Invalid(var problems) -> throw new AssertionError(problems);
        };
    }

    private static List<String> problems(String steps) {
        String text = """
                from: east
                to: west
                stores: { orders: { commands: { sites: [east, west], standing: [true] } } }
                journeys: { look: [ { get: "http://shop.example.com/" } ] }
                steps:
                """ + steps.indent(2);
        return PlanReader.read("plan.yaml", text, Path.of("/plans")).problems().stream()
                .filter(problem -> problem.severity() == ConfigProblem.Severity.ERROR)
                .map(ConfigProblem::toString)
                .toList();
    }

    @Test
    void theExampleIsReadAsItIsMeant() {
        DrillPlan plan = example();
        assertThat(plan.name()).isEqualTo("drill");
        assertThat(plan.steps().stream().map(RunbookStep::name))
                .containsExactly("ask", "stop-jobs", "fence", "promote", "look", "move", "start-jobs", "rejoin");
        assertThat(plan.steps().get(3).after()).containsExactly("fence");
        assertThat(plan.steps().get(5).ensures().lasting()).isEqualTo(Duration.ofSeconds(30));
        assertThat(plan.services().getFirst().canary()).isNotNull();
        assertThat(plan.journeys().sequencedKeySet()).containsExactly("buy");
    }

    @Test
    void sharesAreStepsOfTheirOwnAndWhatComesAfterThemWaitsForTheLast() {
        String text = """
                from: east
                to: west
                steps:
                  move: { shift: [5%, 100%] }
                  tell: { command: [mail], undo: nothing }
                """;
        var plan = ((PlanResult.Valid) PlanReader.read("p.yaml", text, Path.of("/"))).plan();
        assertThat(plan.steps().stream().map(RunbookStep::name)).containsExactly("move 5%", "move 100%", "tell");
        assertThat(plan.steps().get(1).action()).isEqualTo(new StepAction.Shift(100, 5));
        assertThat(plan.steps().get(2).after()).containsExactly("move 100%");
    }

    /** Each with its place, what is there, and how to correct it. */
    @Test
    void whatCannotWorkIsToldBeforeAnythingBegins() {
        Map<String, String> wrong = new LinkedHashMap<>();
        wrong.put(
                "a: { wait: 1s, after: b }\nb: { wait: 1s }",
                "dependency cycle: a after b after a. Change after in one of these steps.");
        wrong.put("a: { command: [rm, x] }", "plan.yaml:6:6 steps.a.undo: required key is missing");
        wrong.put(
                "a: { promote: orders }",
                "promotes orders while the source site may still accept writes."
                        + " Put it after a step with fence: orders.");
        wrong.put("a: { fence: order }", "unknown data store order, did you mean orders? (expected: ");
        wrong.put("a: { wait: 0s }", "steps.a.wait: 0s (expected: 1s..72h)");
        wrong.put("a: { wait: 1s, fence: orders }", "(expected: only one of");
        wrong.put("a: { shift: 5% }\nb: { drain: 10m, after: [] }", "both change client routing. Add after: ");
        wrong.put("a: { shift: [5%, 5%] }", "(expected: more than 5%, because each share must exceed");
        wrong.put("a: { verify: [look], after: [z] }", "unknown step z");
        wrong.put("a: { fence: orders, undo: [x] }", "not allowed with fence, which Headgate rolls back automatically");
        wrong.forEach((steps, message) -> assertThat(problems(steps))
                .as(steps)
                .anySatisfy(problem -> assertThat(problem).contains(message)));
    }

    @Test
    void allMistakesAreToldAtOnce() {
        assertThat(problems("a: { fence: x }\nb: { wait: soon }\nc: { command: [] , undo: nothing }"))
                .hasSize(3);
    }
}
