package io.headgate.drill.plan;

/** Specifies how a runbook step is rolled back: by its action's default, by another action, or not at all. */
public sealed interface StepRollback {
    /** As its action is always put back: clients return, the old site's copy takes writes again. */
    record Usual() implements StepRollback {}

    /** By another action: a command, or a request. */
    record By(StepAction action) implements StepRollback {}

    /** There is nothing to put back, says the plan. */
    record Nothing() implements StepRollback {}
}
