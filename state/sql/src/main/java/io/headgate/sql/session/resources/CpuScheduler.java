package io.headgate.sql.session.resources;

import io.headgate.sql.spi.PriorityWork;
import io.headgate.sql.spi.SqlEnvironment;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Divides the statements' share of the processors. A statement computes only while it has a turn, and if the share is
 * less than one processor, it pauses in between. Thread-safe.
 *
 * <p>While the node is busy with {@link PriorityWork}, statements get a quarter of their share, because that work also
 * waits for the collection of their garbage. They pause more often then, and between pauses they yield to waiting
 * threads, which the kernel would keep waiting until the end of a time slice. On a machine that always has waiting
 * threads a statement would never end that way, so starved statements stop yielding for a while.
 */
public final class CpuScheduler {
    /** The statements' share of the processors. The rest is for the node's traffic. */
    static final double PROCESSOR_SHARE = 0.25;

    /** Computing time between pauses. Most statements end sooner, and never pause. */
    private static final long WORK_NANOS = 2_000_000;

    /** The same on a busy node: too short for a waiting request to notice. */
    private static final long BUSY_WORK_NANOS = 200_000;

    /** A statement that has not paused for this many periods has mostly waited for the store. */
    private static final int MAX_WORK_PERIODS = 5;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The fraction of their share that statements keep on a busy node. */
    private static final double BUSY_FACTOR = 0.25;

    /** The fraction of the processors above which priority work makes the node busy. */
    private static final double BUSY_THRESHOLD = 0.05;

    /** Statements that lose this fraction of their time by yielding are starved. */
    private static final double STARVED_THRESHOLD = 0.75;

    /** The number of polls for which starved statements do not yield. */
    private static final int STARVED_POLLS = 10;

    private final SqlEnvironment environment;
    private final PriorityWork priorityWork;
    private final int processors;

    /** One permit for each statement that may compute. */
    private final Semaphore turns;

    /** The fraction of a turn that is for computing. */
    private final double dutyCycle;

    // Written at each poll, and read by running statements.
    private volatile boolean isBusy;
    private volatile boolean shouldYield;

    /** Time lost by yielding since the last poll. Guarded by this, like the following fields. */
    private long yieldedNanos;

    private int pollsUntilYielding;
    private long polledNanos;
    private long priorityUsedNanos;

    public CpuScheduler(SqlEnvironment environment, int processors) {
        this.environment = environment;
        this.processors = processors;
        priorityWork = environment.priorityWork();
        double share = processors * PROCESSOR_SHARE;
        int count = Math.max(1, (int) share);
        turns = new Semaphore(count, /* fair= */ true);
        dutyCycle = Math.min(1, share / count);
        polledNanos = environment.nanoTime();
        priorityUsedNanos = priorityWork.usedNanos();
    }

    /** Takes a free turn, ahead of waiting statements. */
    boolean tryTakeTurn() {
        return turns.tryAcquire();
    }

    void takeTurn() {
        if (!tryTakeTurn()) {
            turns.acquireUninterruptibly();
        }
    }

    /** Returns false if no turn became free in time. */
    boolean awaitTurn(long millis) throws InterruptedException {
        return turns.tryAcquire(millis, TimeUnit.MILLISECONDS);
    }

    void releaseTurn() {
        turns.release();
    }

    boolean hasWaiters() {
        return turns.hasQueuedThreads();
    }

    /**
     * Pauses if the caller has computed for long enough. Time lost by yielding counts as computed, so a statement that
     * had to yield stays away for longer.
     *
     * @param sinceNanos when the caller began to compute
     * @return the value of {@code sinceNanos} for the next call
     */
    long pauseIfDue(long sinceNanos) {
        long nowNanos = environment.nanoTime();
        long periodNanos = isBusy ? BUSY_WORK_NANOS : WORK_NANOS;
        long workedNanos = Math.min(nowNanos - sinceNanos, MAX_WORK_PERIODS * periodNanos);
        if (workedNanos < periodNanos) {
            if (shouldYield) {
                priorityWork.yieldProcessor();
                recordYield(environment.nanoTime() - nowNanos);
            }
            return sinceNanos;
        }
        poll(nowNanos);
        double fraction = isBusy ? dutyCycle * BUSY_FACTOR : dutyCycle;
        if (fraction < 1) {
            environment.pause((long) (workedNanos / fraction) - workedNanos);
            priorityWork.lowerPriority();
        }
        return environment.nanoTime();
    }

    private synchronized void recordYield(long nanos) {
        yieldedNanos += nanos;
    }

    private synchronized void poll(long nowNanos) {
        long elapsedNanos = nowNanos - polledNanos;
        if (elapsedNanos >= POLL_NANOS) {
            long usedNanos = priorityWork.usedNanos();
            isBusy = usedNanos - priorityUsedNanos > BUSY_THRESHOLD * elapsedNanos * processors;
            boolean isStarved = yieldedNanos > STARVED_THRESHOLD * elapsedNanos;
            pollsUntilYielding = isStarved ? STARVED_POLLS : Math.max(0, pollsUntilYielding - 1);
            shouldYield = isBusy && pollsUntilYielding == 0;
            yieldedNanos = 0;
            polledNanos = nowNanos;
            priorityUsedNanos = usedNanos;
        }
    }
}
