package io.headgate.probe;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A synthetic check: a sequence of HTTP steps that imitates a user, in which later steps use values from earlier
 * responses.
 *
 * @param name for people
 * @param given names of values that whoever runs it has to know, such as a password; results do not show them
 * @param steps at least one, at most {@value #MAX_STEPS}
 */
public record Journey(String name, Set<String> given, List<HttpStep> steps) {
    /** A journey is one user's, and somebody has to read its result. */
    public static final int MAX_STEPS = 100;

    /** @throws IllegalArgumentException naming the step that uses a value which nobody gives or takes before it */
    public Journey {
        given = Set.copyOf(given);
        steps = List.copyOf(steps);
        if (steps.isEmpty() || steps.size() > MAX_STEPS) {
            throw new IllegalArgumentException("steps: " + steps.size() + " (expected: 1.." + MAX_STEPS + ")");
        }
        Set<String> known = new HashSet<>(given);
        for (HttpStep step : steps) {
            HttpStepValidator.checkValues(step, known);
            known.addAll(step.takes().keySet());
        }
    }

    /**
     * Takes the steps one after the other, until one fails. Takes no longer than their timeouts together.
     *
     * @param values those that are {@code given}
     * @throws IllegalArgumentException if one of them is missing
     */
    public JourneyResult run(VantagePoint vantage, Map<String, String> values) throws InterruptedException {
        if (!values.keySet().containsAll(given)) {
            throw new IllegalArgumentException(name + ": values " + values.keySet() + " (expected: " + given + ")");
        }
        var whereabouts = new HostResolver(vantage.names());
        var user = new HttpStepRunner(new ProbeTrust(vantage.authority()), Map.of(), values);
        List<HttpStepResult> results = new ArrayList<>();
        boolean goesOn = true;
        for (HttpStep step : steps) {
            if (goesOn) {
                HttpStepRunner.Taken taken =
                        user.take(step, url -> whereabouts.find(url).addresses());
                results.add(taken.result());
                goesOn = taken.passed();
            } else {
                results.add(HttpStepResult.notRun(step.name()));
            }
        }
        return new JourneyResult(name, results);
    }
}
