package io.headgate.autoscale.backtest;

import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.recommend.RecommenderSettings.Forecast;
import io.headgate.autoscale.recommend.RecommenderSettings.Windows;
import io.headgate.configuration.model.ScalingConfig.Behavior;
import io.headgate.configuration.model.ScalingConfig.Policy;
import io.headgate.configuration.yaml.DurationBounds;
import java.math.BigDecimal;
import java.time.Duration;

/** Writes the YAML with which live scaling runs a setting of a backtest. Stateless. */
final class ConfigurationBlock {
    private ConfigurationBlock() {}

    /** Returns the keys of a {@code scaling} entry that a backtest varies or has options for. */
    static String of(RecommenderSettings settings, Duration startUp) {
        Forecast forecast = settings.forecast();
        var yaml = new StringBuilder("scaling:\n  NAME: # your entry, with its pool, replica and max-replicas\n")
                .append("    policy: ")
                .append((forecast == null ? Policy.TWO_WINDOWS : Policy.FORECAST).word())
                .append("\n    behavior:\n");
        if (forecast == null) {
            String low = percent(settings.load().low());
            String high = percent(settings.load().high());
            append(yaml, "watermarks", "{ low: " + low + ", high: " + high + " }");
        } else {
            append(yaml, "loss-budget", percent(forecast.lossBudget()));
            if (forecast.spendsBudget()) {
                append(yaml, "spend-budget", "true");
            }
            append(yaml, "start-up", DurationBounds.format(forecast.startUp()));
        }
        Duration ready = Behavior.defaultReady(startUp);
        if (!ready.equals(Behavior.DEFAULT.ready())) {
            append(yaml, "ready", DurationBounds.format(ready));
        }
        Windows windows = settings.windows();
        if (!windows.equals(RecommenderSettings.DEFAULT.windows())) {
            append(yaml, "small-window", DurationBounds.format(windows.small()));
            append(yaml, "large-window", DurationBounds.format(windows.large()));
        }
        return yaml.toString();
    }

    private static void append(StringBuilder yaml, String key, String value) {
        yaml.append("      ").append(key).append(": ").append(value).append('\n');
    }

    /** Formats a fraction without rounding: 0.375 is {@code 37.5%}. */
    static String percent(double fraction) {
        return BigDecimal.valueOf(fraction)
                        .movePointRight(2)
                        .stripTrailingZeros()
                        .toPlainString() + "%";
    }
}
