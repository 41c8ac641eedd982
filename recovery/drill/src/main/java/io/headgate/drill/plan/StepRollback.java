package io.headgate.drill.plan;

/** How a step is put back. */
public sealed interface StepRollback {
    /** As its action is always put back: clients return, the old site's copy takes writes again. */
    record Usual() implements StepRollback {}

    /** By another action: a command, or a request. */
    record By(StepAction action) implements StepRollback {}

    /** There is nothing to put back, says the plan. */
    record Nothing() implements StepRollback {}
}
