package io.headgate.cli.scale;

import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.recommend.RecommenderSettings.Forecast;
import io.headgate.autoscale.recommend.ScalingResource;
import io.headgate.autoscale.recommend.Watermarks;
import io.headgate.cli.DurationConverter;
import io.headgate.configuration.model.ScalingConfig.Behavior;
import io.headgate.configuration.model.ScalingConfig.Policy;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code headgate scale recommend} that correspond to a {@code scaling} entry's policy and tuning. */
final class SizingPolicyOptions {
    private static final Pattern PERCENTAGE = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,4})?%?");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--policy", paramLabel = "POLICY", description = "two-windows or forecast (default: two-windows).")
    private String policy = Policy.TWO_WINDOWS.word();

    @Option(
            names = "--watermarks",
            paramLabel = "LOW,HIGH",
            description = "Percentages of utilisation between which the two windows keep the size (default: 37.5,75).")
    private @Nullable String watermarks;

    @Option(
            names = "--loss-budget",
            paramLabel = "PERCENT",
            description = "For the forecast: percentage of the load that may find no capacity (default: 0.1).")
    private @Nullable String lossBudget;

    @Option(
            names = "--spend-budget",
            description = "For the forecast: save capacity until the loss approaches the budget.")
    private boolean spendsBudget;

    @Option(
            names = "--start-up",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "For the forecast: time until new capacity serves requests (default: 3m).")
    private @Nullable Duration startUp;

    /** Returns the settings with these options, for a trace of this resource. */
    RecommenderSettings applyTo(RecommenderSettings base, ScalingResource resource) {
        RecommenderSettings settings = watermarks == null ? base : base.with(watermarks(watermarks));
        if (policy.equals(Policy.FORECAST.word())) {
            if (resource == ScalingResource.MEMORY) {
                throw usage("--policy forecast requires --of cpu or --of requests. Memory is not forecast.");
            }
            return settings.with(forecast());
        }
        if (!policy.equals(Policy.TWO_WINDOWS.word())) {
            throw usage("--policy: " + policy + " (expected: two-windows or forecast)");
        }
        if (spendsBudget) {
            throw usage("--spend-budget requires --policy forecast");
        }
        if (lossBudget != null || startUp != null) {
            throw usage((lossBudget == null ? "--start-up" : "--loss-budget") + " requires --policy forecast");
        }
        return settings;
    }

    private Watermarks watermarks(String text) {
        String[] parts = text.split(",", -1);
        double low = fraction(parts[0]);
        double high = parts.length == 2 ? fraction(parts[1]) : Double.NaN;
        if (!(low >= 0.01 && low < high && high <= 1)) {
            throw usage("--watermarks: " + text + " (expected: two ascending percentages, 1..100, such as 50,80)");
        }
        return new Watermarks(low, high);
    }

    private Forecast forecast() {
        Duration time = Objects.requireNonNullElse(startUp, Behavior.DEFAULT.startUp());
        DurationConverter.check(spec, "--start-up", time, Behavior.START_UP);
        try {
            return new Forecast(
                    lossBudget == null ? Behavior.DEFAULT.lossBudget() : fraction(lossBudget), spendsBudget, time);
        } catch (IllegalArgumentException _) {
            throw usage("--loss-budget: " + lossBudget + " (expected: a percentage, 0.001..10)");
        }
    }

    /** Converts a percentage, with or without its sign; NaN if the text is none. */
    private static double fraction(String percentage) {
        return PERCENTAGE.matcher(percentage).matches()
                ? new BigDecimal(percentage.replace("%", "")).movePointLeft(2).doubleValue()
                : Double.NaN;
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
