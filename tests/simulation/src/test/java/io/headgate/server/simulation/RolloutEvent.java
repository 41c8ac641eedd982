package io.headgate.server.simulation;

/**
 * A command or a fault in a {@link RolloutScenario}.
 *
 * @param afterMillis the time since the previous event
 * @param number selects a node, or the store request at which a trap springs
 */
record RolloutEvent(int afterMillis, Kind kind, int number) {
    /** Submissions come first, then the other commands, and then the faults. */
    enum Kind {
        HARMLESS,
        HARMFUL,
        /** Submits a change that one node rejects. */
        UNLOADABLE,

        PAUSE,
        ADVANCE,
        PROMOTE,
        ABORT,
        /** Drains or undrains an endpoint of the pool that rollouts change. */
        DRAIN_ENDPOINT,
        DRAIN_SITE,
        EMERGENCY,
        /** Applies the stable version of the pool as an emergency. */
        REAPPLY,
        ROLLBACK,
        /** Changes the pool as a CLI without rollouts does. */
        OLDER_CLI,
        /** Changes another pool in an emergency. */
        UNRELATED,
        /** Like {@link #UNRELATED}, but one node rejects the revision. */
        REJECTED_REVISION,
        /** Like {@link #UNRELATED}, but one node accepts the revision only with a candidate. */
        DEPENDENT_REVISION,

        /** Lets all nodes fail for a reason other than the change. */
        OUTAGE,
        KILL_LEADER,
        KILL_CANARY,
        /** Kills the leader within its next promotion. */
        KILL_PROMOTER,
        /** Kills the next command. */
        KILL_CLI,
        CUT_LEADER,
        CUT_CANARY,
        /** Delays the leader within its next promotion until it has lost its lease. */
        STALL_PROMOTER,
        STALL_CLI
    }
}
