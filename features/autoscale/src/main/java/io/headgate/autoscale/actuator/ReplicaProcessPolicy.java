package io.headgate.autoscale.actuator;

import io.headgate.base.Backoff;

/**
 * Decides when the processes of a local replica are started, restarted and stopped. Sans-I/O; confined to one thread.
 *
 * <pre>
 *           start             ready             END               idle               no process left
 *   PAUSED ──────▶ STARTING ────────▶ SERVING ◀──────▶ LEAVING ────────▶ STOPPING ─────────────────▶ GONE
 *      ▲               │                 │
 *      └── CLEANING ◀──┴─────────────────┘
 *                       exited by itself
 * </pre>
 *
 * <p>{@code CLEANING} and {@code STOPPING} terminate all of the replica's processes, and kill them after the stop
 * timeout. A replica is restarted only when nothing is left of its previous run.
 */
final class ReplicaProcessPolicy {
    private static final long MILLI = 1_000_000;
    private static final long FIRST_PAUSE_NANOS = 100 * MILLI;
    private static final long LAST_PAUSE_NANOS = 30_000 * MILLI;

    /** A replica that has served this long is restarted without backoff. */
    private static final long STEADY_NANOS = 60_000 * MILLI;

    /** The longest wait for requests in flight before a replica is stopped. */
    private static final long LONGEST_LEAVE_NANOS = 60_000 * MILLI;

    /** A child that outlasts SIGKILL this long belongs to another user, or is stuck in the kernel. */
    private static final long UNKILLABLE_NANOS = 30_000 * MILLI;

    private final long graceNanos;
    private final long stopTimeoutNanos;
    private Stage stage;

    /** The start of the stage, or the time of the kill in it. */
    private long sinceNanos;

    /** Consecutive exits, each before the replica was steady. */
    private int failures;

    /** Whether SIGKILL was sent in this stage. */
    private boolean isKilled;

    enum Stage {
        PAUSED,
        STARTING,
        SERVING,
        CLEANING,
        LEAVING,
        STOPPING,
        GONE
    }

    /** The state that a replica should reach. */
    enum Goal {
        SERVE,
        /** Keep the existing clients, and get no new ones. */
        DRAIN,
        END
    }

    enum Action {
        NOTHING,
        START,
        TERMINATE,
        KILL,
        /** Report the processes that could not be killed; they are no longer supervised. */
        ABANDON
    }

    /** The part of a replica that still runs. */
    enum Liveness {
        /** The command, or the server that it has put in the background. */
        ALIVE,
        /** Only processes that the command has left behind. */
        ORPHANS,
        EXITED
    }

    /**
     * The observed state of a replica.
     *
     * @param answers whether it accepts clients; only checked while it starts
     * @param isUsed whether clients are sent to it, or requests are in flight
     */
    record Observation(Liveness liveness, boolean answers, boolean isUsed) {
        boolean isAlive() {
            return liveness == Liveness.ALIVE;
        }
    }

    /**
     * Creates the policy of a new or an adopted replica.
     *
     * @param graceNanos how long other nodes may send clients to a replica that has left the pool
     */
    ReplicaProcessPolicy(long graceNanos, long stopTimeoutNanos, boolean isRunning, long nowNanos) {
        this.graceNanos = graceNanos;
        this.stopTimeoutNanos = stopTimeoutNanos;
        stage = isRunning ? Stage.STARTING : Stage.PAUSED;
        sinceNanos = nowNanos;
    }

    Stage stage() {
        return stage;
    }

    /** Returns whether clients may be sent to the replica. */
    boolean isServing() {
        return stage == Stage.SERVING;
    }

    /** Returns whether an exit in this stage is a failure. */
    boolean shouldRun() {
        return stage == Stage.STARTING || stage == Stage.SERVING;
    }

    int failures() {
        return failures;
    }

    Action step(Observation seen, Goal goal, long nowNanos) {
        return switch (stage) {
            case PAUSED -> paused(goal, nowNanos);
            case STARTING -> starting(seen, goal, nowNanos);
            case SERVING -> serving(seen, goal, nowNanos);
            case CLEANING -> stopping(seen, Stage.PAUSED, nowNanos);
            case LEAVING -> leaving(seen, goal, nowNanos);
            case STOPPING -> stopping(seen, Stage.GONE, nowNanos);
            case GONE -> Action.NOTHING;
        };
    }

    private Action enter(Stage next, Action action, long nowNanos) {
        stage = next;
        sinceNanos = nowNanos;
        isKilled = false;
        return action;
    }

    private Action paused(Goal goal, long nowNanos) {
        if (goal == Goal.END) {
            return enter(Stage.GONE, Action.NOTHING, nowNanos);
        }
        return nowNanos - sinceNanos >= pauseNanos() ? enter(Stage.STARTING, Action.START, nowNanos) : Action.NOTHING;
    }

    private long pauseNanos() {
        return failures == 0 ? 0 : Backoff.delay(FIRST_PAUSE_NANOS, LAST_PAUSE_NANOS, failures);
    }

    private Action starting(Observation seen, Goal goal, long nowNanos) {
        if (!seen.isAlive()) {
            failures++;
            return exited(seen, nowNanos);
        }
        if (goal == Goal.END) {
            // An adopted replica may have requests in flight before its first check.
            return seen.isUsed()
                    ? enter(Stage.LEAVING, Action.NOTHING, nowNanos)
                    : enter(Stage.STOPPING, Action.TERMINATE, nowNanos);
        }
        return seen.answers() ? enter(Stage.SERVING, Action.NOTHING, nowNanos) : Action.NOTHING;
    }

    private Action serving(Observation seen, Goal goal, long nowNanos) {
        if (!seen.isAlive()) {
            failures = nowNanos - sinceNanos >= STEADY_NANOS ? 0 : failures + 1;
            return exited(seen, nowNanos);
        }
        return goal == Goal.END ? enter(Stage.LEAVING, Action.NOTHING, nowNanos) : Action.NOTHING;
    }

    private Action exited(Observation seen, long nowNanos) {
        return seen.liveness() == Liveness.ORPHANS
                ? enter(Stage.CLEANING, Action.TERMINATE, nowNanos)
                : enter(Stage.PAUSED, Action.NOTHING, nowNanos);
    }

    private Action leaving(Observation seen, Goal goal, long nowNanos) {
        if (!seen.isAlive()) {
            return seen.liveness() == Liveness.ORPHANS
                    ? enter(Stage.STOPPING, Action.TERMINATE, nowNanos)
                    : enter(Stage.GONE, Action.NOTHING, nowNanos);
        }
        if (goal != Goal.END) {
            return enter(Stage.SERVING, Action.NOTHING, nowNanos);
        }
        long nanos = nowNanos - sinceNanos;
        return (!seen.isUsed() && nanos >= graceNanos) || nanos >= LONGEST_LEAVE_NANOS
                ? enter(Stage.STOPPING, Action.TERMINATE, nowNanos)
                : Action.NOTHING;
    }

    private Action stopping(Observation seen, Stage next, long nowNanos) {
        if (seen.liveness() == Liveness.EXITED) {
            return enter(next, Action.NOTHING, nowNanos);
        }
        long nanos = nowNanos - sinceNanos;
        if (!isKilled && nanos >= stopTimeoutNanos) {
            isKilled = true;
            sinceNanos = nowNanos;
            return Action.KILL;
        }
        return isKilled && !seen.isAlive() && nanos >= UNKILLABLE_NANOS
                ? enter(next, Action.ABANDON, nowNanos)
                : Action.NOTHING;
    }
}
