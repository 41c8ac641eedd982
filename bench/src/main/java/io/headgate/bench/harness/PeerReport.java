package io.headgate.bench.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Formats a benchmark's results as tables: medians over the valid rounds, and Headgate's ratio to each peer. */
public record PeerReport(
        List<String> rows, List<? extends BenchSubject> subjects, List<RoundMeasurement> measurements) {
    private static final double MEBIBYTE = 1024 * 1024;
    private static final String NONE = "-";
    private static final List<String> HEADER =
            List.of("row", "subject", "CPU µs/op", "op/s", "p50 µs", "p99 µs", "RSS MiB", "void");
    private static final List<String> RATIOS = List.of("row", "subject", "to", "CPU", "op/s", "p50", "p99");
    private static final List<ToDoubleFunction<RoundMeasurement>> COMPARED = List.of(
            RoundMeasurement::cpuMicros,
            each -> each.load().requestsPerSecond(),
            each -> each.load().p50Micros(),
            each -> each.load().p99Micros());

    public PeerReport {
        rows = List.copyOf(rows);
        subjects = List.copyOf(subjects);
        measurements = List.copyOf(measurements);
    }

    public ResultTable table() {
        var lines = new ArrayList<List<String>>();
        for (var row : rows) {
            for (var subject : subjects) {
                lines.add(line(row, subject.name()));
            }
        }
        return new ResultTable(/* labels= */ 2, HEADER, lines);
    }

    private List<String> line(String row, String subject) {
        var figures = RoundSummary.of(row, subject, measurements);
        var line = new ArrayList<>(List.of(row, subject));
        if (figures.isEmpty()) {
            while (line.size() < HEADER.size() - 1) {
                line.add(NONE);
            }
        } else {
            line.add(figures.spread(RoundMeasurement::cpuMicros).text(/* decimals= */ 1));
            line.add(figures.spread(each -> each.load().requestsPerSecond()).text(/* decimals= */ 1));
            line.add(format("%.0f", figures.median(each -> each.load().p50Micros())));
            line.add(figures.spread(each -> each.load().p99Micros()).text(/* decimals= */ 0));
            line.add(format("%.0f", figures.median(RoundMeasurement::residentBytes) / MEBIBYTE));
        }
        line.add(Long.toString(figures.voided()));
        return line;
    }

    /** A line for each row, Headgate and peer of which there are figures. */
    public ResultTable ratios() {
        var lines = new ArrayList<List<String>>();
        for (var row : rows) {
            for (var subject : subjects) {
                for (var peer : subjects) {
                    var own = RoundSummary.of(row, subject.name(), measurements);
                    var its = RoundSummary.of(row, peer.name(), measurements);
                    if (!subject.isPeer() && peer.isPeer() && !own.isEmpty() && !its.isEmpty()) {
                        var line = new ArrayList<>(List.of(row, subject.name(), peer.name()));
                        COMPARED.forEach(figure -> line.add(format("%.2f", own.median(figure) / its.median(figure))));
                        lines.add(line);
                    }
                }
            }
        }
        return new ResultTable(/* labels= */ 3, RATIOS, lines);
    }

    private static String format(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
