package io.headgate.drill.run;

import io.headgate.drill.plan.RunbookStep;

/** The phases of a runbook step. They run in this order, except for the last, which is the rollback. */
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
