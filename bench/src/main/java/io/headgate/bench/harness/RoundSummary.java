package io.headgate.bench.harness;

import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The aggregated results of one subject's rounds in one benchmark scenario.
 *
 * @param rounds those that are figures
 * @param voided number of those that are not
 */
public record RoundSummary(List<RoundMeasurement> rounds, long voided) {
    public RoundSummary {
        rounds = List.copyOf(rounds);
    }

    public static RoundSummary of(String row, String subject, List<RoundMeasurement> measurements) {
        var all = measurements.stream()
                .filter(each -> each.row().equals(row) && each.subject().equals(subject))
                .toList();
        var rounds = all.stream().filter(RoundMeasurement::isFigure).toList();
        return new RoundSummary(rounds, all.size() - rounds.size());
    }

    /** Why rounds are void, a sentence each. */
    public static List<String> problems(List<RoundMeasurement> measurements) {
        return measurements.stream()
                .filter(measurement -> !measurement.isFigure())
                .map(measurement -> measurement.row() + ", " + measurement.subject() + ", round " + measurement.round()
                        + " is void: " + String.join("; ", measurement.problems()))
                .toList();
    }

    public boolean isEmpty() {
        return rounds.isEmpty();
    }

    /**
     * Returns the minimum, median and maximum of a metric over the valid rounds.
     *
     * @throws IllegalArgumentException when there are none
     */
    public MinMedianMax spread(ToDoubleFunction<RoundMeasurement> figure) {
        return MinMedianMax.of(rounds.stream().mapToDouble(figure).toArray());
    }

    /**
     * Returns the median of a metric over the valid rounds.
     *
     * @throws IllegalArgumentException when there are none
     */
    public double median(ToDoubleFunction<RoundMeasurement> figure) {
        return spread(figure).median();
    }

    /** A figure of each round over that of the same round of another; nothing if they have no round in common. */
    public Optional<MinMedianMax> over(RoundSummary other, ToDoubleFunction<RoundMeasurement> figure) {
        double[] ratios = rounds.stream()
                .flatMapToDouble(own -> other.rounds.stream()
                        .filter(its -> its.round() == own.round())
                        .mapToDouble(its -> figure.applyAsDouble(own) / figure.applyAsDouble(its)))
                .toArray();
        return ratios.length == 0 ? Optional.empty() : Optional.of(MinMedianMax.of(ratios));
    }
}
