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

    /** At most twice as many, or four more, every 15 seconds. */
    private static final int STEPS = 16;

    private final int[] percents = IntStream.rangeClosed(1, 20).map(i -> 5 * i).toArray();

    /** What each setting has wanted in the last minutes. */
    private final double[][] wanted = new double[percents.length][STABILIZATION];

    /** The last demand that was known. */
    private double latest = Double.NaN;

    /** The demand of the current chunk, in which a gap has the last known value. */
    private double[] demand = {};

    @Override
    public List<String> settings() {
        return Arrays.stream(percents)
                .mapToObj(percent -> "target " + percent + "%")
                .toList();
    }

    @Override
    public void observe(DemandChunk chunk) {
        demand = chunk.demand().clone();
        for (int i = 0; i < demand.length; i++) {
            latest = demand[i] >= 0 ? demand[i] : latest;
            demand[i] = latest;
        }
    }

    @Override
    public void play(int setting, DemandChunk chunk, PolicyRun run) {
        double perDemand = 100.0 / percents[setting];
        double[] lately = wanted[setting];
        double size = run.size();
        double most = size * (1 + TOLERANCE);
        double least = least(size);
        int now = (int) Math.floorMod(chunk.first(), (long) STABILIZATION);
        for (int i = 0; i < demand.length; i++) {
            double needed = demand[i] * perDemand;
            lately[now] = size;
            if (needed > most || needed < least) {
                lately[now] = PolicyComparison.whole(needed);
                double next = lately[now] >= size
                        ? Math.min(lately[now], Math.max(STEPS * size, size + STEPS))
                        : Math.min(greatest(lately), size);
                if (next != size) {
                    run.order(next, chunk.first() + i, chunk);
                    size = next;
                    most = size * (1 + TOLERANCE);
                    least = least(size);
                }
            }
            now = now + 1 == STABILIZATION ? 0 : now + 1;
        }
    }

    /** What is needed for the size to stay. There is none below 1. */
    private static double least(double size) {
        return size == 1 ? 0 : size * (1 - TOLERANCE);
    }

    private static double greatest(double[] amounts) {
        double most = 0;
        for (double each : amounts) {
            most = each > most ? each : most;
        }
        return most;
    }
}
