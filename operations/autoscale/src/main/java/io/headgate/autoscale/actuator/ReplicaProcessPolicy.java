package io.headgate.autoscale.actuator;

/**
 * Decides when the process of a local replica is started, restarted and stopped. Sans-I/O; confined to one thread.
 *
 * <pre>
 *            start              answers             to end, not served and idle        ended
 *   PAUSED ───────▶ STARTING ───────────▶ SERVING ─────────────────────────────▶ STOPPING ───▶ GONE
 *      ▲                │                    │  ▲ wanted again                        │ not in time: killed
 *      └────────────────┴────────────────────┘  └── LEAVING ◀── to end
 *                 ended by itself
 * </pre>
 */
final class ReplicaProcessPolicy {
    private static final long MILLI = 1_000_000;
    private static final long FIRST_PAUSE_NANOS = 100 * MILLI;
    private static final long LAST_PAUSE_NANOS = 30_000 * MILLI;

    /** After so long a start counts as a good one. */
    private static final long STEADY_NANOS = 60_000 * MILLI;

    /** Requests that go on for longer are cut: nobody waits for ever for one of them. */
    private static final long LONGEST_LEAVE_NANOS = 60_000 * MILLI;

    private final long graceNanos;
    private final long stopTimeoutNanos;
    private Stage stage;

    /** When the stage began. */
    private long sinceNanos;

    /** Ends in a row that came too soon. */
    private int failures;

    private boolean isKilled;

    /** How far a process has come. */
    enum Stage {
        PAUSED,
        STARTING,
        SERVING,
        LEAVING,
        STOPPING,
        GONE
    }

    /** What is wanted of a replica. */
    enum Goal {
        SERVE,
        /** Only those clients come that it has. */
        DRAIN,
        END
    }

    /** What is to be done. */
    enum Action {
        NOTHING,
        START,
        TERMINATE,
        KILL
    }

    /**
     * What is seen of a process.
     *
     * @param answers whether it takes clients; only looked at while it starts
     * @param isUsed whether clients are sent there, or requests are in progress
     */
    record Observation(boolean isAlive, boolean answers, boolean isUsed) {}

    /**
     * Of a process that is to be started, or has been.
     *
     * @param graceNanos how long after it is no longer wanted others may still send clients there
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

    /** Whether clients may be sent there. */
    boolean isServing() {
        return stage == Stage.SERVING;
    }

    int failures() {
        return failures;
    }

    Action step(Observation seen, Goal wish, long nowNanos) {
        return switch (stage) {
            case PAUSED -> paused(wish, nowNanos);
            case STARTING -> starting(seen, wish, nowNanos);
            case SERVING -> serving(seen, wish, nowNanos);
            case LEAVING -> leaving(seen, wish, nowNanos);
            case STOPPING -> stopping(seen, nowNanos);
            case GONE -> Action.NOTHING;
        };
    }

    private Action enter(Stage next, Action action, long nowNanos) {
        stage = next;
        sinceNanos = nowNanos;
        return action;
    }

    private Action paused(Goal wish, long nowNanos) {
        if (wish == Goal.END) {
            return enter(Stage.GONE, Action.NOTHING, nowNanos);
        }
        return nowNanos - sinceNanos >= pauseNanos() ? enter(Stage.STARTING, Action.START, nowNanos) : Action.NOTHING;
    }

    private long pauseNanos() {
        return failures == 0 ? 0 : Math.min(LAST_PAUSE_NANOS, FIRST_PAUSE_NANOS << Math.min(failures - 1, 20));
    }

    private Action starting(Observation seen, Goal wish, long nowNanos) {
        if (!seen.isAlive()) {
            failures++;
            return enter(Stage.PAUSED, Action.NOTHING, nowNanos);
        }
        if (wish == Goal.END) {
            return enter(Stage.STOPPING, Action.TERMINATE, nowNanos);
        }
        return seen.answers() ? enter(Stage.SERVING, Action.NOTHING, nowNanos) : Action.NOTHING;
    }

    private Action serving(Observation seen, Goal wish, long nowNanos) {
        if (!seen.isAlive()) {
            failures = nowNanos - sinceNanos >= STEADY_NANOS ? 0 : failures + 1;
            return enter(Stage.PAUSED, Action.NOTHING, nowNanos);
        }
        return wish == Goal.END ? enter(Stage.LEAVING, Action.NOTHING, nowNanos) : Action.NOTHING;
    }

    private Action leaving(Observation seen, Goal wish, long nowNanos) {
        if (!seen.isAlive()) {
            return enter(Stage.GONE, Action.NOTHING, nowNanos);
        }
        if (wish != Goal.END) {
            return enter(Stage.SERVING, Action.NOTHING, nowNanos);
        }
        long nanos = nowNanos - sinceNanos;
        return (!seen.isUsed() && nanos >= graceNanos) || nanos >= LONGEST_LEAVE_NANOS
                ? enter(Stage.STOPPING, Action.TERMINATE, nowNanos)
                : Action.NOTHING;
    }

    private Action stopping(Observation seen, long nowNanos) {
        if (!seen.isAlive()) {
            return enter(Stage.GONE, Action.NOTHING, nowNanos);
        }
        if (!isKilled && nowNanos - sinceNanos >= stopTimeoutNanos) {
            isKilled = true;
            return Action.KILL;
        }
        return Action.NOTHING;
    }
}
