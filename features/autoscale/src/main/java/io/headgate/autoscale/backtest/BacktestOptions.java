package io.headgate.autoscale.backtest;

import io.headgate.autoscale.recommend.RecommenderSettings;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a backtest: recommender settings, start-up and warm-up time, step size and acceptable load loss.
 *
 * @param settings the default settings of the two windows, possibly with other window lengths
 * @param startUp the time until new capacity serves
 * @param warmUp the initial part of each trace that is not scored, because every policy needs some history
 * @param step the load that one step of size can serve, in the trace's unit; null for a twentieth of the peak demand of
 *     the warm-up
 * @param mostLost the fraction of the load that may find no capacity, at which the policies are compared
 * @param spendsBudget whether the forecast policy runs with {@code spend-budget: true}
 */
public record BacktestOptions(
        RecommenderSettings settings,
        Duration startUp,
        Duration warmUp,
        @Nullable Double step,
        double mostLost,
        boolean spendsBudget) {
    private static final Duration LONGEST_WARM_UP = Duration.ofDays(8);

    public static final BacktestOptions DEFAULT = new BacktestOptions(
            RecommenderSettings.DEFAULT,
            Duration.ofMinutes(3),
            Duration.ofHours(30),
            null,
            0.001,
            /* spendsBudget= */ true);

    public BacktestOptions {
        RecommenderSettings.check(
                "start-up time", startUp, Duration.ZERO, RecommenderSettings.Forecast.LONGEST_START_UP);
        RecommenderSettings.check("warm-up", warmUp, Duration.ofMinutes(1), LONGEST_WARM_UP);
        if (step != null && !(step > 0 && step < Double.POSITIVE_INFINITY)) {
            throw new IllegalArgumentException("step: " + step + " (expected: more than 0)");
        }
        if (!(mostLost >= 0 && mostLost < 1)) {
            throw new IllegalArgumentException("lost load: " + mostLost + " (expected: a fraction from 0 to 1)");
        }
    }
}
