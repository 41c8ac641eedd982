package io.headgate.drill.plan;

/** How a step is put back. */
public sealed interface Undo {
    /** As its action is always put back: clients return, the old site's copy takes writes again. */
    record Usual() implements Undo {}

    /** By another action: a command, or a request. */
    record By(Action action) implements Undo {}

    /** There is nothing to put back, says the plan. */
    record Nothing() implements Undo {}
}
