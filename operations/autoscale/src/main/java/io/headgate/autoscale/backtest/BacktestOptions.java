package io.headgate.autoscale.backtest;

import io.headgate.autoscale.recommend.RecommenderSettings;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a backtest: recommender settings, start-up and warm-up time, step size and acceptable load loss.
 *
 * @param settings of the two windows; their watermarks are varied
 * @param startUp until new capacity serves
 * @param warmUp at the beginning of each trace, in which nobody is judged: all of them have to see something first
 * @param step what the smallest step of size can bear, in the trace's unit; null for a twentieth of the greatest demand
 *     of the warm-up
 * @param mostLost the part of the load that may find no capacity: what the ways are compared at
 */
public record BacktestOptions(
        RecommenderSettings settings,
        Duration startUp,
        Duration warmUp,
        @Nullable Double step,
        double mostLost) {
    private static final Duration LONGEST_START = Duration.ofHours(6);
    private static final Duration LONGEST_WARM_UP = Duration.ofDays(8);

    public static final BacktestOptions DEFAULT =
            new BacktestOptions(RecommenderSettings.DEFAULT, Duration.ofMinutes(3), Duration.ofHours(30), null, 0.001);

    public BacktestOptions {
        RecommenderSettings.check("start-up time", startUp, Duration.ZERO, LONGEST_START);
        RecommenderSettings.check("warm-up", warmUp, Duration.ofMinutes(1), LONGEST_WARM_UP);
        if (step != null && !(step > 0 && step < Double.POSITIVE_INFINITY)) {
            throw new IllegalArgumentException("step: " + step + " (expected: more than 0)");
        }
        if (!(mostLost >= 0 && mostLost < 1)) {
            throw new IllegalArgumentException("lost load: " + mostLost + " (expected: a fraction from 0 to 1)");
        }
    }
}
