package io.headgate.autoscale.backtest;

import java.util.ArrayList;
import java.util.List;

/**
 * Simulates the moving-window CPU recommender of Google's Autopilot for a backtest: K. Rzadca et al., "Autopilot:
 * workload autoscaling at Google" (2020). It takes a usage percentile with a half-life of twelve hours, adds a margin,
 * and uses the maximum of that over the last hour. For some jobs the paper weights samples by their usage; here every
 * minute has the same weight.
 */
final class AutopilotPolicy implements SimulatedPolicy {
    private static final int HALF_LIFE = 12 * 60;
    private static final int EVERY = 5;
    private static final int LOOKS = 60 / EVERY;
    private static final double[] PARTS = {0.9, 0.95, 0.98, 0.995, 1};
    private static final double[] MARGINS = {0, 0.1, 0.15, 0.5, 1, 2, 4};

    private final DecayingHistogram histogram = new DecayingHistogram(HALF_LIFE, PARTS);
    private final double[] percentiles = new double[PARTS.length];

    /** Of the last hour, for each percentile. */
    private final double[][] lately = new double[PARTS.length][LOOKS];

    /** For each percentile, its maximum over the last hour at each evaluation of the current chunk. */
    private double[][] greatest = {};

    @Override
    public List<String> settings() {
        var settings = new ArrayList<String>();
        for (double margin : MARGINS) {
            for (double part : PARTS) {
                settings.add(DecayingHistogram.name(part) + " + " + Math.round(100 * margin) + "%");
            }
        }
        return settings;
    }

    @Override
    public void observe(DemandChunk chunk) {
        greatest = new double[PARTS.length][chunk.looks(EVERY)];
        long nextLook = chunk.firstLook(EVERY);
        int look = 0;
        for (int i = 0; i < chunk.demand().length; i++) {
            histogram.add(chunk, i);
            if (chunk.first() + i == nextLook) {
                look(nextLook, look++);
                nextLook += EVERY;
            }
        }
    }

    private void look(long minute, int look) {
        histogram.percentiles(percentiles);
        int now = (int) Math.floorMod(minute / EVERY, (long) LOOKS);
        for (int part = 0; part < PARTS.length; part++) {
            lately[part][now] = percentiles[part];
            double most = 0;
            for (double each : lately[part]) {
                most = each > most ? each : most;
            }
            greatest[part][look] = most;
        }
    }

    @Override
    public void play(int setting, DemandChunk chunk, PolicyRun run) {
        double margin = 1 + MARGINS[setting / PARTS.length];
        double[] peaks = greatest[setting % PARTS.length];
        double before = 0;
        for (int look = 0; look < peaks.length; look++) {
            if (peaks[look] != before) {
                before = peaks[look];
                run.order(PolicyComparison.whole(before * margin), chunk.firstLook(EVERY) + (long) look * EVERY, chunk);
            }
        }
    }
}
