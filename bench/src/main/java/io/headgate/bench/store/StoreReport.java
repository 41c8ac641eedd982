package io.headgate.bench.store;

import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.RoundSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * Formats the store benchmark's results as a table: one line per scenario and subject, with medians over the valid
 * rounds.
 */
record StoreReport(List<String> rows, List<StoreSubject> subjects, List<RoundMeasurement> measurements) {
    private static final double MEBIBYTE = 1024 * 1024;
    private static final String NONE = "-";
    private static final List<String> HEADER = List.of(
            "row",
            "subject",
            "CPU µs/op",
            "to etcd",
            "user",
            "op/s",
            "to etcd",
            "p50 µs",
            "p99 µs",
            "to etcd",
            "RSS MiB",
            "to etcd",
            "void");

    StoreReport {
        rows = List.copyOf(rows);
        subjects = List.copyOf(subjects);
        measurements = List.copyOf(measurements);
    }

    ResultTable table() {
        var lines = new ArrayList<List<String>>();
        for (var row : rows) {
            for (var subject : subjects) {
                lines.add(line(row, subject));
            }
        }
        return new ResultTable(/* labels= */ 2, HEADER, lines);
    }

    private List<String> line(String row, StoreSubject subject) {
        var figures = RoundSummary.of(row, subject.name(), measurements);
        var line = new ArrayList<>(List.of(row, subject.name()));
        if (figures.isEmpty()) {
            while (line.size() < HEADER.size() - 1) {
                line.add(NONE);
            }
        } else {
            line.add(figures.spread(RoundMeasurement::cpuMicros).text(/* decimals= */ 1));
            line.add(ratio(row, figures, RoundMeasurement::cpuMicros));
            line.add(format("%.0f%%", 100 * figures.median(each -> each.cpu().userShare())));
            line.add(figures.spread(StoreReport::perSecond).text(/* decimals= */ 0));
            line.add(ratio(row, figures, StoreReport::perSecond));
            line.add(format("%.0f", figures.median(each -> each.load().p50Micros())));
            line.add(figures.spread(StoreReport::p99).text(/* decimals= */ 0));
            line.add(ratio(row, figures, StoreReport::p99));
            line.add(format("%.1f", figures.median(RoundMeasurement::residentBytes) / MEBIBYTE));
            line.add(ratio(row, figures, RoundMeasurement::residentBytes));
        }
        line.add(Long.toString(figures.voided()));
        return line;
    }

    private String ratio(String row, RoundSummary own, ToDoubleFunction<RoundMeasurement> figure) {
        return subjects.stream()
                .filter(StoreSubject::isPeer)
                .map(peer -> RoundSummary.of(row, peer.name(), measurements))
                .filter(peer -> !peer.isEmpty())
                .findFirst()
                .map(peer -> format("%.2f", own.median(figure) / peer.median(figure)))
                .orElse(NONE);
    }

    private static double perSecond(RoundMeasurement measurement) {
        return measurement.load().requestsPerSecond();
    }

    private static double p99(RoundMeasurement measurement) {
        return measurement.load().p99Micros();
    }

    private static String format(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
