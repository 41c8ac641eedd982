package io.headgate.autoscale.backtest;

import io.headgate.autoscale.recommend.Minutes;
import io.headgate.autoscale.recommend.MonotonicQueue;
import io.headgate.autoscale.recommend.Recommender;
import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.recommend.SampleCoverage;

/**
 * Computes the peak demand of the small and the large window at each evaluation of a backtest. The results equal those
 * of {@code ResourceDemand}, which also has to handle several replicas and late samples. Confined to its owner.
 */
final class WindowPeaks {
    private final int everyMinutes;
    private final int small;
    private final int large;
    private final RunningMedian median;
    private final MonotonicQueue peaks = MonotonicQueue.greatest();
    private final SampleCoverage presence;
    private View smallView = new View(0);
    private View largeView = new View(0);

    /** One window at each look at a chunk. Nobody else writes to its arrays. */
    static final class View {
        private final double[] peaks;
        private final boolean[] isKnown;

        private View(int looks) {
            peaks = new double[looks];
            isKnown = new boolean[looks];
        }

        /** The greatest within the window, smoothed; NaN if nothing is known. */
        double[] peaks() {
            return peaks;
        }

        /** Whether enough of the window is known to make something smaller. */
        boolean[] isKnown() {
            return isKnown;
        }
    }

    WindowPeaks(RecommenderSettings settings) {
        everyMinutes = Minutes.in(settings.pace().evaluation());
        small = Minutes.in(settings.windows().small());
        large = Minutes.in(settings.windows().large());
        median = new RunningMedian(Minutes.in(settings.windows().median()));
        presence = new SampleCoverage(large);
    }

    int everyMinutes() {
        return everyMinutes;
    }

    /** Hears the next minutes. */
    void read(DemandChunk chunk) {
        int looks = chunk.looks(everyMinutes);
        smallView = new View(looks);
        largeView = new View(looks);
        long nextLook = chunk.firstLook(everyMinutes);
        int look = 0;
        double[] demand = chunk.demand();
        for (int i = 0; i < demand.length; i++) {
            long minute = chunk.first() + i;
            double smoothed = median.add(demand[i]);
            if (smoothed >= 0) {
                peaks.add(minute, smoothed);
                presence.add(minute);
            }
            if (minute == nextLook) {
                look(smallView, small, look, minute);
                look(largeView, large, look, minute);
                look++;
                nextLook += everyMinutes;
            }
        }
        peaks.forgetBefore(chunk.end() - 1 - large);
    }

    private void look(View view, int window, int look, long minute) {
        int peak = peaks.since(minute - window);
        view.peaks[look] = peak < 0 ? Double.NaN : peaks.value(peak);
        int known = presence.count(minute - window, minute - 1);
        view.isKnown[look] = (double) known / window >= Recommender.ENOUGH_KNOWN;
    }

    View small() {
        return smallView;
    }

    View large() {
        return largeView;
    }
}
