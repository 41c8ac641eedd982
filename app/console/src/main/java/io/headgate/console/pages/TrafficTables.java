package io.headgate.console.pages;

import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.console.data.EndpointSummary;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.HostSummary;
import io.headgate.console.data.Href;
import io.headgate.console.data.PoolSummary;
import io.headgate.console.data.RouteSummary;
import io.headgate.console.data.RowGroup;
import io.headgate.console.view.Button;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import java.util.List;

/** The tables of listeners, hosts, routes, pools and endpoints, which several pages show. */
record TrafficTables(PageRequest request, FleetSnapshot fleet) {
    private static final int MAX_POOL_LINKS = 5;

    /** For the tables that share a page. */
    private static final int SUMMARY_ROWS = 10;

    DataTable<RowGroup> listeners(List<RowGroup> listeners) {
        return new DataTable<>("Listeners", listeners)
                .paged(request.self(), "listeners", SUMMARY_ROWS)
                .keyedBy(group -> group.text("name"))
                .column("Listener", group -> link("listener", group.text("name")))
                .column("Protocol", group -> Cell.of(group.text("protocol")))
                .column("Address", group -> Cell.code(group.text("bind")))
                .number("Open", group -> Cell.of(group.sum("open")))
                .number("Accepted", group -> Cell.of(group.sum("accepted")))
                .number("Requests", group -> Cell.of(group.sum("requests")));
    }

    DataTable<HostSummary> hosts(List<HostSummary> hosts) {
        return new DataTable<>("Hosts", hosts)
                .paged(request.self(), "hosts", SUMMARY_ROWS)
                .keyedBy(HostSummary::id)
                .column("Host", host -> link("host", host.id()))
                .column(
                        "Listeners",
                        host -> Cell.of(ProblemCollector.listed(host.config().listeners())))
                .number("Routes", host -> Cell.of(host.routes().size()))
                .number("Responses", host -> Cell.of(host.responses()))
                .number("5xx", host -> Cell.of(Formats.percent(host.serverErrors(), host.responses())));
    }

    DataTable<RouteSummary> routes(String title, List<RouteSummary> routes) {
        boolean isOneHost = request.self().page().equals("host");
        var table = new DataTable<>(title, routes)
                .paged(request.self(), "routes")
                .keyedBy(route -> route.host() + " " + route.config().name())
                .column("Route", route -> Cell.of(route.config().name()).withNote(route.conditions()));
        return (isOneHost ? table : table.column("Host", route -> link("host", route.host())))
                .column("Action", this::action)
                .number("Responses", route -> Cell.of(route.responses()))
                .number("5xx", route -> Cell.of(Formats.percent(route.serverErrors(), route.responses())))
                .number(
                        "p99, worst node",
                        route -> latency(
                                route.nodes() == null ? 0 : route.nodes().max("latency_p99_millis")));
    }

    private Cell action(RouteSummary route) {
        Cell action = Cell.of(route.nodes() == null ? "" : route.nodes().text("action"));
        List<String> pools = route.config().pools();
        if (pools.size() == 1) {
            return action.linkedTo(Href.to("pool", pools.getFirst()))
                    .withNote(fleet.pool(pools.getFirst())
                            .map(pool -> fraction(pool) + " available")
                            .orElse(""));
        }
        return action.withButtons(pools.stream()
                .limit(MAX_POOL_LINKS)
                .map(pool -> Button.of(pool, Href.to("pool", pool)))
                .toList());
    }

    DataTable<PoolSummary> pools(List<PoolSummary> pools) {
        return new DataTable<>("Pools", pools)
                .paged(request.self(), "pools", SUMMARY_ROWS)
                .keyedBy(PoolSummary::name)
                .column("Pool", pool -> link("pool", pool.name()))
                .column("Available endpoints", TrafficTables::availability)
                .column("Policy", pool -> Cell.of(pool.nodes().text("policy")))
                .number("Attempts", pool -> Cell.of(pool.requests()))
                .number("Failed", pool -> Cell.of(pool.failures()));
    }

    static Cell availability(PoolSummary pool) {
        return Cell.badge(pool.level(), fraction(pool))
                .withNote(
                        pool.nodes().sum("panic_workers") > 0
                                ? "Panic mode: unavailable endpoints get traffic too"
                                : "");
    }

    private static String fraction(PoolSummary pool) {
        return Formats.count(pool.available()) + " of "
                + Formats.count(pool.endpoints().size());
    }

    DataTable<EndpointSummary> endpoints(List<EndpointSummary> endpoints) {
        boolean isOnePool = request.self().page().equals("pool");
        var table = new DataTable<>("Endpoints", endpoints)
                .paged(request.self(), "endpoints")
                .keyedBy(EndpointSummary::searchText)
                .ifEmpty("No endpoint matches.")
                .column("Endpoint", each -> Cell.code(each.id()).linkedTo(Href.toEndpoint(each.pool(), each.id())));
        return (isOnePool ? table : table.column("Pool", each -> link("pool", each.pool())))
                .column("Health", TrafficTables::health)
                .number("Weight", each -> Cell.of(each.nodes().first().count("weight")))
                .number("In flight", each -> Cell.of(each.nodes().sum("in_flight")))
                .number("Attempts", each -> Cell.of(each.attempts()))
                .number("Failed", each -> Cell.of(each.failures()))
                .number("Latency", each -> latency(each.nodes().max("latency_millis")))
                .buttons(this::drainButton);
    }

    static Cell health(EndpointSummary endpoint) {
        return Cell.badge(endpoint.level(), endpoint.state()).withNote(endpoint.reason());
    }

    /** The status reports an unknown latency as 0. */
    static Cell latency(double millis) {
        return millis > 0 ? Cell.of(Formats.millis(millis)) : Cell.UNKNOWN;
    }

    List<Button> drainButton(EndpointSummary endpoint) {
        if (!endpoint.nodes().first().flag("configured")) {
            return List.of();
        }
        ConsoleAction action = endpoint.isDrained() ? ConsoleAction.RESTORE_ENDPOINT : ConsoleAction.DRAIN_ENDPOINT;
        return action.button(request, endpoint.id(), endpoint.pool());
    }

    private static Cell link(String page, String name) {
        return Cell.of(name).linkedTo(Href.to(page, name));
    }
}
