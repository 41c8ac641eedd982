package io.headgate.autoscale.backtest;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Simulates Kubernetes' HorizontalPodAutoscaler with its default behaviour for a backtest. It chooses the replica count
 * that meets a target utilization, with a tolerance of 10%; it scales up immediately, and down to the highest
 * recommendation of the last five minutes. The real HPA runs every 15 seconds and traces have one value per minute, so
 * this one may take four scale-up steps at once.
 */
final class HpaPolicy implements SimulatedPolicy {
    private static final double TOLERANCE = 0.1;
    private static final int STABILIZATION = 5;

    /** The minutes of a stabilization window before its last. */
    private static final int EARLIER = STABILIZATION - 1;

    /** At most twice as many, or four more, every 15 seconds. */
    private static final int STEPS = 16;

    private final int[] percents = IntStream.rangeClosed(1, 20).map(i -> 5 * i).toArray();

    /** For each setting, the last minute in which the load was not below the tolerance. */
    private final long[] toleratedAt = new long[percents.length];

    /** The demand of the current chunk after that of the {@link #EARLIER} minutes. A gap has the last known value. */
    private double[] demand = new double[EARLIER];

    /** For each minute of the current chunk, the peak of the stabilization window that ends with it. */
    private double[] peaks = {};

    HpaPolicy() {
        Arrays.fill(demand, Double.NaN);
    }

    @Override
    public List<String> settings() {
        return Arrays.stream(percents)
                .mapToObj(percent -> "target " + percent + "%")
                .toList();
    }

    @Override
    public void observe(DemandChunk chunk) {
        double[] measured = chunk.demand();
        demand = Arrays.copyOfRange(demand, peaks.length, peaks.length + EARLIER + measured.length);
        peaks = new double[measured.length];
        for (int i = 0; i < measured.length; i++) {
            demand[EARLIER + i] = measured[i] >= 0 ? measured[i] : demand[EARLIER + i - 1];
            for (int each = i; each <= EARLIER + i; each++) {
                peaks[i] = Math.max(peaks[i], demand[each]);
            }
        }
    }

    /**
     * A minute that is not below the tolerance recommends at least the current size, which rules out a scale-down while
     * it is in the stabilization window.
     * Without such a minute, the highest recommendation is that for the window's peak.
     */
    @Override
    public void play(int setting, DemandChunk chunk, PolicyRun run) {
        double perDemand = 100.0 / percents[setting];
        long tolerated = toleratedAt[setting];
        double size = run.size();
        double most = size * (1 + TOLERANCE);
        double least = least(size);
        for (int i = 0; i < peaks.length; i++) {
            long minute = chunk.first() + i;
            double needed = demand[EARLIER + i] * perDemand;
            double next = size;
            tolerated = needed < least ? tolerated : minute;
            if (needed > most) {
                next = Math.min(PolicyComparison.whole(needed), Math.max(STEPS * size, size + STEPS));
            } else if (tolerated < minute - EARLIER) {
                next = Math.min(PolicyComparison.whole(peaks[i] * perDemand), size);
            }
            if (next != size) {
                run.order(next, minute, chunk);
                size = next;
                most = size * (1 + TOLERANCE);
                least = least(size);
            }
        }
        toleratedAt[setting] = tolerated;
    }

    /** Returns the lower end of the tolerance. A size of 1 has none, because there is no smaller size. */
    private static double least(double size) {
        return size == 1 ? 0 : size * (1 - TOLERANCE);
    }
}
