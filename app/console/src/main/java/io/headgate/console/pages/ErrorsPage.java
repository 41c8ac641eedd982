package io.headgate.console.pages;

import io.headgate.configuration.tls.HttpUrls;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.Href;
import io.headgate.console.data.RecentErrors;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.InputForm;
import io.headgate.console.view.PageView;
import io.headgate.proxy.message.LocalResponse;
import java.util.List;
import java.util.Map;

/** The latest requests that failed, or were rejected or cancelled. Stateless. */
final class ErrorsPage {
    /** The parameters that select rows by the exact value of the column with the same name. */
    static final List<String> FILTERS = List.of("host", "route");

    private ErrorsPage() {}

    static PageView render(PageRequest request) throws InterruptedException {
        Map<String, String> filter = request.parameters(FILTERS);
        List<DataRow> errors = request.search(
                request.fleet().errors().all().stream()
                        .filter(row -> matches(row, filter))
                        .toList(),
                row -> row.searchText(
                        "node",
                        "client",
                        "host",
                        "route",
                        "pool",
                        "endpoint",
                        "status",
                        "reason",
                        "method",
                        "path",
                        "requested_host",
                        "user_name",
                        "detail"));
        return new PageView("Traffic")
                .subtitle("The latest requests that failed, or were rejected or cancelled.")
                .add(TrafficPages.tabs(request))
                .add(InputForm.query("")
                        .add(
                                InputForm.Field.optional("q", "Search by status, cause, path, user or client", ""),
                                request.parameter("q"))
                        .add(InputForm.Field.optional("host", "Host", ""), request.parameter("host"))
                        .add(InputForm.Field.optional("route", "Route", ""), request.parameter("route"))
                        .submit("Search", "errors"))
                .add(table(request, errors).ifEmpty("No recent error matches."));
    }

    private static boolean matches(DataRow row, Map<String, String> filter) {
        String host = filter.get("host");
        String route = filter.get("route");
        return (host == null
                        || host.equalsIgnoreCase(row.text("host"))
                        || host.equalsIgnoreCase(row.text("requested_host").replaceFirst(":[0-9]+$", "")))
                && (route == null || route.equals(row.text("route")));
    }

    static DataTable<DataRow> table(PageRequest request, List<DataRow> errors) {
        return new DataTable<>("Recent errors", errors)
                .paged(request.self(), "errors")
                .keyedBy(row -> row.text("node") + row.text("time"))
                .column("Time", row -> request.time(row.time("time")).withNote(row.text("node")))
                .column(
                        "Request",
                        row -> Cell.code((row.text("method") + " " + row.text("requested_host") + row.text("path"))
                                        .strip())
                                .withNote(origin(row.text("client"), row.text("user_name"))))
                .column(
                        "Status",
                        row -> status(
                                row.count("status"), row.text("reason"), HttpUrls.withoutSecrets(row.text("detail"))))
                .column(
                        "Route",
                        row -> route(row.text("host"), row.text("route")).withNote(row.text("host")))
                .column("Endpoint", ErrorsPage::endpointOf)
                .number("Duration", row -> TrafficTables.latency(row.decimal("duration_millis")));
    }

    static Cell route(String host, String name) {
        return name.isEmpty() ? Cell.UNKNOWN : Cell.of(name).linkedTo(Href.toRoute(host, name));
    }

    static String origin(String client, String user) {
        return "from " + client + (user.isEmpty() ? "" : " as " + user);
    }

    /** Returns a status with its reason code and its cause in words, either of which may be empty. */
    static Cell status(long status, String reason, String detail) {
        StatusLevel level = status >= 500
                ? StatusLevel.BAD
                : status >= 400 || (!reason.isEmpty() && !LocalResponse.isConfigured(reason))
                        ? StatusLevel.WARNING
                        : StatusLevel.GOOD;
        String code = reason.startsWith("status-") ? "from the endpoint" : reason;
        return Cell.badge(level, status == 0 ? "none" : Long.toString(status))
                .withNote(detail.isEmpty() ? code : code + ": " + detail);
    }

    private static Cell endpointOf(DataRow error) {
        String id = RecentErrors.endpoint(error);
        Cell cell = id.isEmpty() ? Cell.UNKNOWN : Cell.code(id).linkedTo(Href.toEndpoint(error.text("pool"), id));
        return cell.withNote(error.has("pool") ? "pool " + error.text("pool") : "");
    }
}
