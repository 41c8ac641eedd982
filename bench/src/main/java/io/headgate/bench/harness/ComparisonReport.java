package io.headgate.bench.harness;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * Formats a benchmark's results as a table: one line per scenario and subject, with medians over the valid rounds.
 *
 * @param operation what is counted, in the singular: request, query
 * @param rows titles
 */
public record ComparisonReport(
        String operation,
        List<String> rows,
        List<? extends BenchSubject> subjects,
        List<RoundMeasurement> measurements) {
    private static final double MEBIBYTE = 1024 * 1024;
    private static final String NONE = "-";

    public ComparisonReport {
        rows = List.copyOf(rows);
        subjects = List.copyOf(subjects);
        measurements = List.copyOf(measurements);
    }

    public ResultTable table() {
        var header = List.of(
                "row",
                "subject",
                "CPU µs/" + operation,
                "to best peer",
                "user",
                "machine µs",
                "per second",
                "p50 µs",
                "p99 µs",
                "to best peer",
                "RSS MiB",
                "void");
        var lines = new ArrayList<List<String>>();
        for (var row : rows) {
            for (var subject : subjects) {
                var figures = RoundSummary.of(row, subject.name(), measurements);
                if (!figures.isEmpty() || figures.voided() > 0) {
                    lines.add(line(row, subject.name(), figures));
                }
            }
        }
        return new ResultTable(/* labels= */ 2, header, lines);
    }

    /** Why rounds are void, a sentence each. */
    public List<String> problems() {
        return RoundSummary.problems(measurements);
    }

    private List<String> line(String row, String subject, RoundSummary figures) {
        var voided = Long.toString(figures.voided());
        if (figures.isEmpty()) {
            return List.of(row, subject, NONE, NONE, NONE, NONE, NONE, NONE, NONE, NONE, NONE, voided);
        }
        return List.of(
                row,
                subject,
                format("%.1f", figures.median(RoundMeasurement::cpuMicros)),
                toBestPeer(row, figures, RoundMeasurement::cpuMicros),
                format("%.0f%%", 100 * figures.median(each -> each.cpu().userShare())),
                format("%.1f", figures.median(RoundMeasurement::machineMicros)),
                format("%.0f", figures.median(each -> each.load().requestsPerSecond())),
                format("%.0f", figures.median(each -> each.load().p50Micros())),
                format("%.0f", figures.median(each -> each.load().p99Micros())),
                toBestPeer(row, figures, each -> each.load().p99Micros()),
                format("%.1f", figures.median(RoundMeasurement::residentBytes) / MEBIBYTE),
                voided);
    }

    /**
     * Round by round, over the peer whose median is least: the machine changes more between rounds than within one.
     *
     * @param figure of which less is better
     */
    private String toBestPeer(String row, RoundSummary figures, ToDoubleFunction<RoundMeasurement> figure) {
        return subjects.stream()
                .filter(BenchSubject::isPeer)
                .map(subject -> RoundSummary.of(row, subject.name(), measurements))
                .filter(peer -> !peer.isEmpty())
                .min(Comparator.comparingDouble(peer -> peer.median(figure)))
                .flatMap(best -> best.equals(figures)
                        ? Optional.of("1")
                        : figures.over(best, figure).map(ratios -> ratios.text(/* decimals= */ 2)))
                .orElse(NONE);
    }

    private static String format(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
