package io.headgate.drill.run;

import io.headgate.drill.plan.RunbookStep;
import io.headgate.fleet.leader.LeaderLease;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A request to a {@link StepExecutor} to perform one attempt at one phase of a runbook step.
 *
 * @param turn of the runner: changes of the configuration go through it, and fail once another runner has taken over
 * @param epoch greater than that of every order before: whatever can refuses an older one
 * @param attempt counted from 1 through the whole run, for every part of the step
 * @param facts what orders before this one have given to remember
 */
public record StepTask(
        DrillRun run,
        LeaderLease turn,
        long epoch,
        RunbookStep step,
        StepPhase part,
        int attempt,
        Map<String, String> facts) {
    public StepTask {
        facts = Collections.unmodifiableMap(new TreeMap<>(facts));
    }
}
