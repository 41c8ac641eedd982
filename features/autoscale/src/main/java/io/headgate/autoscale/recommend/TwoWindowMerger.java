package io.headgate.autoscale.recommend;

import java.util.List;

/**
 * Merges the recommendations of the small and the large window into one, following "Smarter Auto-Scaling for
 * ClickHouse: The Two-Window Approach". {@link WindowMergeRule} has the table. Three of its nine rows depend on whether
 * the small window's recommendation is rising, which the article decides by comparing it with the one before.
 *
 * <p>What "before" means decides everything. Compared with the evaluation five minutes ago a recommendation hardly ever
 * rises, since a peak stays in its window for hours. So the step up to yesterday's peak is undone at the next look, and
 * done again at the next rise. Here "rises" means: it is greater than the least that it has been within twice the
 * length of the small window. After that time nothing that it says stems from before: a peak is in the window for its
 * length, and what was asked for before the peak is remembered for as long again. With a memory of once the length
 * there are more oscillations than with a single window; {@code headgate scale backtest} counts them.
 *
 * <p>Confined to its owner.
 */
final class TwoWindowMerger {
    /** In minutes. */
    private final int memory;

    private final MonotonicQueue lows = MonotonicQueue.least();

    /** @param window the length of the small one, in minutes */
    TwoWindowMerger(int window) {
        memory = 2 * window;
    }

    /**
     * Remembers what the small window asks for, and says whether that rises.
     *
     * @param need the size by usage alone, whatever the target has: between the watermarks it moves as well
     */
    boolean isRising(double need, long minute) {
        lows.forgetBefore(minute - memory);
        int least = lows.since(minute - memory);
        boolean isRising = least >= 0 && need > lows.value(least);
        lows.add(minute, need);
        return isRising;
    }

    /** Returns the first minute in which the last need may stop rising, if it stays the same. */
    long risesUntilMinute() {
        return lows.minute(lows.since(Long.MIN_VALUE)) + memory + 1;
    }

    /** Remembers a need again, when it is known to rise or not to rise as before. */
    void repeat(double need, long minute) {
        lows.add(minute, need);
    }

    /** The size that the row picks. */
    static double pick(WindowMergeRule row, boolean isRising, double large, double small, double size) {
        return switch (row.pick()) {
            case LARGE -> large;
            case SMALL -> small;
            case LARGE_IF_RISING -> isRising ? large : small;
            case NEITHER -> size;
        };
    }

    List<DemandPeak> lows() {
        return lows.list();
    }

    void restore(List<DemandPeak> stored) {
        lows.restore(stored);
    }
}
