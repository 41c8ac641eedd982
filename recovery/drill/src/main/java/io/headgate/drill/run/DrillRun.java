package io.headgate.drill.run;

import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.report.RunRecord;
import java.time.Instant;

/**
 * The identity and parameters of one execution of a drill plan. They are the same for every runner that works on it.
 *
 * @param id its number, from 1
 * @param plan as it was when the run began
 * @param from the site that clients leave; the plan's other one for a failback
 * @param to the site that they come to
 * @param by who has begun it, as {@code user@machine}
 * @param drainsFirst as in {@link RunRecord}
 * @param scalesFirst as in {@link RunRecord}
 */
public record DrillRun(
        long id,
        RunKind kind,
        DrillPlan plan,
        String from,
        String to,
        Instant begun,
        String by,
        boolean drainsFirst,
        boolean scalesFirst) {
    /** Creates a run of this release towards a site without autoscaled pools. */
    public DrillRun(long id, RunKind kind, DrillPlan plan, String from, String to, Instant begun, String by) {
        this(id, kind, plan, from, to, begun, by, /* drainsFirst= */ true, /* scalesFirst= */ false);
    }

    /** Returns the run of a stored record. */
    public static DrillRun of(RunRecord record, DrillPlan plan) {
        return new DrillRun(
                record.id(),
                RunKind.of(record.kind()),
                plan,
                record.from(),
                record.to(),
                Instant.parse(record.begun()),
                record.by(),
                Boolean.TRUE.equals(record.drainsFirst()),
                Boolean.TRUE.equals(record.scalesFirst()));
    }

    /** Returns the site whose drain the run changes: a failback undrains its target. */
    public String drainedSite() {
        return kind == RunKind.FAILBACK ? to : from;
    }
}
