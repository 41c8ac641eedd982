package io.headgate.drill.run;

import io.headgate.drill.plan.Step;

/** What can be under way of a step, in this order but for the last. */
public enum Part {
    /** Whether {@link Step#requires} holds. Nothing has changed so far. */
    CHECK,
    /** Its action. */
    ACT,
    /** Whether {@link Step#ensures} holds. */
    PROVE,
    /** It is put back. */
    UNDO
}
