package io.headgate.autoscale.backtest;

import io.headgate.autoscale.recommend.MonotonicQueue;
import java.util.Arrays;

/**
 * A run of consecutive minutes of one service's demand, with the peak index that all simulated policies query. Callers
 * must not modify its arrays.
 *
 * <p>Rivals go through a chunk one setting after the other, so that the few numbers of a setting stay in the
 * processor's registers. So the peaks before any minute have to be there when all minutes are known: each minute points
 * to the last one before it with a greater demand, and these are the queue that {@link MonotonicQueue} had at that
 * minute.
 */
final class DemandChunk {
    /** Minutes per block. Most blocks peak below most sizes, so their individual minutes need not be scanned. */
    static final int BLOCK = 32;

    private final long first;
    private final double[] demand;
    private final int[] known;
    private final double[] peaks;
    private final int[] buckets;

    /** The last minute before each one that had a greater demand; -1 if none of this chunk had. */
    private final int[] higher;

    /** Of the demand before this chunk. */
    private final MonotonicQueue earlier;

    private DemandChunk(long first, double[] demand, MonotonicQueue earlier) {
        this.first = first;
        this.demand = demand;
        this.earlier = earlier;
        known = new int[demand.length + 1];
        peaks = new double[demand.length / BLOCK + 1];
        buckets = new int[demand.length];
        higher = new int[demand.length];
        for (int i = 0; i < demand.length; i++) {
            double amount = demand[i];
            known[i + 1] = known[i] + (amount >= 0 ? 1 : 0);
            peaks[i / BLOCK] = amount > peaks[i / BLOCK] ? amount : peaks[i / BLOCK];
            buckets[i] = DecayingHistogram.bucket(amount);
            int before = i - 1;
            while (before >= 0 && !isHigher(demand[before], amount)) {
                before = higher[before];
            }
            higher[i] = before;
        }
    }

    /** What is not known is lower than all that is. */
    private static boolean isHigher(double amount, double than) {
        return amount > than || (amount >= 0 && !(than >= 0));
    }

    /**
     * @param amounts of which those from {@code from} to before {@code to} are taken
     * @param step the amount that one step of size bears
     * @param earlier peaks of the demand before; not to be changed as long as the chunk is in use
     */
    static DemandChunk of(long first, double[] amounts, int from, int to, double step, MonotonicQueue earlier) {
        double[] demand = Arrays.copyOfRange(amounts, from, to);
        for (int i = 0; i < demand.length; i++) {
            demand[i] /= step;
        }
        return new DemandChunk(first, demand, earlier);
    }

    /** The first minute. */
    long first() {
        return first;
    }

    /** In steps of size; NaN where it is not known. */
    double[] demand() {
        return demand;
    }

    /** How many minutes before each one, and before the end, are known. */
    int[] known() {
        return known;
    }

    /** The greatest demand of each block of {@link #BLOCK} minutes. */
    double[] peaks() {
        return peaks;
    }

    /** The {@linkplain DecayingHistogram#bucket bucket} of each known minute, which all histograms share. */
    int[] buckets() {
        return buckets;
    }

    long end() {
        return first + demand.length;
    }

    /** Returns the first evaluation minute at or after this chunk's start: a multiple of {@code everyMinutes}. */
    long firstLook(int everyMinutes) {
        return Math.ceilDiv(first, everyMinutes) * everyMinutes;
    }

    /** How many such looks there are. */
    int looks(int everyMinutes) {
        return (int) Math.max(0, Math.ceilDiv(end() - firstLook(everyMinutes), everyMinutes));
    }

    /** The greatest demand from one minute to another one of this chunk; NaN if nothing is known of them. */
    double greatest(long from, long minute) {
        double most = Double.NaN;
        int at = (int) (minute - first);
        while (at >= 0 && first + at >= from) {
            most = demand[at];
            at = higher[at];
        }
        int before = at < 0 ? earlier.since(from) : -1;
        return before >= 0 && !(most >= earlier.value(before)) ? earlier.value(before) : most;
    }

    /** The last minute until {@code minute}, one of this chunk, with a greater demand; {@code none} if none had. */
    long lastBeyond(double value, long minute, long none) {
        int at = (int) (minute - first);
        while (at >= 0 && !(demand[at] > value)) {
            at = higher[at];
        }
        return at >= 0 ? first + at : earlier.lastBeyond(value, none);
    }

    /** Adds what is needed of this chunk to the peaks of the demand before, which ends the use of it. */
    void addTo(MonotonicQueue peaks) {
        int[] kept = new int[demand.length];
        int count = 0;
        for (int at = demand.length - 1; at >= 0; at = higher[at]) {
            kept[count++] = at;
        }
        while (count > 0) {
            int at = kept[--count];
            if (demand[at] >= 0) {
                peaks.add(first + at, demand[at]);
            }
        }
    }
}
