package io.headgate.autoscale.forecast;

import static io.headgate.autoscale.forecast.LoadHistory.DAY;
import static io.headgate.autoscale.forecast.LoadHistory.HOUR;
import static io.headgate.autoscale.forecast.LoadHistory.SLOT_MINUTES;
import static io.headgate.autoscale.forecast.LoadHistory.WEEK;

import java.util.Arrays;

/**
 * The loads that the history suggests for one slot. The first six are those of the {@link LoadEstimator}s.
 *
 * @param comingPeak the peak of the next six hours on a median day
 * @param lastPeak the peak of the last two hours
 * @param sixHourTrend the peak of the next six hours, if the load changes by the same factor as on a median day
 * @param threeHourTrend the same for three hours
 * @param knownMinutes of the last week
 */
record LoadOutlook(
        double recentPeak,
        double dayMean,
        double dailyPattern,
        double dayPeak,
        double weekPeak,
        double scaledPattern,
        double comingPeak,
        double lastPeak,
        double sixHourTrend,
        double threeHourTrend,
        int knownMinutes) {
    private static final int DAYS = WEEK / DAY;
    private static final int HALF_HOUR = HOUR / 2;

    /** Keeps yesterday's peak in view if today's comes later. */
    private static final int LATE_PEAK = 2 * HOUR;

    /** An outlook is used until this long after its slot, because late samples are awaited before the next one. */
    private static final int LAG_MINUTES = 10;

    /** Computes the outlook for {@code slot} from the slots before it. */
    static LoadOutlook of(LoadHistory history, long slot, int startUpMinutes) {
        // Half an hour on both sides allows for jobs that start early or late.
        long servingSlot = slot + Math.ceilDiv(startUpMinutes, SLOT_MINUTES);
        double[] sameTime = sortedDailyPeaks(history, slot - HALF_HOUR, servingSlot + HALF_HOUR);
        double[] coming = sortedDailyPeaks(history, slot, servingSlot + 6 * HOUR);
        // The second highest day, so that a single incident is not expected again.
        double usualPeak = sameTime[Math.max(sameTime.length / 2, sameTime.length - 2)];
        long uncoveredSlot = slot + 1 + Math.ceilDiv(LAG_MINUTES + startUpMinutes, SLOT_MINUTES);
        double weekPeak = history.peak(slot - WEEK - LATE_PEAK, slot);
        return new LoadOutlook(
                history.peak(slot - HALF_HOUR, slot),
                history.mean(slot - DAY, slot),
                Math.max(usualPeak, history.mean(slot - HOUR, slot)),
                history.peak(slot - DAY - LATE_PEAK, slot),
                weekPeak,
                // The limit keeps a small rise after idle hours from being multiplied without bound.
                Math.min(scaledPattern(history, slot, uncoveredSlot), weekPeak),
                coming[coming.length / 2],
                history.peak(slot - 2 * HOUR, slot),
                trend(history, slot - 2 * HOUR, slot, servingSlot - 1 + 6 * HOUR),
                trend(history, slot - HOUR, slot, servingSlot - 1 + 3 * HOUR),
                history.knownMinutes(slot - WEEK, slot));
    }

    /** Returns the peaks of the same hours on each earlier day that has data, or a single 0. */
    private static double[] sortedDailyPeaks(LoadHistory history, long from, long to) {
        double[] peaks = new double[DAYS];
        int count = 0;
        for (int back = DAY; back <= WEEK; back += DAY) {
            if (history.knownMinutes(from - back, to - back) > 0) {
                insert(peaks, count++, history.peak(from - back, to - back));
            }
        }
        return Arrays.copyOf(peaks, Math.max(1, count));
    }

    /** Returns the mean peak until {@code to} on earlier days, times the ratio of the last hour's mean to theirs. */
    private static double scaledPattern(LoadHistory history, long slot, long to) {
        double peaks = 0;
        double means = 0;
        for (int back = DAY; back <= WEEK; back += DAY) {
            long then = slot - back;
            if (history.knownMinutes(then - HOUR, then) > 0 && history.knownMinutes(then, to - back) > 0) {
                peaks += history.peak(then, to - back);
                means += history.mean(then - HOUR, then);
            }
        }
        return means > 0 ? peaks / means * history.mean(slot - HOUR, slot) : history.peak(slot - HALF_HOUR, slot);
    }

    /**
     * Returns the mean before {@code slot}, times the median ratio of the peak after it to that mean on earlier days; 0
     * without such a day. Unlike their peaks, the ratio still holds on a quiet weekend or after growth.
     */
    private static double trend(LoadHistory history, long from, long slot, long to) {
        double[] ratios = new double[DAYS];
        int count = 0;
        for (int back = DAY; back <= WEEK; back += DAY) {
            double before = history.mean(from - back, slot - back);
            if (before > 0 && history.knownMinutes(slot - back, to - back) > 0) {
                insert(ratios, count++, history.peak(slot - back, to - back) / before);
            }
        }
        return count == 0 ? 0 : ratios[(count - 1) / 2] * history.mean(from, slot);
    }

    /** Adds a value to the first {@code count} of an array, which are sorted. */
    private static void insert(double[] sorted, int count, double value) {
        int at = count;
        for (; at > 0 && sorted[at - 1] > value; at--) {
            sorted[at] = sorted[at - 1];
        }
        sorted[at] = value;
    }

    /** @param load the peak since the start of the slot */
    double estimate(LoadEstimator estimator, double load) {
        return switch (estimator) {
            case RECENT_PEAK -> Math.max(recentPeak, load);
            case DAY_MEAN -> dayMean;
            case DAILY_PATTERN -> dailyPattern;
            case DAY_PEAK -> Math.max(dayPeak, load);
            case WEEK_PEAK -> Math.max(weekPeak, load);
            case SCALED_PATTERN -> scaledPattern;
        };
    }
}
