package io.headgate.probe;

import java.util.List;

/**
 * The result of running a synthetic check ({@link Journey}), with one entry per step.
 *
 * @param journey its name
 * @param steps one for each of its steps, in their order
 */
public record JourneyResult(String journey, List<HttpStepResult> steps) {
    public JourneyResult {
        steps = List.copyOf(steps);
    }

    /** Whether every step went as expected. */
    public boolean passed() {
        return steps.stream().allMatch(step -> step.outcome() == HttpStepResult.Outcome.PASSED);
    }
}
