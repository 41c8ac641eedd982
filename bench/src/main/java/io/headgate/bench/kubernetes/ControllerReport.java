package io.headgate.bench.kubernetes;

import io.headgate.bench.harness.ResultTable;
import java.util.List;
import java.util.Locale;

/** Formats the results that {@code ComparisonReport} does not cover. */
record ControllerReport(List<RoutePropagation> propagations, List<RouteChurn> churns) {
    private static final double MEBIBYTE = 1024 * 1024;

    ResultTable propagationTable() {
        return new ResultTable(
                /* labels= */ 1,
                List.of("subject", "routes", "created", "p50 ms", "to peer", "p99 ms"),
                propagations.stream().map(this::line).toList());
    }

    private List<String> line(RoutePropagation measured) {
        double median = measured.quantileMillis(0.5);
        String toPeer = propagations.stream()
                .filter(other -> other.subject().isPeer() && other.existingRoutes() == measured.existingRoutes())
                .findFirst()
                .map(peer -> format("%.3f", median / peer.quantileMillis(0.5)))
                .orElse("-");
        return List.of(
                measured.subject().name(),
                Integer.toString(measured.existingRoutes()),
                Integer.toString(measured.times().count()),
                format("%.1f", median),
                toPeer,
                format("%.1f", measured.quantileMillis(0.99)));
    }

    ResultTable churnTable() {
        return new ResultTable(
                /* labels= */ 1,
                List.of("subject", "routes", "changes", "CPU s", "RSS MiB", "peak MiB", "requests", "failed"),
                churns.stream().map(ControllerReport::line).toList());
    }

    private static List<String> line(RouteChurn churn) {
        return List.of(
                churn.subject().name(),
                Integer.toString(churn.routes()),
                Integer.toString(churn.changes()),
                format("%.1f", churn.cpu().nanos() / 1e9),
                format("%.0f", churn.residentBytes() / MEBIBYTE),
                format("%.0f", churn.peakResidentBytes() / MEBIBYTE),
                Long.toString(churn.requests().completed() + churn.requests().errors()),
                Long.toString(churn.requests().errors()));
    }

    /** Headgate must not fail a request; a peer's failures are only a result. */
    List<String> problems() {
        return churns.stream()
                .filter(churn -> !churn.subject().isPeer() && churn.requests().errors() > 0)
                .map(churn ->
                        churn.subject().name() + " failed " + churn.requests().errors() + " requests during changes")
                .toList();
    }

    private static String format(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
