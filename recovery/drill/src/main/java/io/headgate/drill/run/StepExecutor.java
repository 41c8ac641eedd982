package io.headgate.drill.run;

import io.headgate.drill.plan.RunGuard;
import io.headgate.fleet.leader.LeaderLease;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Performs the step actions and checks that a run's state machine requests, and makes no decisions. Called
 * concurrently, and may block. An interrupted call stops as soon as possible and leaves nothing running.
 */
public interface StepExecutor {
    /**
     * Does a part of a step, within the step's timeout. May be asked for the same again after a runner has died, and
     * then finds done what was done.
     */
    StepOutcome carryOut(StepTask order) throws InterruptedException;

    /** Requests or renews the capacity at the run's target, which otherwise expires. Does not wait for it. */
    default void renewCapacity(DrillRun run, LeaderLease lease) {}

    /** Renews the capacity after a run has succeeded, and ends the requests of earlier runs that it supersedes. */
    default void finishCapacity(DrillRun run, LeaderLease lease) {}

    /** Looks whether a {@link RunGuard} of the plan holds at this moment. Gives null if so, and otherwise why not. */
    @Nullable
    String trouble(DrillRun run, RunGuard guard) throws InterruptedException;

    /**
     * Whether a data store has taken a write at the run's new site, after which nothing is put back.
     *
     * @param facts as in {@link StepTask}
     */
    boolean hasTakenWrites(DrillRun run, String store, Map<String, String> facts) throws InterruptedException;
}
