package io.headgate.bench.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports the results of each {@code --variant} relative to this checkout's {@code headgate}, round by round. Within a
 * round the two run back to back, so a slow period of the machine affects both, and the ratios vary less than the
 * absolute values.
 *
 * @param columns names of the figures
 * @param runs whatever was measured; who is neither of the two is left out
 */
public record VariantRatios(List<String> columns, List<Run> runs) {
    private static final String BASE = "headgate";

    /**
     * One round of one subject.
     *
     * @param figures one for each column
     */
    public record Run(String row, String subject, int round, List<Double> figures) {
        public Run {
            figures = List.copyOf(figures);
        }
    }

    /** A round of a variant, and the same of this checkout. */
    private record Pair(Run variant, Run base) {
        double ratio(int column) {
            return variant.figures().get(column) / base.figures().get(column);
        }
    }

    public VariantRatios {
        columns = List.copyOf(columns);
        runs = List.copyOf(runs);
    }

    public static VariantRatios of(List<RoundMeasurement> measurements) {
        return new VariantRatios(
                List.of("CPU", "per second", "p50", "p99", "RSS"),
                measurements.stream()
                        .filter(RoundMeasurement::isFigure)
                        .map(each -> new Run(
                                each.row(),
                                each.subject(),
                                each.round(),
                                List.of(
                                        each.cpuMicros(),
                                        each.load().requestsPerSecond(),
                                        each.load().p50Micros(),
                                        each.load().p99Micros(),
                                        (double) each.residentBytes())))
                        .toList());
    }

    /** A line for each row and variant; nothing when there is no variant, or no {@code headgate} beside it. */
    public Optional<ResultTable> table(BenchArguments arguments) {
        var variants = arguments.all("variant").stream()
                .map(given -> given.substring(0, given.indexOf('=')))
                .toList();
        var header = new ArrayList<>(List.of("to " + BASE, "subject"));
        header.addAll(columns);
        var lines = new ArrayList<List<String>>();
        for (var row : runs.stream().map(Run::row).distinct().toList()) {
            for (var variant : variants) {
                var pairs = pairs(row, variant);
                if (!pairs.isEmpty()) {
                    lines.add(line(row, variant, pairs));
                }
            }
        }
        return lines.isEmpty() ? Optional.empty() : Optional.of(new ResultTable(/* labels= */ 2, header, lines));
    }

    private List<Pair> pairs(String row, String variant) {
        var pairs = new ArrayList<Pair>();
        for (var one : of(row, variant)) {
            for (var base : of(row, BASE)) {
                if (one.round() == base.round()) {
                    pairs.add(new Pair(one, base));
                }
            }
        }
        return pairs;
    }

    private List<Run> of(String row, String subject) {
        return runs.stream()
                .filter(run -> run.row().equals(row) && run.subject().equals(subject))
                .toList();
    }

    private List<String> line(String row, String variant, List<Pair> pairs) {
        var line = new ArrayList<>(List.of(row, variant));
        for (int column = 0; column < columns.size(); column++) {
            int figure = column;
            var ratios = pairs.stream().mapToDouble(pair -> pair.ratio(figure)).toArray();
            line.add(MinMedianMax.of(ratios).text(/* decimals= */ 2));
        }
        return line;
    }
}
