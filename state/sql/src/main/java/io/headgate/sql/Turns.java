package io.headgate.sql;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Shares out the part of the processors that statements may have. What is less than one processor is one for a part of
 * the time: whoever computes rests in between. Thread-safe.
 *
 * <p>While the program is busy with what has {@link Precedence}, statements have a quarter of their part, since whoever
 * waits for that work waits for the garbage of statements, too. They rest more often then, and between two rests they
 * give way to whoever waits for their processor, which the system would let them keep until their slice is over. On a
 * machine that always has somebody waiting a statement would never end that way, so there it stops giving way for a
 * while.
 */
final class Turns {
    /** How long a statement computes between rests. Most are over by then, and never rest. */
    private static final long WORK_NANOS = 2_000_000;

    /** The same in a busy program: less than somebody notices who waits. */
    private static final long BUSY_WORK_NANOS = 200_000;

    /** Who has not rested for so many times as long has waited for the store most of the time. */
    private static final int MOST_WORK = 5;

    /** How often the other work is looked at. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** What is left of their part in a busy program. */
    private static final double BESIDE_OTHERS = 0.25;

    /** Other work that takes less than this part of the processors leaves room enough. */
    private static final double IDLE = 0.05;

    /** Statements that have lost this part of their time by giving way get nowhere. */
    private static final double STARVED = 0.75;

    /** For so many looks they keep their processors then. */
    private static final int INSISTING_LOOKS = 10;

    private final SqlEnvironment environment;
    private final Precedence others;
    private final int processors;

    /** One for each statement that may compute. Fair. */
    private final Semaphore permits;

    /** Of the time of whoever has a turn; the rest is for resting. */
    private final double share;

    // Written at each look, read by whoever computes.
    private volatile boolean isBusy;
    private volatile boolean givesWay;

    /** What others have had since the last look because statements gave way. Guarded by this, like all that follow. */
    private long givenNanos;

    /** Looks until statements give way again. */
    private int insisting;

    private long lookedNanos;
    private long usedNanos;

    /** Those of this program. */
    static Turns in(SqlEnvironment environment) {
        return new Turns(environment, Runtime.getRuntime().availableProcessors());
    }

    Turns(SqlEnvironment environment, int processors) {
        this.environment = environment;
        this.processors = processors;
        others = environment.precedence();
        double part = processors * SqlLimits.PART_OF_PROCESSORS;
        int whole = Math.max(1, (int) part);
        permits = new Semaphore(whole, /* fair= */ true);
        share = Math.min(1, part / whole);
        lookedNanos = environment.nanoTime();
        usedNanos = others.usedNanos();
    }

    /** Goes before those who wait. Returns false if nobody has a turn to give. */
    boolean take() {
        return permits.tryAcquire();
    }

    /** Returns false if it was nobody's turn to end in time. */
    boolean await(long millis) throws InterruptedException {
        return permits.tryAcquire(millis, TimeUnit.MILLISECONDS);
    }

    void pass() {
        permits.release();
    }

    boolean isWanted() {
        return permits.hasQueuedThreads();
    }

    /** Since when somebody computes who begins now, for {@link #rest}. */
    long begin() {
        return environment.nanoTime();
    }

    /**
     * Rests if it is time to. What others have had of the processor meanwhile counts as computed: who had to give way
     * stays away for longer.
     *
     * @param sinceNanos since when whoever asks has computed
     * @return since when it has now
     */
    long rest(long sinceNanos) {
        long nowNanos = environment.nanoTime();
        long workNanos = isBusy ? BUSY_WORK_NANOS : WORK_NANOS;
        long worked = Math.min(nowNanos - sinceNanos, MOST_WORK * workNanos);
        if (worked < workNanos) {
            if (givesWay) {
                others.giveWay();
                given(environment.nanoTime() - nowNanos);
            }
            return sinceNanos;
        }
        look(nowNanos);
        double its = isBusy ? share * BESIDE_OTHERS : share;
        if (its < 1) {
            environment.pause((long) (worked / its) - worked);
            others.comeLast();
        }
        return begin();
    }

    private synchronized void given(long nanos) {
        givenNanos += nanos;
    }

    private synchronized void look(long nowNanos) {
        long passed = nowNanos - lookedNanos;
        if (passed >= LOOK_NANOS) {
            long used = others.usedNanos();
            isBusy = used - usedNanos > IDLE * passed * processors;
            insisting = givenNanos > STARVED * passed ? INSISTING_LOOKS : Math.max(0, insisting - 1);
            givesWay = isBusy && insisting == 0;
            givenNanos = 0;
            lookedNanos = nowNanos;
            usedNanos = used;
        }
    }
}
