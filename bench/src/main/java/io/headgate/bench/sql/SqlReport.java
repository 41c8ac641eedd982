package io.headgate.bench.sql;

import io.headgate.bench.harness.Contender;
import io.headgate.bench.harness.Figures;
import io.headgate.bench.harness.Measurement;
import io.headgate.bench.harness.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** The comparison of databases as tables: medians over the rounds that are figures, and Headgate's over each peer's. */
record SqlReport(List<String> rows, List<? extends Contender> subjects, List<Measurement> measurements) {
    private static final double MEBIBYTE = 1024 * 1024;
    private static final String NONE = "-";
    private static final List<String> HEADER =
            List.of("row", "subject", "CPU µs/op", "op/s", "p50 µs", "p99 µs", "RSS MiB", "void");
    private static final List<String> RATIOS = List.of("row", "subject", "to", "CPU", "op/s", "p50", "p99");
    private static final List<ToDoubleFunction<Measurement>> COMPARED = List.of(
            Measurement::cpuMicros,
            each -> each.load().requestsPerSecond(),
            each -> each.load().p50Micros(),
            each -> each.load().p99Micros());

    SqlReport {
        rows = List.copyOf(rows);
        subjects = List.copyOf(subjects);
        measurements = List.copyOf(measurements);
    }

    Table table() {
        var lines = new ArrayList<List<String>>();
        for (var row : rows) {
            for (var subject : subjects) {
                lines.add(line(row, subject.name()));
            }
        }
        return new Table(/* labels= */ 2, HEADER, lines);
    }

    private List<String> line(String row, String subject) {
        var figures = Figures.of(row, subject, measurements);
        var line = new ArrayList<>(List.of(row, subject));
        if (figures.isEmpty()) {
            while (line.size() < HEADER.size() - 1) {
                line.add(NONE);
            }
        } else {
            line.add(figures.spread(Measurement::cpuMicros).text(/* decimals= */ 1));
            line.add(figures.spread(each -> each.load().requestsPerSecond()).text(/* decimals= */ 1));
            line.add(format("%.0f", figures.median(each -> each.load().p50Micros())));
            line.add(figures.spread(each -> each.load().p99Micros()).text(/* decimals= */ 0));
            line.add(format("%.0f", figures.median(Measurement::residentBytes) / MEBIBYTE));
        }
        line.add(Long.toString(figures.voided()));
        return line;
    }

    /** A line for each row, Headgate and peer of which there are figures. */
    Table ratios() {
        var lines = new ArrayList<List<String>>();
        for (var row : rows) {
            for (var subject : subjects) {
                for (var peer : subjects) {
                    var own = Figures.of(row, subject.name(), measurements);
                    var its = Figures.of(row, peer.name(), measurements);
                    if (!subject.isPeer() && peer.isPeer() && !own.isEmpty() && !its.isEmpty()) {
                        var line = new ArrayList<>(List.of(row, subject.name(), peer.name()));
                        COMPARED.forEach(figure -> line.add(format("%.2f", own.median(figure) / its.median(figure))));
                        lines.add(line);
                    }
                }
            }
        }
        return new Table(/* labels= */ 3, RATIOS, lines);
    }

    private static String format(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
