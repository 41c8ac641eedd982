package io.headgate.console.pages;

import io.headgate.configuration.tls.HttpUrls;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.Href;
import io.headgate.console.data.RecentErrors;
import io.headgate.console.data.RowGroup;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Summarises the recent errors of a host or a route by status, reason and cause. Stateless. */
final class ErrorReasons {
    private static final int MAX_ROWS = 5;

    private ErrorReasons() {}

    /**
     * Returns the most frequent reasons.
     *
     * @param route empty for all routes of the host
     */
    static DataTable<RowGroup> table(PageRequest request, FleetSnapshot fleet, String host, String route) {
        List<DataRow> errors = fleet.errors().all().stream()
                .filter(row -> row.text("host").equals(host))
                .filter(row -> route.isEmpty() || row.text("route").equals(route))
                .toList();
        List<RowGroup> reasons = RowGroup.of(errors, "status", "reason", "detail").stream()
                .sorted(Comparator.comparing((RowGroup reason) -> !isCurrent(reason, request.now()))
                        .thenComparingInt(reason -> -reason.rows().size()))
                .limit(MAX_ROWS)
                .toList();
        Href list = Href.to("errors").with("host", host).with("route", route);
        var table = new DataTable<>("Main reasons of recent errors", reasons)
                .hint("Counted among the latest errors, which each node keeps.")
                .keyedBy(reason -> reason.text("status") + reason.text("reason") + reason.text("detail"))
                .column("Reason", reason -> reason(reason).linkedTo(list.with("q", reason.text("reason"))))
                .column("Status", ErrorReasons::status);
        if (route.isEmpty()) {
            table.column(
                    "Latest on",
                    reason -> Cell.of(reason.text("route")).linkedTo(Href.toRoute(host, reason.text("route"))));
        }
        return table.column("Latest", reason -> request.time(reason.first().time("time")))
                .number("Requests", reason -> Cell.of(reason.rows().size()));
    }

    /** A reason that still occurs comes before a more frequent one of an earlier incident. */
    private static boolean isCurrent(RowGroup reason, Instant now) {
        return !reason.first().hasPassed("time", now.minus(Duration.ofMinutes(1)));
    }

    private static Cell reason(RowGroup errors) {
        String reason = errors.text("reason");
        String endpoints = ProblemCollector.listed(errors.rows().stream()
                .map(RecentErrors::endpoint)
                .filter(id -> !id.isEmpty())
                .distinct()
                .toList());
        String note = Stream.of(
                        HttpUrls.withoutSecrets(errors.text("detail")), endpoints.isEmpty() ? "" : "at " + endpoints)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
        return Cell.of(reason.startsWith("status-") ? "from the endpoint" : reason)
                .withNote(note);
    }

    private static Cell status(RowGroup errors) {
        return ErrorsPage.status(errors.first().count("status"), errors.text("reason"), "")
                .withNote("");
    }
}
