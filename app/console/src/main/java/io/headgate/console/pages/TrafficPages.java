package io.headgate.console.pages;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.RouteTimeouts;
import io.headgate.configuration.yaml.DurationBounds;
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
import io.headgate.console.view.Banner;
import io.headgate.console.view.Button;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.InputForm;
import io.headgate.console.view.PageView;
import io.headgate.console.view.Tabs;
import io.headgate.systables.TrafficKey;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pages that lead from a listener through its hosts, routes and pools to an endpoint. Stateless. */
final class TrafficPages {
    private static final String SINCE_START = "since the nodes started";

    private TrafficPages() {}

    static Tabs tabs(PageRequest request) {
        String page = request.self().page();
        return new Tabs("Traffic views")
                .add("Routing", Href.to("traffic"), page.equals("traffic"))
                .add("Recent errors", Href.to("errors"), page.equals("errors"))
                .add("Live requests", Href.to("tail"), page.equals("tail") || page.equals("paused"))
                .add("Explain", Href.to("explain"), page.equals("explain"));
    }

    static PageView all(PageRequest request) throws InterruptedException {
        FleetSnapshot fleet = request.fleet();
        var tables = new TrafficTables(request, fleet);
        PageView view = new PageView("Traffic")
                .subtitle(RateCells.WINDOW)
                .add(tabs(request))
                .add(InputForm.search(request.self(), "Search hosts, routes, pools and endpoints"));
        String query = request.parameter("q");
        if (query.isBlank()) {
            return view.add(tables.listeners(RowGroup.of(fleet.rows().rows("listeners"), "name")))
                    .addUnlessEmpty(tables.hosts(fleet.hosts()))
                    .addUnlessEmpty(tables.pools(fleet.pools()));
        }
        List<DataTable<?>> found = List.of(
                tables.hosts(request.search(fleet.hosts(), HostSummary::searchText)),
                tables.routes("Routes", fleet.findRoutes(query)),
                tables.pools(request.search(fleet.pools(), pool -> pool.name().toLowerCase(Locale.ROOT))),
                tables.endpoints(fleet.findEndpoints(query)));
        found.forEach(view::addUnlessEmpty);
        return found.stream().allMatch(DataTable::isEmpty)
                ? view.add(new Banner(StatusLevel.NEUTRAL, "No host, route, pool or endpoint matches."))
                : view;
    }

    static PageView listener(PageRequest request) throws InterruptedException {
        String name = request.parameter("name");
        FleetSnapshot fleet = request.fleet();
        List<DataRow> nodes = fleet.rows().where("listeners", "name", name);
        if (nodes.isEmpty()) {
            throw PageRequest.notFound("listener", name);
        }
        var tables = new TrafficTables(request, fleet);
        var onEachNode = new DataTable<>("On each node", nodes)
                .paged(request.self(), "nodes")
                .column("Node", request::nodeOf)
                .column("Address", row -> Cell.code(row.text("bind")))
                .number("Open", row -> Cell.of(row.count("open")))
                .number("Accepted", row -> Cell.of(row.count("accepted")))
                .number("Refused", row -> Cell.of(row.count("refused")))
                .number("TLS failures", row -> Cell.of(row.count("tls_failures")));
        if (nodes.stream().anyMatch(row -> row.flag("http3"))) {
            onEachNode = onEachNode
                    .number("HTTP/3 connections", row -> Cell.of(row.count("http3_connections")))
                    .number("HTTP/3 requests", row -> Cell.of(row.count("http3_requests")));
        }
        return new PageView("Listener " + name)
                .subtitle("Protocol " + TrafficTables.protocol(nodes.getFirst()))
                .add(onEachNode)
                .addUnlessEmpty(tables.hosts(fleet.hostsOn(name)))
                .addUnlessEmpty(tables.pools(layer4Pools(fleet, name)));
    }

    private static List<PoolSummary> layer4Pools(FleetSnapshot fleet, String listener) {
        Configuration configuration = fleet.configuration();
        List<ListenerConfig> listeners = configuration == null ? List.of() : configuration.listeners();
        return listeners.stream()
                .flatMap(each -> each.name().equals(listener) && each instanceof ListenerConfig.Layer4 layer4
                        ? layer4.pools().stream()
                        : Stream.empty())
                .flatMap(pool -> fleet.pool(pool).stream())
                .toList();
    }

    static PageView host(PageRequest request) throws InterruptedException {
        String name = request.parameter("name");
        FleetSnapshot fleet = request.fleet();
        HostSummary host = fleet.host(name).orElseThrow(() -> PageRequest.notFound("host", name));
        var tables = new TrafficTables(request, fleet);
        HostConfig config = host.config();
        return new PageView("Host " + name)
                .subtitle(RateCells.WINDOW)
                .buttons(requestButtons(Map.of("host", name)))
                .buttons(ConfigurationPages.definition(request, "hosts/" + name))
                .add(RateCells.responseCards(host.traffic()))
                .addUnlessEmpty(ErrorReasons.table(request, fleet, name, ""))
                .add(TrafficCharts.of(request, TrafficKey.host(name)))
                .addUnlessEmpty(tables.routes("Routes", host.routes()))
                .addUnlessEmpty(tables.pools(pools(fleet, config.pools())))
                .add(Cards.facts()
                        .add("Listeners", Cell.of(ProblemCollector.listed(config.listeners())))
                        .add(
                                "Aliases",
                                Cell.of(ProblemCollector.listed(config.aliases().stream()
                                        .map(String::valueOf)
                                        .toList())))
                        .add("Route order", Cell.of(config.routeOrder().word()))
                        .add("Responses", Cell.of(host.responses()).withNote(SINCE_START)))
                .addUnlessEmpty(new DataTable<>("DNS", host.dnsSites())
                        .column("Site", site -> Cell.of(site.text("site")))
                        .column("State", ExplainPage::siteState)
                        .column("Reason", site -> Cell.of(site.text("reason"))));
    }

    static PageView route(PageRequest request) throws InterruptedException {
        String host = request.parameter("host");
        String name = request.parameter("name");
        FleetSnapshot fleet = request.fleet();
        RouteSummary route =
                fleet.route(host, name).orElseThrow(() -> PageRequest.notFound("route", name + " of host " + host));
        var tables = new TrafficTables(request, fleet);
        TrafficKey key = TrafficKey.route(host, name);
        return new PageView("Route " + name)
                .subtitle(RateCells.WINDOW)
                .buttons(requestButtons(Map.of("host", host, "route", name)))
                .buttons(ConfigurationPages.definition(request, "hosts/" + host))
                .add(Cards.facts()
                        .add("Host", Cell.of(host).linkedTo(Href.to("host", host)))
                        .add("Matches", Cell.of(route.conditions()))
                        .add("Action", tables.action(route))
                        .add("Timeout", timeouts(route))
                        .add("Responses", Cell.of(route.responses()).withNote(SINCE_START)))
                .add(RateCells.responseCards(route.traffic()))
                .add(route.hasCache() ? CachePage.figures(fleet, route) : () -> "")
                .addUnlessEmpty(ErrorReasons.table(request, fleet, host, name))
                .add(route.hasCache() ? TrafficCharts.ofCachedRoute(request, key) : TrafficCharts.of(request, key))
                .add(new RouteProtection(request, fleet).tables(route))
                .addUnlessEmpty(tables.pools(pools(fleet, route.config().pools())))
                .addUnlessEmpty(tables.responsesByNode(route.nodes(), key));
    }

    private static Cell timeouts(RouteSummary route) {
        var forwarding = route.config().action().forwarding();
        if (forwarding == null) {
            return Cell.UNKNOWN;
        }
        RouteTimeouts timeouts = forwarding.timeouts();
        return Cell.of(timeout(timeouts.request(), "none"))
                .withNote("per try: " + timeout(timeouts.perTry(), "the pool's") + "; idle tunnel: "
                        + timeout(timeouts.tunnel(), "none"));
    }

    private static String timeout(@Nullable Duration timeout, String ifAbsent) {
        if (timeout == null) {
            return ifAbsent;
        }
        return timeout.equals(DurationBounds.NONE) ? "none" : DurationBounds.format(timeout);
    }

    private static List<PoolSummary> pools(FleetSnapshot fleet, List<String> names) {
        return names.stream()
                .flatMap(pool -> fleet.pool(pool).stream())
                .sorted(PoolSummary.WORST_FIRST)
                .toList();
    }

    /** Returns the links to the live requests of an object and, for a host or a route, to its recent errors. */
    private static List<Button> requestButtons(Map<String, String> filter) {
        Map<String, String> parameters = new TreeMap<>(filter);
        Button tail = Button.of("Live requests", Href.of("tail", parameters));
        return filter.containsKey("host")
                ? List.of(tail, Button.of("Recent errors", Href.of("errors", parameters)))
                : List.of(tail);
    }

    static PageView pool(PageRequest request) throws InterruptedException {
        String name = request.parameter("name");
        FleetSnapshot fleet = request.fleet();
        PoolSummary pool = fleet.pool(name).orElseThrow(() -> PageRequest.notFound("pool", name));
        var tables = new TrafficTables(request, fleet);
        return new PageView("Pool " + name)
                .subtitle(RateCells.WINDOW)
                .buttons(requestButtons(Map.of("pool", name)))
                .buttons(ConfigurationPages.definition(request, "pools/" + name))
                .add(Cards.facts()
                        .add("Available endpoints", TrafficTables.availability(pool))
                        .add("Policy", Cell.of(pool.nodes().text("policy")))
                        .add("Attempts", Cell.of(pool.requests()).withNote(SINCE_START)))
                .add(RateCells.attemptCards(pool.traffic()))
                .add(TrafficCharts.of(request, TrafficKey.pool(name)))
                .add(InputForm.search(request.self(), "Search endpoints"))
                .add(tables.endpoints(request.search(pool.endpoints(), EndpointSummary::searchText)))
                .addUnlessEmpty(tables.routes("Routes to this pool", pool.routes()));
    }

    static PageView endpoint(PageRequest request) throws InterruptedException {
        String pool = request.parameter("pool");
        String id = request.parameter("id");
        FleetSnapshot fleet = request.fleet();
        EndpointSummary endpoint =
                fleet.endpoint(pool, id).orElseThrow(() -> PageRequest.notFound("endpoint", id + " in pool " + pool));
        var tables = new TrafficTables(request, fleet);
        DataRow first = endpoint.nodes().first();
        TrafficKey key = TrafficKey.endpoint(pool, id);
        return new PageView("Endpoint " + id)
                .subtitle(RateCells.WINDOW)
                .buttons(requestButtons(Map.of("pool", pool, "endpoint", id)))
                .buttons(tables.drainButton(endpoint))
                .add(Cards.facts()
                        .add("Health", TrafficTables.health(endpoint))
                        .add("Pool", Cell.of(pool).linkedTo(Href.to("pool", pool)))
                        .add("Site", Cell.of(first.text("site")))
                        .add("Weight", Cell.of(first.count("weight")))
                        .add("Resolves to", Cell.code(String.join(" ", first.texts("name_addresses")))))
                .add(RateCells.attemptCards(endpoint.traffic()))
                .add(TrafficCharts.of(request, key))
                .add(RateCells.attempts(
                        new DataTable<>("As each node sees it", endpoint.nodes().rows())
                                .paged(request.self(), "nodes")
                                .column("Node", request::nodeOf)
                                .column("Health", row -> TrafficTables.health(EndpointSummary.ofNode(row)))
                                .number("In flight", row -> Cell.of(row.count("in_flight")))
                                .number("Connections", row -> Cell.of(row.count("open_connections"))),
                        row -> fleet.traffic().on(row.text("node"), key)))
                .add(ErrorsPage.table(request, fleet.errors().of(pool, id))
                        .ifEmpty("No recent request has failed at this endpoint."));
    }
}
