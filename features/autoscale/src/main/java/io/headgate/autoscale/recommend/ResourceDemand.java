package io.headgate.autoscale.recommend;

import io.headgate.autoscale.recommend.RecommenderInput.Usage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates the usage samples of a target's replicas for one resource into one demand value per minute, and tracks its
 * peaks.
 *
 * <p>A minute stays open until no sample of it can come any more, so that samples in any order make the same peaks. Of
 * open minutes there is what is known so far. Smoothing is a median, not a mean: a burst shorter than half of it is not
 * seen at all, and a longer one in its full height. Where replicas have a size, each is smoothed by itself and the
 * greatest counts; where there are more or fewer of them, their sum is smoothed, because one that takes over from
 * another must not count twice.
 *
 * <p>Confined to its owner. Memory: a number for each replica and minute of the median and the lateness, and
 * {@link MonotonicQueue}.
 */
final class ResourceDemand {
    private final ScalingResource resource;
    private final double unit;
    private final boolean isShared;
    private final int median;
    private final int window;
    private final Map<String, double[]> replicas = new TreeMap<>();

    /** The values of {@link #replicas} in its order, which are faster to iterate; null after it has changed. */
    private double @Nullable [][] rings;

    /** The bits of the amounts of one median, which are ordered as the amounts are. */
    private final long[] sorted;

    private final MonotonicQueue peaks = MonotonicQueue.greatest();
    private final SampleCoverage presence;

    /** The minutes that a replica's ring must hold: those of the median, and the open ones. */
    private final int ringLength;

    /** The length of the rings' arrays minus 1. The length is a power of two, which spares a division per sample. */
    private final int ringMask;

    /** A ring of the smoothed demand of the open minutes, valid up to {@link #smoothedUntil}. */
    private final double[] smoothedCache;

    private long smoothedUntil = Long.MIN_VALUE;

    /** The last minute whose peak is settled; grows. */
    private long closed = Long.MIN_VALUE;

    ResourceDemand(ScalingResource resource, ScalingTarget target, RecommenderSettings.Windows windows) {
        this.resource = resource;
        unit = target.unit().getOrDefault(resource, 1.0);
        isShared = target.shape() == ScalingTarget.Shape.REPLICAS;
        median = Minutes.in(windows.median());
        window = Minutes.in(windows.large());
        presence = new SampleCoverage(window);
        sorted = new long[median];
        ringLength = median + Minutes.in(windows.lateness()) + 2;
        ringMask = 2 * Integer.highestOneBit(ringLength - 1) - 1;
        smoothedCache = emptyRing();
    }

    ScalingResource resource() {
        return resource;
    }

    long firstOpen() {
        return closed + 1;
    }

    /** Returns the last minute for which samples are accepted. */
    long lastOpen() {
        return closed + ringLength - median;
    }

    /** Adds a sample, unless it is too late or in the future. */
    void add(Usage usage) {
        long minute = Minutes.at(usage.atMillis());
        if (minute <= closed || minute > lastOpen()) {
            return;
        }
        double[] ring = ring(usage.replica());
        int index = index(minute);
        ring[index] = ring[index] >= usage.amount() ? ring[index] : usage.amount();
        smoothedUntil = Math.min(smoothedUntil, minute - 1);
    }

    private double[] ring(String replica) {
        double[] ring = replicas.get(replica);
        if (ring == null) {
            ring = emptyRing();
            replicas.put(replica, ring);
            rings = null;
        }
        return ring;
    }

    private double[][] rings() {
        if (rings == null) {
            rings = replicas.values().toArray(new double[0][]);
        }
        return rings;
    }

    private double[] emptyRing() {
        double[] ring = new double[ringMask + 1];
        Arrays.fill(ring, Double.NaN);
        return ring;
    }

    private int index(long minute) {
        return (int) minute & ringMask;
    }

    /** Settles the minutes up to this one. To be called before samples of later ones are added. */
    void close(long until) {
        if (closed == Long.MIN_VALUE) {
            closed = until;
            return;
        }
        long last = Math.min(until, closed + ringLength);
        while (closed < last) {
            double smoothed = smoothed(closed + 1);
            closed++;
            if (smoothed >= 0) {
                peaks.add(closed, smoothed);
                presence.add(closed);
            }
            forget(closed - median + 1);
        }
        closed = Math.max(closed, until);
        peaks.forgetBefore(closed - window);
    }

    private void forget(long minute) {
        int index = index(minute);
        boolean isAnyEmpty = false;
        for (double[] ring : rings()) {
            if (ring[index] >= 0) {
                ring[index] = Double.NaN;
                isAnyEmpty |= !(ring[index(minute + 1)] >= 0) && isEmpty(ring);
            }
        }
        if (isAnyEmpty) {
            replicas.values().removeIf(ResourceDemand::isEmpty);
            rings = null;
        }
    }

    private static boolean isEmpty(double[] ring) {
        for (double amount : ring) {
            if (amount >= 0) {
                return false;
            }
        }
        return true;
    }

    /** The greatest since a minute, in units of size; null if nothing is known. */
    @Nullable
    DemandPeak since(long from, long now) {
        int first = peaks.since(from);
        double most = first < 0 ? Double.NaN : peaks.value(first);
        long at = first < 0 ? from : peaks.minute(first);
        for (long open = Math.max(closed + 1, from); open <= now; open++) {
            double its = smoothed(open);
            if (its >= 0 && !(most > its)) {
                most = its;
                at = open;
            }
        }
        return most >= 0 ? new DemandPeak(most, at * Minutes.MILLIS) : null;
    }

    /**
     * The part of the minutes from {@code from} to before {@code now} of which something is known. The one that is not
     * over would be a large part of a short window.
     */
    double known(long from, long now) {
        int known = presence.count(from, Math.min(closed, now - 1));
        for (long open = Math.max(closed + 1, from); open < now; open++) {
            known += smoothed(open) >= 0 ? 1 : 0;
        }
        return (double) known / (now - from);
    }

    /** Whether there is anything within the large window. */
    boolean isKnown() {
        return peaks.since(closed - window) >= 0;
    }

    /** The greatest of the minutes that are still open, not smoothed; 0 if nothing is known. */
    double latest(long now) {
        double most = 0;
        if (isShared) {
            for (long open = closed + 1; open <= now; open++) {
                double its = raw(open);
                most = its > most ? its : most;
            }
            return most;
        }
        for (double[] ring : rings()) {
            for (long open = closed + 1; open <= now; open++) {
                double its = ring[index(open)];
                most = its >= 0 ? Math.max(most, its) : most;
            }
        }
        return most / unit;
    }

    /** Returns the smoothed demand of a minute that is not settled; NaN if no minute of its median has data. */
    private double smoothed(long minute) {
        if (minute > lastOpen()) {
            return median(minute);
        }
        smoothedUntil = Math.max(smoothedUntil, closed);
        while (smoothedUntil < minute) {
            smoothedUntil++;
            smoothedCache[index(smoothedUntil)] = median(smoothedUntil);
        }
        return smoothedCache[index(minute)];
    }

    private double median(long minute) {
        if (isShared) {
            int known = 0;
            for (long each = minute - median + 1; each <= minute; each++) {
                known = insert(known, raw(each));
            }
            return middle(known);
        }
        double most = Double.NaN;
        for (double[] ring : rings()) {
            int known = 0;
            for (long each = minute - median + 1; each <= minute; each++) {
                known = insert(known, ring[index(each)]);
            }
            double its = middle(known) / unit;
            most = its > most || Double.isNaN(most) ? its : most;
        }
        return most;
    }

    /** Inserts without a branch on the amounts, which the processor cannot predict. */
    private int insert(int known, double amount) {
        if (!(amount >= 0)) {
            return known;
        }
        long greatest = Double.doubleToRawLongBits(amount);
        for (int i = 0; i < known; i++) {
            long other = sorted[i];
            sorted[i] = Math.min(other, greatest);
            greatest = Math.max(other, greatest);
        }
        sorted[known] = greatest;
        return known + 1;
    }

    /** The upper one of two: too large a size costs less than too small a one. */
    private double middle(int known) {
        return known == 0 ? Double.NaN : Double.longBitsToDouble(sorted[known / 2]);
    }

    /** What {@link #restore} needs besides the samples of open minutes. */
    RecommenderState.Seen seen() {
        return new RecommenderState.Seen(closed, presence.last(), peaks.list(), presence.bits());
    }

    /** The samples that are still needed, in the order of names and minutes. */
    List<Usage> recent() {
        var recent = new ArrayList<Usage>();
        replicas.forEach((replica, ring) -> {
            for (long minute = closed - median + 2; minute < closed - median + 2 + ringLength; minute++) {
                double amount = ring[index(minute)];
                if (amount >= 0) {
                    recent.add(new Usage(replica, resource, amount, minute * Minutes.MILLIS));
                }
            }
        });
        return recent;
    }

    void restore(RecommenderState.Seen seen, List<Usage> recent) {
        closed = seen.closedMinute();
        peaks.restore(seen.peaks());
        presence.restore(seen.lastMinute(), seen.present());
        for (Usage usage : recent) {
            if (usage.resource() == resource) {
                ring(usage.replica())[index(Minutes.at(usage.atMillis()))] = usage.amount();
            }
        }
    }

    /** Returns the unsmoothed demand of all replicas in a minute that is still in the rings; NaN without data. */
    double raw(long minute) {
        int index = index(minute);
        double all = Double.NaN;
        for (double[] ring : rings()) {
            double its = ring[index] / unit;
            if (its >= 0) {
                all = !(all >= 0) ? its : isShared ? all + its : Math.max(all, its);
            }
        }
        return all;
    }
}
