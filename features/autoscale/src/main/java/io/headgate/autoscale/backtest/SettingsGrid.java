package io.headgate.autoscale.backtest;

import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.recommend.RecommenderSettings.Forecast;
import io.headgate.autoscale.recommend.Watermarks;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lists the settings with which a backtest runs Headgate's recommender, from most headroom to least. Stateless. */
final class SettingsGrid {
    /** The low watermark is half the high one, until the high one reaches 100%. */
    private static final List<Watermarks> WATERMARKS = Stream.concat(
                    IntStream.rangeClosed(6, 20).mapToObj(i -> new Watermarks(i / 40.0, i / 20.0)),
                    IntStream.rangeClosed(6, 9).mapToObj(i -> new Watermarks(i / 10.0, 1)))
            .toList();

    /** Round numbers from 0.002% to 2%, closest where a backtest with the default of 0.1% usually finds its best. */
    private static final List<Double> LOSS_BUDGETS = List.of(
            0.00002, 0.00005, 0.0001, 0.00015, 0.0002, 0.00025, 0.0003, 0.0004, 0.0005, 0.0006, 0.0008, 0.001, 0.0012,
            0.0015, 0.002, 0.0025, 0.003, 0.004, 0.005, 0.01, 0.02);

    private SettingsGrid() {}

    /** Returns the settings of a policy; none for a baseline, which does not use the recommender. */
    static List<RecommenderSettings> of(PolicyKind policy, BacktestOptions options) {
        RecommenderSettings base = options.settings();
        Duration small = base.windows().small();
        Duration large = base.windows().large();
        return switch (policy) {
            case FORECAST ->
                LOSS_BUDGETS.stream()
                        .map(budget -> base.with(new Forecast(budget, options.spendsBudget(), options.startUp())))
                        .toList();
            case TWO_WINDOWS -> withEachWatermarks(base);
            case ONE_WINDOW -> withEachWatermarks(base.with(small, small));
            case LONG_WINDOW -> withEachWatermarks(base.with(large, large));
            case HPA, VPA, AUTOPILOT, STATIC -> List.of();
        };
    }

    private static List<RecommenderSettings> withEachWatermarks(RecommenderSettings base) {
        return WATERMARKS.stream().map(base::with).toList();
    }

    /** Returns the name of a setting in the report. */
    static String name(RecommenderSettings settings) {
        Forecast forecast = settings.forecast();
        return forecast == null
                ? String.format(
                        Locale.ROOT,
                        "%.3f..%.2f",
                        settings.load().low(),
                        settings.load().high())
                : "budget " + ConfigurationBlock.percent(forecast.lossBudget());
    }
}
