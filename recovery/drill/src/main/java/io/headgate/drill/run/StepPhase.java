package io.headgate.drill.run;

import io.headgate.drill.plan.RunbookStep;

/** What can be under way of a step, in this order but for the last. */
public enum StepPhase {
    /** Whether {@link RunbookStep#requires} holds. Nothing has changed so far. */
    CHECK,
    /** Its action. */
    ACT,
    /** Whether {@link RunbookStep#ensures} holds. */
    PROVE,
    /** It is put back. */
    UNDO
}
