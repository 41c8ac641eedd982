package io.headgate.console.pages;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.console.data.AttentionItem;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.DnsOverview;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.FleetSnapshot.Availability;
import io.headgate.console.data.Href;
import io.headgate.console.data.NodeSummary;
import io.headgate.console.data.PoolSummary;
import io.headgate.console.data.Reading;
import io.headgate.console.data.RevisionAttention;
import io.headgate.console.data.RowGroup;
import io.headgate.console.data.RunbookSection;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.data.StoreSurvey;
import io.headgate.console.data.TrafficRates;
import io.headgate.console.view.Banner;
import io.headgate.console.view.Button;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.PageBlock;
import io.headgate.console.view.PageView;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.systables.TrafficKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The whole fleet on one page: its traffic, its problems, its sites and its nodes. Stateless. */
final class OverviewPage {
    private static final int ROWS = 40;

    /** An older change of a limit is unlikely to be why it rejects requests now. */
    private static final Duration LIMIT_CHANGE_AGE = Duration.ofHours(1);

    /** Beyond these, problems have a common cause, and the lists of pools and endpoints show it better. */
    private static final int MAX_PROBLEMS = 200;

    private static final double WARNING_ERROR_PERCENT = 1;
    private static final double CRITICAL_ERROR_PERCENT = 5;
    private static final int MIN_ERRORS = 3;

    private OverviewPage() {}

    static PageView render(PageRequest request) throws InterruptedException {
        FleetSnapshot fleet = request.fleet();

        boolean hasStore = request.sources().store() != null;
        StoreSurvey store = hasStore ? request.optional(request.data().members()) : null;
        List<NodeRegistry.Entry> absent = Objects.requireNonNullElse(
                hasStore ? request.optional(request.data().absentNodes()) : null, List.of());
        // The store's last list may be older than a node's return.
        Set<String> running = fleet.nodes().stream().map(NodeSummary::name).collect(Collectors.toSet());
        absent = absent.stream().filter(node -> !running.contains(node.node())).toList();

        Configuration configuration = fleet.configuration();
        var view = new PageView("Overview")
                .subtitle(configuration == null ? "This node has no configuration yet." : configuration.summary());
        RolloutPage.addNotice(request, fleet, view);
        view.add(figures(fleet, absent, store)).add(attention(request, fleet, absent, store));
        view.add(TrafficCharts.of(request, TrafficKey.TOTAL));
        return view.addUnlessEmpty(sites(request, fleet))
                .addUnlessEmpty(writers(request, fleet))
                .addUnlessEmpty(dns(fleet.dns()))
                .addUnlessEmpty(secondaries(fleet))
                .addUnlessEmpty(signedZones(request, fleet))
                .add(nodes(request, fleet))
                .addUnlessEmpty(absentNodes(request, absent));
    }

    private static Cards figures(FleetSnapshot fleet, List<NodeRegistry.Entry> absent, @Nullable StoreSurvey store) {
        TrafficRates now = fleet.traffic().total();
        long nodes = fleet.nodes().size() + lost(absent).count();
        Availability endpoints = fleet.availability();
        Cards cards = Cards.figures()
                .add("Requests", Cell.of(Formats.withUnit(now.rate(), "/s")).withNote("all routes"))
                .add(
                        "Server errors",
                        Cell.of(Formats.withUnit(now.errorPercent(), "%")).withNote("of responses"),
                        errorLevel(now))
                .add(
                        "Latency, p99",
                        Cell.of(Formats.roughMillis(now.p99Millis()))
                                .withNote("p50 " + Formats.roughMillis(now.p50Millis())),
                        fleet.attention().stream().anyMatch(item -> item.runbook() == RunbookSection.SLOW_ENDPOINT)
                                ? StatusLevel.WARNING
                                : StatusLevel.GOOD)
                .add(
                        "Endpoints",
                        Cell.of(fraction(endpoints.available(), endpoints.total()))
                                .withNote(endpointNote(fleet)),
                        endpointLevel(fleet))
                .add("Nodes", NodePages.count(fleet, nodes), nodeLevel(fleet, absent));
        return store == null
                ? cards
                : cards.add(
                        "Store",
                        Cell.of(fraction(store.responding(), store.members().size()))
                                .withNote("members respond"),
                        store.level());
    }

    private static StatusLevel errorLevel(TrafficRates now) {
        double percent = now.errorPercent();
        if (!(percent >= WARNING_ERROR_PERCENT) || Math.round(now.requests() * percent / 100) < MIN_ERRORS) {
            return StatusLevel.GOOD;
        }
        return percent >= CRITICAL_ERROR_PERCENT ? StatusLevel.BAD : StatusLevel.WARNING;
    }

    private static StatusLevel nodeLevel(FleetSnapshot fleet, List<NodeRegistry.Entry> absent) {
        if (lost(absent).findAny().isPresent()) {
            return StatusLevel.BAD;
        }
        return fleet.nodes().stream().allMatch(node -> node.isServing() && !node.isSilent())
                ? StatusLevel.GOOD
                : StatusLevel.WARNING;
    }

    private static String endpointNote(FleetSnapshot fleet) {
        long impaired = fleet.endpoints().stream()
                .filter(endpoint -> endpoint.level() == StatusLevel.WARNING)
                .count();
        return impaired == 0 ? "available" : "available, " + Formats.count(impaired) + " impaired";
    }

    /** Returns the level of the worst pool, so that a drained endpoint is no warning. */
    private static StatusLevel endpointLevel(FleetSnapshot fleet) {
        return fleet.pools().stream().map(PoolSummary::level).reduce(StatusLevel.GOOD, StatusLevel::or);
    }

    private static String fraction(long part, long whole) {
        return Formats.count(part) + " of " + Formats.count(whole);
    }

    private static Stream<NodeRegistry.Entry> lost(List<NodeRegistry.Entry> absent) {
        return absent.stream().filter(node -> node.state() == NodeRegistry.State.LOST);
    }

    private static PageBlock attention(
            PageRequest request, FleetSnapshot fleet, List<NodeRegistry.Entry> absent, @Nullable StoreSurvey store)
            throws InterruptedException {
        List<AttentionItem> items = new ArrayList<>(store == null ? List.of() : store.attention());
        lost(absent)
                .forEach(node -> items.add(new AttentionItem(
                        StatusLevel.BAD,
                        "Node " + node.node() + " is lost",
                        "It has died, or cannot reach the store",
                        Href.to("events").with("q", node.node()),
                        RunbookSection.NODE_LOST)));
        items.addAll(RevisionAttention.of(fleet, request.data(), request.now()));
        items.addAll(DrillPages.attention(request));
        items.addAll(RolloutPage.attention(request, fleet));
        items.addAll(DeliveryPages.attention(request, fleet));
        List<AttentionItem> steering = SteeringPage.attention(request, fleet);
        int total = items.size() + fleet.attention().size() + steering.size();
        if (total == 0) {
            boolean isKnown = request.readings().stream().allMatch(Reading::isCurrent);
            return isKnown
                    ? new Banner(StatusLevel.GOOD, "Nothing needs attention.")
                    : new Banner(StatusLevel.NEUTRAL, "No problem is known, but some data is missing.");
        }
        fleet.attention().stream().limit(MAX_PROBLEMS).forEach(items::add);
        // Last, because they often follow from the problems above.
        items.addAll(steering);
        List<AttentionItem> causes = new ArrayList<>();
        for (AttentionItem item : AttentionItem.withoutSymptoms(items)) {
            causes.add(item.runbook() == RunbookSection.CONCURRENCY_LIMIT ? withLatestChange(request, item) : item);
        }
        causes.sort(AttentionItem.WORST_FIRST);
        return new DataTable<>("Needs attention (" + Formats.count(total - items.size() + causes.size()) + ")", causes)
                .paged(request.self(), "problems", ROWS)
                .keyedBy(AttentionItem::title)
                .column(
                        "Severity",
                        item -> Cell.badge(item.level(), item.level() == StatusLevel.BAD ? "critical" : "warning"))
                .column(
                        "Problem",
                        item -> Cell.of(item.title()).linkedTo(item.page()).withNote(item.detail()))
                .buttons(item -> List.of(new Button("Runbook", "Runbook: " + item.title(), Href.to(item.runbook()))));
    }

    /** Names a recent revision of a limit, which may have preceded the load that fills it. */
    private static AttentionItem withLatestChange(PageRequest request, AttentionItem limit)
            throws InterruptedException {
        String object = "limits/" + limit.page().parameter("name");
        return TrafficCharts.marks(request).stream()
                .filter(change -> change.objects().contains(object)
                        && change.time().isAfter(request.now().minus(LIMIT_CHANGE_AGE)))
                .findFirst()
                .map(change ->
                        limit.withDetail(limit.detail() + ". " + change.title().replaceFirst(":.*", "")
                                + " set this limit " + Formats.relative(change.time(), request.now())))
                .orElse(limit);
    }

    static DataTable<SiteConfig> sites(PageRequest request, FleetSnapshot fleet) {
        return new DataTable<>("Sites", fleet.sites())
                .paged(request.self(), "sites")
                .keyedBy(SiteConfig::name)
                .column("Site", site -> Cell.of(site.name()))
                .column("State", site -> siteState(site, fleet, request.now()).withNote(drainOwners(site, fleet)))
                .column(
                        "Nodes",
                        site -> Cell.of(ProblemCollector.listed(fleet.nodes().stream()
                                .filter(node -> node.site().equals(site.name()))
                                .map(NodeSummary::name)
                                .toList())))
                .column("Available endpoints", site -> availability(fleet.availability(site.name())))
                .buttons(site -> siteActions(site, request.now()).stream()
                        .flatMap(action -> action.button(request, site.name()).stream())
                        .toList());
    }

    /** A gradual return can be both reversed and cut short. */
    private static List<ConsoleAction> siteActions(SiteConfig site, Instant now) {
        if (site.stillAway(now) > 0) {
            return List.of(ConsoleAction.DRAIN_SITE, ConsoleAction.RESTORE_SITE);
        }
        return List.of(site.drain() == null ? ConsoleAction.DRAIN_SITE : ConsoleAction.RESTORE_SITE);
    }

    private static String drainOwners(SiteConfig site, FleetSnapshot fleet) {
        String owners = new RowGroup(fleet.rows().where("fleet_sites", "site", site.name())).anyText("drained_by");
        return site.drain() == null || owners.isEmpty() ? "" : "by " + owners;
    }

    /** A data store has several rows while nodes disagree about its writer. */
    private static DataTable<RowGroup> writers(PageRequest request, FleetSnapshot fleet) {
        return new DataTable<>("Writers", RowGroup.of(fleet.rows().rows("writers"), "data_store", "writer"))
                .paged(request.self(), "writers")
                .keyedBy(row -> row.text("data_store") + " " + row.text("writer"))
                .column("Data store", row -> Cell.of(row.text("data_store")))
                .column(
                        "Writer",
                        row -> row.first().has("writer")
                                ? Cell.of(row.text("writer"))
                                : Cell.badge(StatusLevel.BAD, "none"))
                .column("Followed by", row -> Cell.of(row.nodes()));
    }

    private static Cell siteState(SiteConfig site, FleetSnapshot fleet, Instant now) {
        SiteDrain drain = site.drain();
        int percent = drain == null ? 0 : drain.share(Duration.between(drain.since(), now)) / 10;
        int away = site.stillAway(now) / 10;
        if (away > percent && !site.isDrained()) {
            return Cell.badge(StatusLevel.WARNING, "returning, " + (100 - away) + "% back");
        }
        if (drain == null || (percent == 0 && !drain.isWhole())) {
            boolean isServed = fleet.nodes().stream()
                    .anyMatch(node ->
                            node.isServing() && !node.isSilent() && node.site().equals(site.name()));
            // A node that runs from a file does not know the nodes of other sites.
            boolean hasNodes =
                    fleet.nodes().stream().anyMatch(node -> node.site().equals(site.name()));
            return isServed || !hasNodes
                    ? Cell.badge(isServed ? StatusLevel.GOOD : StatusLevel.NEUTRAL, isServed ? "active" : "not drained")
                    : Cell.badge(StatusLevel.BAD, "no node responds");
        }
        return Cell.badge(StatusLevel.WARNING, percent == 100 ? "drained" : percent + "% drained");
    }

    private static Cell availability(Availability endpoints) {
        return endpoints.total() == 0
                ? Cell.UNKNOWN
                : Cell.of(fraction(endpoints.available(), endpoints.total()))
                        .withBar(0, (double) endpoints.available() / endpoints.total(), StatusLevel.GOOD);
    }

    private static DataTable<RowGroup> signedZones(PageRequest request, FleetSnapshot fleet) {
        return new DataTable<>("Signed zones", RowGroup.of(fleet.rows().rows("signed_zones"), "zone", "state"))
                .paged(request.self(), "zones")
                .keyedBy(zone -> zone.text("zone") + " " + zone.text("state"))
                .column("Zone", zone -> Cell.of(zone.text("zone")))
                .column(
                        "State",
                        zone -> Cell.badge(zoneLevel(zone.first()), zone.text("state"))
                                .withNote(zone.text("summary")))
                .column(
                        "DS record",
                        zone -> Cell.code(String.join(", ", zone.first().texts("ds"))));
    }

    private static StatusLevel zoneLevel(DataRow zone) {
        if (zone.flag("is_bogus") || zone.text("state").equals("unavailable")) {
            return StatusLevel.BAD;
        }
        return zone.flag("is_secure") ? StatusLevel.GOOD : StatusLevel.NEUTRAL;
    }

    private static DataTable<DataRow> dns(DnsOverview dns) {
        return new DataTable<>("Where DNS sends clients", dns.explanations())
                .hint(
                        dns.hosts() > dns.explanations().size()
                                ? "Showing " + fraction(dns.explanations().size(), dns.hosts())
                                        + " hosts, impaired ones first."
                                : "")
                .keyedBy(host -> host.text("host"))
                .column(
                        "Host",
                        host -> Cell.of(host.text("host"))
                                .linkedTo(Href.to("explain").with("host", host.text("host"))))
                .column("Policy", host -> Cell.of(host.text("policy")))
                .column("Clients go to", host -> Cell.of(destinations(host)).withNote(host.text("outcome")))
                .column("Sites", OverviewPage::dnsSites);
    }

    private static DataTable<RowGroup> secondaries(FleetSnapshot fleet) {
        return new DataTable<>(
                        "DNS secondaries", RowGroup.of(fleet.rows().rows("dns_secondaries"), "zone", "secondary"))
                .keyedBy(server -> server.text("zone") + " " + server.text("secondary"))
                .column("Zone", server -> Cell.of(server.text("zone")))
                .column("Secondary", server -> Cell.of(server.text("secondary")).withNote(server.text("name")))
                .column("State", OverviewPage::secondaryState);
    }

    private static Cell secondaryState(RowGroup server) {
        return server.rows().stream()
                .filter(row -> row.has("problem"))
                .findFirst()
                .map(row -> Cell.badge(StatusLevel.WARNING, row.text("state")).withNote(row.text("problem")))
                .orElseGet(() -> Cell.badge(StatusLevel.GOOD, server.text("state")));
    }

    private static String destinations(DataRow host) {
        Stream<DataRow> sites = host.rows("sites").stream();
        if (host.text("policy").equals("nearest") && host.text("outcome").isEmpty()) {
            return sites.filter(site -> List.of("up", "draining", "returning").contains(site.text("state")))
                    .map(site -> site.text("site"))
                    .sorted()
                    .collect(Collectors.joining(" or ", "", ", by location"));
        }
        return sites.filter(site -> site.count("percent") > 0)
                .map(site -> site.text("site") + " " + site.count("percent") + "%")
                .collect(Collectors.joining(", "));
    }

    private static Cell dnsSites(DataRow host) {
        List<DataRow> impaired = host.rows("sites").stream()
                .filter(site -> !List.of("up", "standby").contains(site.text("state")))
                .toList();
        if (impaired.isEmpty()) {
            return Cell.badge(StatusLevel.GOOD, "all up");
        }
        boolean isDown = impaired.stream().anyMatch(site -> site.text("state").equals("down"));
        return Cell.badge(
                isDown ? StatusLevel.BAD : StatusLevel.WARNING,
                impaired.stream()
                        .map(site -> site.text("site") + " " + site.text("state"))
                        .collect(Collectors.joining(", ")));
    }

    private static DataTable<NodeSummary> nodes(PageRequest request, FleetSnapshot fleet) {
        return new DataTable<>("Nodes", fleet.nodes())
                .paged(request.self(), "nodes")
                .keyedBy(NodeSummary::name)
                .column("Node", node -> Cell.of(node.name()).linkedTo(Href.to("node", node.name())))
                .column("State", NodePages::state)
                .column("Site", node -> Cell.of(node.site()))
                .column(
                        "Version",
                        node -> Cell.of(
                                node.status() == null ? "" : node.status().text("version")))
                .column(
                        "Started",
                        node -> request.time(
                                node.status() == null ? null : node.status().time("started")))
                .number("Revision", node -> Cell.of(node.revision()));
    }

    private static DataTable<NodeRegistry.Entry> absentNodes(PageRequest request, List<NodeRegistry.Entry> absent) {
        return new DataTable<>("Lost and stopped nodes", absent)
                .paged(request.self(), "absent")
                .keyedBy(NodeRegistry.Entry::node)
                .column("Node", node -> Cell.of(node.node()))
                .column(
                        "State",
                        node -> Cell.badge(
                                node.state() == NodeRegistry.State.LOST ? StatusLevel.BAD : StatusLevel.NEUTRAL,
                                node.state().name().toLowerCase(Locale.ROOT)))
                .column("Site", node -> Cell.of(Objects.requireNonNullElse(node.site(), "")))
                .column("Since", node -> request.time(DataRow.parseTime(node.since())))
                .buttons(node -> ConsoleAction.REMOVE_NODE.button(request, node.node()));
    }
}
