package io.headgate.limit;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Collects response latencies in consecutive windows. Any thread adds samples, and the first to arrive after a window
 * ends receives its summary. Samples added at that moment may be lost or count in the next window, which does not
 * affect a median.
 *
 * <p>Only answers to requests that began in the window count. Those from before have queued behind requests that are
 * gone, and would make each change of a limit look as if it did nothing.
 *
 * <p>The memory is fixed, about 4 KB. Latencies are told apart by 3%, from a microsecond to two minutes.
 */
final class LatencyWindows {
    /** Of a request that was given up because its answer did not come in time. */
    static final long NEVER = Long.MAX_VALUE;

    /** The median of fewer answers is more chance than latency. */
    static final int LEAST_ANSWERS = 50;

    private static final long LEAST_NANOS = 100_000_000L;
    /** Most answers of a window that is three medians long have begun in it. */
    private static final int LEAST_MEDIANS = 3;
    /** After so long a window ends with the answers that it has: what came before says nothing of what is. */
    private static final long MOST_NANOS = 10_000_000_000L;
    /** Nobody knows when those are over that will not be answered either. */
    private static final long AFTER_NEVER_NANOS = 1_000_000_000L;

    /** Steps in which a latency doubles, as a power of two. */
    private static final int STEP_BITS = 5;

    private static final int STEPS = 1 << STEP_BITS;
    /** 2 to the power of this is about a microsecond. */
    private static final int FIRST_POWER = 10;

    private static final int LAST_POWER = 36;
    private static final int CELLS = (LAST_POWER - FIRST_POWER + 1) * STEPS + 1;

    /**
     * A window.
     *
     * @param answers how many it has seen, {@code 0..}
     * @param medianNanos of these; {@link #NEVER} if half of them did not come; 0 without any
     * @param mostLive how many requests were under way at a time, at most
     * @param meanLive how many there were on average when an answer came: those that made it take so long
     */
    record Window(int answers, long medianNanos, int mostLive, double meanLive) {}

    /** By latency; those that never came are in the last cell. */
    private final AtomicIntegerArray counts = new AtomicIntegerArray(CELLS);

    private final AtomicBoolean isLooking = new AtomicBoolean();
    /** When the window began, and when it may be over. Written by who looks, read by all. */
    private volatile long sinceNanos;

    private volatile long lookNanos;
    /** Threads may overwrite one another: what is lost is a request more or less. */
    private volatile int mostLive;

    private final LongAdder sumOfLive = new LongAdder();

    LatencyWindows(long nowNanos) {
        sinceNanos = nowNanos;
        lookNanos = nowNanos + LEAST_NANOS;
    }

    /**
     * Adds an answer that came now.
     *
     * @param live how many requests were under way with this one
     * @return the window, if it is over with this answer; null otherwise
     */
    @Nullable
    Window add(long latencyNanos, int live, long nowNanos) {
        if (latencyNanos == NEVER || nowNanos - latencyNanos - sinceNanos >= 0) {
            counts.incrementAndGet(cell(latencyNanos));
            sumOfLive.add(live);
            if (live > mostLive) {
                mostLive = live;
            }
        }
        if (nowNanos - lookNanos < 0 || !isLooking.compareAndSet(false, true)) {
            return null;
        }
        try {
            return nowNanos - lookNanos < 0 ? null : look(nowNanos);
        } finally {
            isLooking.set(false);
        }
    }

    private @Nullable Window look(long nowNanos) {
        int answers = 0;
        for (int i = 0; i < CELLS; i++) {
            answers += counts.get(i);
        }
        if (answers < LEAST_ANSWERS && nowNanos - sinceNanos < MOST_NANOS) {
            lookNanos = nowNanos + LEAST_NANOS;
            return null;
        }
        double meanLive = (double) sumOfLive.sumThenReset() / Math.max(1, answers);
        Window window = new Window(answers, takeMedian(answers), mostLive, meanLive);
        mostLive = 0;
        sinceNanos = nowNanos;
        lookNanos = nowNanos
                + (window.medianNanos == NEVER
                        ? AFTER_NEVER_NANOS
                        : Math.clamp(LEAST_MEDIANS * window.medianNanos, LEAST_NANOS, MOST_NANOS));
        return window;
    }

    /** Empties all cells on the way. */
    private long takeMedian(int answers) {
        long median = 0;
        int left = (answers + 1) / 2;
        for (int i = 0; i < CELLS; i++) {
            int count = counts.getAndSet(i, 0);
            if (left > 0 && left <= count) {
                median = nanos(i);
            }
            left -= count;
        }
        return median;
    }

    private static int cell(long nanos) {
        int power = 63 - Long.numberOfLeadingZeros(Math.max(nanos, 1));
        if (power < FIRST_POWER) {
            return 0;
        }
        return power > LAST_POWER
                ? CELLS - 1
                : (power - FIRST_POWER) * STEPS + ((int) (nanos >>> (power - STEP_BITS)) & (STEPS - 1));
    }

    /** The middle of a cell. */
    private static long nanos(int cell) {
        if (cell == CELLS - 1) {
            return NEVER;
        }
        long step = 1L << (FIRST_POWER + cell / STEPS - STEP_BITS);
        return (STEPS + cell % STEPS) * step + step / 2;
    }
}
