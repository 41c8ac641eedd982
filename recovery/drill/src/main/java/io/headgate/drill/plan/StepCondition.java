package io.headgate.drill.plan;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * A set of checks that must all pass at some point of a drill run: synthetic checks, replication lag limits and a
 * command.
 *
 * @param journeys that work
 * @param lag by data store, how far the standby may be behind
 * @param command a program that ends with 0; empty: none
 * @param lasting for how long without a break; zero: once is enough
 */
public record StepCondition(
        List<String> journeys, SequencedMap<String, Duration> lag, List<String> command, Duration lasting) {
    /** Always holds. */
    public static final StepCondition OPEN =
            new StepCondition(List.of(), new LinkedHashMap<>(), List.of(), Duration.ZERO);

    public StepCondition {
        journeys = List.copyOf(journeys);
        lag = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(lag));
        command = List.copyOf(command);
    }

    /** Whether there is nothing to look at. */
    public boolean isOpen() {
        return journeys.isEmpty() && lag.isEmpty() && command.isEmpty();
    }
}
