package io.headgate.console.pages;

import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.Href;
import io.headgate.console.data.RecentErrors;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.InputForm;
import io.headgate.console.view.PageView;
import java.util.List;

/** The latest requests that failed, or were rejected or cancelled. Stateless. */
final class ErrorsPage {
    private ErrorsPage() {}

    static PageView render(PageRequest request) throws InterruptedException {
        FleetSnapshot fleet = request.fleet();
        List<DataRow> errors = request.search(
                fleet.errors().all(),
                row -> row.searchText("node", "client", "host", "route", "pool", "endpoint", "status", "reason"));
        return new PageView("Traffic")
                .subtitle("The latest requests that failed, or were rejected or cancelled.")
                .add(TrafficPages.tabs(request))
                .add(InputForm.search(request.self(), "Search by status, reason, route, endpoint or client"))
                .add(table(request, errors).ifEmpty("No recent error matches."));
    }

    static DataTable<DataRow> table(PageRequest request, List<DataRow> errors) {
        return new DataTable<>("Recent errors", errors)
                .paged(request.self(), "errors")
                .keyedBy(row -> row.text("node") + row.text("time"))
                .column("Time", row -> request.time(row.time("time")).withNote(row.text("node")))
                .column("Status", ErrorsPage::status)
                .column("Route", row -> Cell.of(row.text("route")).withNote(row.text("host")))
                .column("Endpoint", ErrorsPage::endpointOf)
                .column("Client", row -> Cell.code(row.text("client")))
                .number("Duration", row -> TrafficTables.latency(row.decimal("duration_millis")));
    }

    private static Cell status(DataRow error) {
        long status = error.count("status");
        String reason = error.text("reason");
        return Cell.badge(
                        status >= 500 ? StatusLevel.BAD : StatusLevel.WARNING,
                        status == 0 ? "none" : Long.toString(status))
                .withNote(reason.startsWith("status-") ? "from the endpoint" : reason);
    }

    private static Cell endpointOf(DataRow error) {
        String id = RecentErrors.endpoint(error);
        Cell cell = id.isEmpty() ? Cell.UNKNOWN : Cell.code(id).linkedTo(Href.toEndpoint(error.text("pool"), id));
        return cell.withNote(error.has("pool") ? "pool " + error.text("pool") : "");
    }
}
