package io.headgate.drill.run;

import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.RunKind;
import java.time.Instant;

/**
 * The identity and parameters of one execution of a drill plan. They are the same for every runner that works on it.
 *
 * @param id its number, from 1
 * @param plan as it was when the run began
 * @param from the site that clients leave; the plan's other one for a failback
 * @param to the site that they come to
 * @param by who has begun it, as {@code user@machine}
 */
public record DrillRun(long id, RunKind kind, DrillPlan plan, String from, String to, Instant begun, String by) {
    /** Returns the site whose drain the run changes: a failback undrains its target. */
    public String drainedSite() {
        return kind == RunKind.FAILBACK ? to : from;
    }
}
