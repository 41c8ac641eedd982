package io.headgate.autoscale.backtest;

import java.util.ArrayList;
import java.util.List;

/**
 * Simulates Kubernetes' VerticalPodAutoscaler for CPU in a backtest, with its default flags except for the percentile
 * and the margin. The size changes immediately when it is out of bounds, and after twelve hours when it is 10% off.
 * Every minute has the same weight; the real VPA gives more weight to minutes in which a pod had a larger request.
 */
final class VpaPolicy implements SimulatedPolicy {
    private static final int HALF_LIFE = 24 * 60;
    private static final int EVERY = 5;
    private static final int LONG_LIVED = 12 * 60;
    private static final double NEAR = 0.1;

    /** Lower bound, upper bound, and those that are tried as the target. */
    private static final double[] PARTS = {0.5, 0.9, 0.95, 0.98, 0.995};

    private static final int UPPER = 2;
    private static final int FIRST_TARGET = 1;
    private static final double[] MARGINS = {0, 0.15, 0.5, 1, 2, 4, 8};

    private final DecayingHistogram histogram = new DecayingHistogram(HALF_LIFE, PARTS);
    private final double[] percentiles = new double[PARTS.length];
    private long minutes;
    private Evaluations looks = new Evaluations(0);

    /** The inputs of each evaluation of a chunk. */
    private static final class Evaluations {
        private final double[][] percentiles;

        /** By which the bounds are wider as long as little is known. */
        private final double[] lowerFactors;

        private final double[] upperFactors;

        Evaluations(int count) {
            percentiles = new double[PARTS.length][count];
            lowerFactors = new double[count];
            upperFactors = new double[count];
        }
    }

    @Override
    public List<String> settings() {
        var settings = new ArrayList<String>();
        for (double margin : MARGINS) {
            for (int part = FIRST_TARGET; part < PARTS.length; part++) {
                settings.add(DecayingHistogram.name(PARTS[part]) + " + " + Math.round(100 * margin) + "%");
            }
        }
        return settings;
    }

    @Override
    public void observe(DemandChunk chunk) {
        looks = new Evaluations(chunk.looks(EVERY));
        long nextLook = chunk.firstLook(EVERY);
        int look = 0;
        for (int i = 0; i < chunk.demand().length; i++) {
            histogram.add(chunk, i);
            if (chunk.first() + i == nextLook) {
                look(look++, minutes + chunk.known()[i + 1]);
                nextLook += EVERY;
            }
        }
        minutes += chunk.known()[chunk.demand().length];
    }

    private void look(int look, long known) {
        histogram.percentiles(percentiles);
        for (int part = 0; part < PARTS.length; part++) {
            looks.percentiles[part][look] = percentiles[part];
        }
        double days = known / (24 * 60.0);
        looks.lowerFactors[look] = Math.pow(1 + 0.001 / days, -2);
        looks.upperFactors[look] = 1 + 1 / days;
    }

    @Override
    public void play(int setting, DemandChunk chunk, PolicyRun run) {
        int targets = PARTS.length - FIRST_TARGET;
        double margin = 1 + MARGINS[setting / targets];
        double[] wanted = looks.percentiles[FIRST_TARGET + setting % targets];
        double before = 0;
        double target = 0;
        for (int look = 0; look < wanted.length; look++) {
            if (wanted[look] != before) {
                before = wanted[look];
                target = PolicyComparison.whole(before * margin);
            }
            double size = run.size();
            if (target == size || target == 0) {
                continue;
            }
            long minute = chunk.firstLook(EVERY) + (long) look * EVERY;
            double lower = looks.percentiles[0][look] * margin * looks.lowerFactors[look];
            double upper = looks.percentiles[UPPER][look] * margin * looks.upperFactors[look];
            boolean isOutside = size < lower || size > Math.max(upper, target);
            boolean isStale = minute - run.changedAt() >= LONG_LIVED && Math.abs(target - size) >= NEAR * size;
            if (isOutside || isStale) {
                run.order(target, minute, chunk);
            }
        }
    }
}
