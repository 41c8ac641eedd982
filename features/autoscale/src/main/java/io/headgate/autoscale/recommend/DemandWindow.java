package io.headgate.autoscale.recommend;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A window of a {@link DemandHistory} that ends at its current minute. Results are computed on first use and cached
 * until the history changes, so the settings of a backtest pay for them once. Confined to its owner.
 */
final class DemandWindow {
    /** The peak of a window without data. Every known peak is greater. */
    static final double NO_DATA = Double.NEGATIVE_INFINITY;

    private final List<ResourceDemand> resources;
    private final int minutes;

    private long minute;

    /** If false, the two peaks are not computed yet. */
    private boolean hasPeaks;

    private double loadPeak;
    private double memoryPeak;
    private long revision;

    /** NaN until it is computed. */
    private double coverage = Double.NaN;

    DemandWindow(List<ResourceDemand> resources, int minutes) {
        this.resources = resources;
        this.minutes = minutes;
    }

    int minutes() {
        return minutes;
    }

    /** Drops the cached results, and lets the window end at this minute. */
    void reset(long currentMinute) {
        minute = currentMinute;
        hasPeaks = false;
        coverage = Double.NaN;
    }

    long firstMinute() {
        return minute - minutes;
    }

    /** Returns the peak of a resource's smoothed demand, in units of size; null if there is no data. Not cached. */
    @Nullable
    DemandPeak peak(ScalingResource resource) {
        for (ResourceDemand demand : resources) {
            if (demand.resource() == resource) {
                return demand.since(firstMinute(), minute);
            }
        }
        return null;
    }

    /** Returns the greater {@link #peak} of CPU and requests, or {@link #NO_DATA}. */
    double loadPeak() {
        if (!hasPeaks) {
            findPeaks();
        }
        return loadPeak;
    }

    /** Returns the {@link #peak} of memory, or {@link #NO_DATA}. */
    double memoryPeak() {
        if (!hasPeaks) {
            findPeaks();
        }
        return memoryPeak;
    }

    /** Returns a number that increases when one of the two peaks changes. */
    long revision() {
        if (!hasPeaks) {
            findPeaks();
        }
        return revision;
    }

    private void findPeaks() {
        double load = NO_DATA;
        double memory = NO_DATA;
        for (ResourceDemand demand : resources) {
            DemandPeak peak = demand.since(firstMinute(), minute);
            if (peak != null && demand.resource() == ScalingResource.MEMORY) {
                memory = peak.units();
            } else if (peak != null) {
                load = Math.max(load, peak.units());
            }
        }
        revision += load == loadPeak && memory == memoryPeak ? 0 : 1;
        loadPeak = load;
        memoryPeak = memory;
        hasPeaks = true;
    }

    /** Returns the fraction of the minutes that have data, for the resource with the fewest; 0 if none has any. */
    double coverage() {
        if (Double.isNaN(coverage)) {
            double least = Double.POSITIVE_INFINITY;
            for (ResourceDemand demand : resources) {
                if (demand.isKnown()) {
                    least = Math.min(least, demand.known(firstMinute(), minute));
                }
            }
            coverage = Double.isInfinite(least) ? 0 : least;
        }
        return coverage;
    }
}
