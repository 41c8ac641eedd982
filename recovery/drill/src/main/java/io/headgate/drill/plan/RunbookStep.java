package io.headgate.drill.plan;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * One step of a failover runbook: its action, dependencies, conditions, timeout and rollback.
 *
 * @param name no two of a plan have the same
 * @param after names of the steps that are done first, in the order of the plan
 * @param requires what has to hold before it begins; if it does not, the step has changed nothing
 * @param ensures what has to hold afterwards, before another step counts on it
 * @param timeout of the action; conditions have as long to come true
 * @param attempts how often the action is tried before everything is put back
 */
public record RunbookStep(
        String name,
        SequencedSet<String> after,
        StepAction action,
        StepCondition requires,
        StepCondition ensures,
        Duration timeout,
        int attempts,
        StepRollback undo,
        StepScope scope) {
    public RunbookStep {
        after = Collections.unmodifiableSequencedSet(new LinkedHashSet<>(after));
        if (attempts < 1) {
            throw new IllegalArgumentException("attempts: " + attempts + " (expected: 1 or more)");
        }
    }

    /** A step with nothing to hold before or after it, which is tried once. */
    public static RunbookStep of(String name, List<String> after, StepAction action, Duration timeout) {
        return new RunbookStep(
                name,
                new LinkedHashSet<>(after),
                action,
                StepCondition.OPEN,
                StepCondition.OPEN,
                timeout,
                /* attempts= */ 1,
                new StepRollback.Usual(),
                StepScope.ALWAYS);
    }

    /** The same behind these steps. */
    public RunbookStep after(List<String> names) {
        return new RunbookStep(
                name, new LinkedHashSet<>(names), action, requires, ensures, timeout, attempts, undo, scope);
    }
}
