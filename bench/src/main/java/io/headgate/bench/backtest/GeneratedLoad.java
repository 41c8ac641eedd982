package io.headgate.bench.backtest;

import java.util.SplittableRandom;

/**
 * The load of one service in a generated trace: a daily pattern with noise, bursts and gaps, each of a strength that
 * the seed selects. Confined to its owner.
 */
final class GeneratedLoad {
    private static final int DAY_MINUTES = 24 * 60;

    private final SplittableRandom random;
    private final double level;
    private final double amplitude;
    private final int shiftMinutes;
    private final double noise;
    private final double burstsPerSample;
    private final double gapsPerSample;
    private double burstFactor = 1;
    private int burstUntilMinute;
    private int gapUntilMinute;

    GeneratedLoad(long seed) {
        random = new SplittableRandom(seed);
        level = random.nextDouble(1, 200);
        amplitude = oneOf(0, 0.3, 0.6, 0.9);
        shiftMinutes = random.nextInt(DAY_MINUTES);
        noise = oneOf(0.02, 0.05, 0.15, 0.4);
        burstsPerSample = oneOf(0, 1.0 / 3_000, 1.0 / 400);
        gapsPerSample = oneOf(0, 0, 1.0 / 5_000);
    }

    private double oneOf(double... values) {
        return values[random.nextInt(values.length)];
    }

    /** Returns the CSV cell of a minute that is later than the last one; empty in a gap. */
    String cell(int minute) {
        if (random.nextDouble() < burstsPerSample) {
            burstUntilMinute = minute + random.nextInt(2, 60);
            burstFactor = random.nextDouble(1.5, 4);
        }
        if (random.nextDouble() < gapsPerSample) {
            gapUntilMinute = minute + random.nextInt(3, 300);
        }
        double daily = 1 + amplitude * Math.sin(2 * Math.PI * (minute + shiftMinutes) / DAY_MINUTES);
        double burst = minute < burstUntilMinute ? burstFactor : 1;
        double load = level * daily * burst * Math.exp(noise * random.nextGaussian());
        return minute < gapUntilMinute ? "" : Double.toString(Math.rint(100 * load) / 100);
    }
}
