package io.headgate.bench.harness;

import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * What the rounds of one subject on one row came to.
 *
 * @param rounds those that are figures
 * @param voided number of those that are not
 */
public record Figures(List<Measurement> rounds, long voided) {
    public Figures {
        rounds = List.copyOf(rounds);
    }

    public static Figures of(String row, String subject, List<Measurement> measurements) {
        var all = measurements.stream()
                .filter(each -> each.row().equals(row) && each.subject().equals(subject))
                .toList();
        var rounds = all.stream().filter(Measurement::isFigure).toList();
        return new Figures(rounds, all.size() - rounds.size());
    }

    /** Why rounds are void, a sentence each. */
    public static List<String> problems(List<Measurement> measurements) {
        return measurements.stream()
                .filter(measurement -> !measurement.isFigure())
                .map(measurement -> measurement.row() + ", " + measurement.subject() + ", round " + measurement.round()
                        + " is void: " + String.join("; ", measurement.problems()))
                .toList();
    }

    public boolean isEmpty() {
        return rounds.isEmpty();
    }

    /** @throws IllegalArgumentException when there are none */
    public Spread spread(ToDoubleFunction<Measurement> figure) {
        return Spread.of(rounds.stream().mapToDouble(figure).toArray());
    }

    /** @throws IllegalArgumentException when there are none */
    public double median(ToDoubleFunction<Measurement> figure) {
        return spread(figure).median();
    }

    /** A figure of each round over that of the same round of another; nothing if they have no round in common. */
    Optional<Spread> over(Figures other, ToDoubleFunction<Measurement> figure) {
        double[] ratios = rounds.stream()
                .flatMapToDouble(own -> other.rounds.stream()
                        .filter(its -> its.round() == own.round())
                        .mapToDouble(its -> figure.applyAsDouble(own) / figure.applyAsDouble(its)))
                .toArray();
        return ratios.length == 0 ? Optional.empty() : Optional.of(Spread.of(ratios));
    }
}
