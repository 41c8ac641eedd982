package io.headgate.console.pages;

import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.EndpointSummary;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.HostSummary;
import io.headgate.console.data.Href;
import io.headgate.console.data.PoolSummary;
import io.headgate.console.data.RouteSummary;
import io.headgate.console.data.RowGroup;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Button;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.systables.TrafficKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The tables of listeners, hosts, routes, pools and endpoints, which several pages show. */
record TrafficTables(PageRequest request, FleetSnapshot fleet) {
    private static final int MAX_POOL_LINKS = 5;
    private static final int MAX_NAMED_ENDPOINTS = 2;

    /** For the tables that share a page. */
    private static final int SUMMARY_ROWS = 10;

    DataTable<RowGroup> listeners(List<RowGroup> listeners) {
        return new DataTable<>("Listeners", listeners)
                .paged(request.self(), "listeners", SUMMARY_ROWS)
                .keyedBy(group -> group.text("name"))
                .column("Listener", group -> link("listener", group.text("name")))
                .column("Protocol", group -> Cell.of(protocol(group.first())))
                .column("Address", group -> Cell.code(group.text("bind")))
                .number("Open", group -> Cell.of(group.sum("open")))
                .number("Accepted since start", group -> Cell.of(group.sum("accepted")))
                .number("Requests since start", group -> Cell.of(group.sum("requests")));
    }

    /** Returns the protocol of a listener, with a note if it serves HTTP/3. */
    static String protocol(DataRow listener) {
        return listener.text("protocol") + (listener.flag("http3") ? " with HTTP/3" : "");
    }

    DataTable<HostSummary> hosts(List<HostSummary> hosts) {
        var table = new DataTable<>("Hosts", hosts)
                .paged(request.self(), "hosts", SUMMARY_ROWS)
                .keyedBy(HostSummary::id)
                .column(
                        "Host",
                        host -> link("host", host.id())
                                .withNote(ProblemCollector.listed(host.config().listeners())))
                .number("Routes", TrafficTables::routeCount);
        return RateCells.responses(table, HostSummary::traffic);
    }

    /** One failing route may be a small share of its host's traffic. */
    private static Cell routeCount(HostSummary host) {
        long affected = host.routes().stream()
                .takeWhile(route -> route.level() != StatusLevel.GOOD)
                .count();
        return affected == 0
                ? Cell.of(host.routes().size())
                : Cell.badge(
                                host.level(),
                                Formats.count(affected) + " of "
                                        + Formats.count(host.routes().size()))
                        .withNote("with errors");
    }

    /** Returns the traffic of a route on each node; no rows if there is only one node. */
    DataTable<DataRow> responsesByNode(@Nullable RowGroup nodes, TrafficKey key) {
        List<DataRow> rows = nodes == null || nodes.rows().size() == 1 ? List.of() : nodes.rows();
        return RateCells.responses(
                new DataTable<>("On each node", rows)
                        .paged(request.self(), "nodes")
                        .column("Node", request::nodeOf),
                row -> fleet.traffic().on(row.text("node"), key));
    }

    DataTable<RouteSummary> routes(String title, List<RouteSummary> routes) {
        boolean isOneHost = request.self().page().equals("host");
        var table = new DataTable<>(title, routes)
                .paged(request.self(), "routes")
                .keyedBy(route -> route.host() + " " + route.config().name())
                .column(
                        "Route",
                        route -> Cell.of(route.config().name())
                                .linkedTo(Href.toRoute(
                                        route.host(), route.config().name()))
                                .withNote(route.conditions()));
        if (!isOneHost) {
            table.column("Host", route -> link("host", route.host()));
        }
        return RateCells.responses(
                table.column("Access", new RouteProtection(request, fleet)::summary)
                        .column("Action", this::action),
                RouteSummary::traffic);
    }

    Cell action(RouteSummary route) {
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
        var table = new DataTable<>("Pools", pools)
                .paged(request.self(), "pools", SUMMARY_ROWS)
                .keyedBy(PoolSummary::name)
                .column(
                        "Pool",
                        pool -> link("pool", pool.name()).withNote(pool.nodes().text("policy")))
                .column("Available endpoints", TrafficTables::availability);
        return RateCells.attempts(table, PoolSummary::traffic);
    }

    static Cell availability(PoolSummary pool) {
        Cell badge = Cell.badge(pool.level(), fraction(pool));
        if (pool.nodes().sum("panic_workers") > 0) {
            return badge.withNote("Panic mode: unavailable endpoints get traffic too");
        }
        // The endpoints with problems come first.
        List<String> problems = pool.endpoints().stream()
                .limit(MAX_NAMED_ENDPOINTS + 1)
                .filter(endpoint -> endpoint.level().compareTo(StatusLevel.WARNING) <= 0)
                .map(endpoint -> endpoint.id() + " is " + endpoint.state())
                .toList();
        return badge.withNote(
                problems.size() > MAX_NAMED_ENDPOINTS
                        ? String.join(", ", problems.subList(0, MAX_NAMED_ENDPOINTS)) + ", and more"
                        : String.join(", ", problems));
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
                .column(
                        "Endpoint",
                        each -> Cell.code(each.id())
                                .linkedTo(Href.toEndpoint(each.pool(), each.id()))
                                .withNote("weight " + each.nodes().first().count("weight")));
        if (!isOnePool) {
            table.column("Pool", each -> link("pool", each.pool()));
        }
        table.column("Health", TrafficTables::health)
                .number("In flight", each -> Cell.of(each.nodes().sum("in_flight")));
        return RateCells.attempts(table, EndpointSummary::traffic).buttons(this::drainButton);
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
