package io.headgate.bench.proxy;

import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.RoundMeasurement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Collects the signs of starvation and connection churn that medians hide. Void rounds count too. Confined to one
 * thread.
 */
final class ContentionReport {
    private record Line(String row, String subject) {}

    private record Totals(double maxMicros, long errors, long connections) {
        Totals plus(Totals other) {
            return new Totals(
                    Math.max(maxMicros, other.maxMicros), errors + other.errors, connections + other.connections);
        }

        List<String> cells(Line line) {
            return List.of(
                    line.row(),
                    line.subject(),
                    String.format(Locale.ROOT, "%.0f", maxMicros),
                    Long.toString(errors),
                    Long.toString(connections));
        }
    }

    private final Map<Line, Totals> totals = new LinkedHashMap<>();

    /** Adds a round, unless it is a warm-up. */
    void add(RoundMeasurement measured, long backendConnections) {
        if (measured.round() > 0) {
            totals.merge(
                    new Line(measured.row(), measured.subject()),
                    new Totals(measured.load().maxMicros(), measured.load().errors(), backendConnections),
                    Totals::plus);
        }
    }

    ResultTable table() {
        return new ResultTable(
                /* labels= */ 2,
                List.of("row", "subject", "max µs", "errors", "new backend connections"),
                totals.entrySet().stream()
                        .map(each -> each.getValue().cells(each.getKey()))
                        .toList());
    }
}
