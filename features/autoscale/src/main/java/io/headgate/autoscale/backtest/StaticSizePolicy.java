package io.headgate.autoscale.backtest;

import java.util.Arrays;
import java.util.List;

/**
 * Simulates fixed provisioning for a backtest: the peak demand of the first hours, multiplied by a factor, and never
 * changed.
 */
final class StaticSizePolicy implements SimulatedPolicy {
    private static final double[] FACTORS = {0.5, 0.6, 0.7, 0.8, 0.9, 1, 1.1, 1.25, 1.5, 1.75, 2, 2.5, 3, 4, 6, 8};

    private static final int EVERY = 5;

    private final long until;
    private double peak;

    /** The peak until each evaluation of the current chunk; none after the size is fixed. */
    private double[] peaks = {};

    /** @param until the minute from which it is fixed */
    StaticSizePolicy(long until) {
        this.until = until;
    }

    @Override
    public List<String> settings() {
        return Arrays.stream(FACTORS)
                .mapToObj(factor -> factor + " x first peak")
                .toList();
    }

    @Override
    public void observe(DemandChunk chunk) {
        peaks = new double[chunk.looks(EVERY)];
        int looks = 0;
        for (int i = 0; i < chunk.demand().length && chunk.first() + i <= until; i++) {
            long minute = chunk.first() + i;
            peak = minute < until && chunk.demand()[i] > peak ? chunk.demand()[i] : peak;
            if (minute % EVERY == 0) {
                peaks[looks++] = peak;
            }
        }
        peaks = Arrays.copyOf(peaks, looks);
    }

    @Override
    public void play(int setting, DemandChunk chunk, PolicyRun run) {
        for (int look = 0; look < peaks.length; look++) {
            long minute = chunk.firstLook(EVERY) + (long) look * EVERY;
            run.order(PolicyComparison.whole(peaks[look] * FACTORS[setting]), minute, chunk);
        }
    }
}
