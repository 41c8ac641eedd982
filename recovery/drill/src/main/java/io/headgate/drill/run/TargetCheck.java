package io.headgate.drill.run;

import io.headgate.fleet.membership.NodeReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The readiness checks that a run repeats at its steps. Called concurrently, and may block. */
public interface TargetCheck {
    /** Returns why a step must not start an outage; null if it may, or if it does not start one. */
    @Nullable
    String before(StepTask task);

    /** Returns why the target cannot take over, at a step before any outage; null if it can. */
    @Nullable
    String problem(StepTask task, List<NodeReport> nodes);
}
