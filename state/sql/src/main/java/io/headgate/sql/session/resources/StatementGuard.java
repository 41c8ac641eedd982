package io.headgate.sql.session.resources;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.spi.SqlEnvironment;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces cancellation, the timeout and the {@link CpuScheduler} on a session's statements. Confined to the session's
 * thread, except for {@link #cancel}.
 *
 * <p>A statement lasts from {@link #start} to {@link #stop}. It computes between {@link #takeTurn} and {@link
 * #releaseTurn}, and waits for the client or the store without a turn.
 */
public final class StatementGuard {
    /** How long a statement computes while others wait for a turn. */
    private static final long SLICE_NANOS = 20_000_000;

    /** How often a waiting statement checks for cancellation. */
    private static final long WAIT_MILLIS = 20;

    /** The intended time between readings of the clock, well below the scheduler's shortest period. */
    private static final long CHECK_NANOS = 50_000;

    /** Bounds the delay of a timeout when cheap iterations are followed by expensive ones. */
    private static final int MAX_STRIDE = 512;

    private static final int INITIAL_STRIDE = 16;

    private final CpuScheduler scheduler;
    private final SqlEnvironment environment;
    private final HeapMonitor heap = new HeapMonitor();

    /** Set by any thread. */
    private volatile boolean isCancelled;

    private boolean isRunning;
    private boolean hasTurn;

    /** Calls of {@link #check} between readings of the clock. It adapts to the cost of the caller's iterations. */
    private int stride = INITIAL_STRIDE;

    private int countdown;
    private long checkedNanos;
    private long deadlineNanos;
    private long sliceStartNanos;
    private long workStartNanos;

    /** Computing time since the last pause, while there is no turn. */
    private long workedNanos;

    public StatementGuard(CpuScheduler scheduler, SqlEnvironment environment) {
        this.scheduler = scheduler;
        this.environment = environment;
    }

    public void start(long timeoutMillis) {
        isRunning = true;
        stride = INITIAL_STRIDE;
        countdown = stride;
        workedNanos = 0;
        heap.reset();
        checkedNanos = environment.nanoTime();
        deadlineNanos = checkedNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    /** Continues a stopped statement, with its original deadline. */
    public void resume() {
        isRunning = true;
    }

    public void stop() {
        isRunning = false;
        releaseTurn();
    }

    public void cancel() {
        isCancelled = true;
    }

    /** Discards a cancellation that arrived while the session was idle. */
    public void clearCancellation() {
        if (isCancelled) {
            isCancelled = false;
        }
    }

    /** Throws if the statement must end, and pauses it if it has had its share. */
    public void check() {
        if (--countdown < 0 || isCancelled) {
            checkNow();
        }
    }

    private void checkNow() {
        countdown = stride;
        if (!isRunning) {
            return;
        }
        long nowNanos = environment.nanoTime();
        checkDeadline(nowNanos);
        long elapsedNanos = Math.max(1, nowNanos - checkedNanos);
        stride = Math.clamp(stride * CHECK_NANOS / elapsedNanos, 1, Math.min(2 * stride, MAX_STRIDE));
        countdown = stride;
        if (hasTurn) {
            share(nowNanos);
        }
        checkedNanos = environment.nanoTime();
    }

    private void share(long nowNanos) {
        if (nowNanos - sliceStartNanos > SLICE_NANOS) {
            heap.check();
            sliceStartNanos = nowNanos;
            if (scheduler.hasWaiters()) {
                releaseTurn();
                awaitTurn();
            }
        }
        workStartNanos = scheduler.pauseIfDue(workStartNanos);
    }

    /** Takes a free turn ahead of waiting statements: most end sooner than a thread could be woken. */
    public void takeTurn() {
        if (hasTurn) {
            return;
        }
        if (scheduler.tryTakeTurn()) {
            turnTaken();
        } else {
            awaitTurn();
        }
    }

    public void releaseTurn() {
        if (hasTurn) {
            hasTurn = false;
            workedNanos = environment.nanoTime() - workStartNanos;
            scheduler.releaseTurn();
        }
    }

    /**
     * Runs something that waits for the store or other nodes, and lets other statements compute meanwhile. It may be a
     * commit, so the wait for the next turn cannot be cancelled.
     */
    public <T extends @Nullable Object> T withoutTurn(Supplier<T> waiting) {
        boolean hadTurn = hasTurn;
        releaseTurn();
        T result = waiting.get();
        if (hadTurn) {
            scheduler.takeTurn();
            turnTaken();
        }
        return result;
    }

    /** Sleeps without a turn, unless the statement must end first. */
    public void sleep(long nanos) {
        boolean hadTurn = hasTurn;
        releaseTurn();
        long startNanos = environment.nanoTime();
        for (long left = nanos; left > 0; left = nanos - (environment.nanoTime() - startNanos)) {
            environment.pause(Math.min(left, TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS)));
            checkDeadline(environment.nanoTime());
        }
        if (hadTurn) {
            takeTurn();
        }
    }

    private void awaitTurn() {
        try {
            while (!scheduler.awaitTurn(WAIT_MILLIS)) {
                checkDeadline(environment.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw cancelled();
        }
        turnTaken();
    }

    private void turnTaken() {
        hasTurn = true;
        sliceStartNanos = environment.nanoTime();
        workStartNanos = sliceStartNanos - workedNanos;
    }

    /** Like {@link #check}, for a caller that waits: it reads the clock every time. */
    public void checkDeadline() {
        if (isRunning) {
            checkDeadline(environment.nanoTime());
        }
    }

    private void checkDeadline(long nowNanos) {
        if (isCancelled || Thread.currentThread().isInterrupted()) {
            isCancelled = false;
            throw cancelled();
        }
        if (nowNanos - deadlineNanos > 0) {
            throw new SqlException(SqlState.QUERY_CANCELED, "canceling statement due to statement timeout");
        }
    }

    private static SqlException cancelled() {
        return new SqlException(SqlState.QUERY_CANCELED, "canceling statement due to user request");
    }
}
