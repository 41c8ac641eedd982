package io.headgate.drill.run;

import io.headgate.drill.plan.Step;
import io.headgate.fleet.leader.Turn;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A part of a step, to be carried out.
 *
 * @param turn of the runner: changes of the configuration go through it, and fail once another runner has taken over
 * @param epoch greater than that of every order before: whatever can refuses an older one
 * @param attempt counted from 1 through the whole run, for every part of the step
 * @param facts what orders before this one have given to remember
 */
public record Order(Run run, Turn turn, long epoch, Step step, Part part, int attempt, Map<String, String> facts) {
    public Order {
        facts = Collections.unmodifiableMap(new TreeMap<>(facts));
    }
}
