package io.headgate.console.data;

import io.headgate.admin.AdminApi;
import io.headgate.configuration.model.ConcurrencyLimitConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.systables.TrafficHistoryTables;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The state of all nodes at one time, grouped by object and indexed. Immutable. */
public final class FleetSnapshot implements FleetData {
    private static final Set<String> TABLES = Set.of(
            "nodes",
            "listeners",
            "anycast",
            "pools",
            "endpoints",
            "routes",
            "cache",
            "dns_sites",
            "zone_transfers",
            "dns_secondaries",
            "signed_zones",
            "recent_errors",
            TrafficHistoryTables.CURRENT,
            TrafficHistoryTables.KEPT,
            "limits",
            "top_keys",
            "share_keys",
            "concurrency_limits",
            "quotas",
            "top_quota_keys",
            "scaling",
            "scaling_changes",
            "certificates",
            "managed_certificates",
            "authenticators",
            "kubernetes_notices",
            "fleet_sites",
            "writers",
            "backend_canaries",
            "memory_uses",
            "nodes_memory_shed",
            "tasks",
            "drills");

    private static final Comparator<EndpointSummary> WORST_FIRST = Comparator.comparing(
            endpoint -> endpoint.level().or(endpoint.traffic().level()));

    private final FleetRows rows;
    private final @Nullable Configuration configuration;
    private final List<NodeSummary> nodes;
    private final RecentErrors errors;
    private final CurrentTraffic traffic;
    private final Map<String, HostSummary> hostsById = new LinkedHashMap<>();
    private final Map<String, List<HostSummary>> hostsByListener = new HashMap<>();
    private final List<HostSummary> hosts;
    private final List<RouteSummary> routes;
    private final SearchIndex<RouteSummary> routeIndex;
    private final Map<List<String>, EndpointSummary> endpointsById = new HashMap<>();
    private final List<EndpointSummary> endpoints;
    private final SearchIndex<EndpointSummary> endpointIndex;
    private final Map<String, PoolSummary> poolsByName = new LinkedHashMap<>();
    private final List<PoolSummary> pools;
    private final Map<String, Availability> bySite = new HashMap<>();
    private final List<RowGroup> managedCertificates;
    private final List<RowGroup> certificateFiles;
    private final DnsOverview dns;
    private final Map<String, MeasuredMapSummary> measuredMaps;
    private final List<AttentionItem> attention;

    /** The number of endpoints that get new clients, and of all. */
    public record Availability(int available, int total) {
        private static final Availability NONE = new Availability(0, 0);

        private Availability plus(Availability other) {
            return new Availability(available + other.available, total + other.total);
        }
    }

    /** Queries all nodes. Blocks. */
    FleetSnapshot(ConsoleSources sources, AdminApi api, @Nullable FleetSnapshot previous, Instant now)
            throws IOException {
        rows = FleetRows.renew(sources, TABLES, previous == null ? null : previous.rows, now);
        traffic = new CurrentTraffic(rows.rows(TrafficHistoryTables.CURRENT));
        configuration = sources.configuration().get();
        nodes = NodeSummary.all(rows, sources.peers().get());
        Set<String> withoutRates = rows.missingNodes().stream()
                .filter(node -> node.cause() == MissingNode.Cause.OUTDATED)
                .map(MissingNode::name)
                .collect(Collectors.toSet());
        errors = new RecentErrors(rows.rows("recent_errors"), withoutRates, now);
        List<DataRow> dnsSites = rows.where("dns_sites", "node", sources.node());
        hosts = indexHosts(dnsSites);
        routes = hosts.stream()
                .flatMap(host -> host.routes().stream())
                .sorted(Comparator.comparing(RouteSummary::level))
                .toList();
        endpoints = indexEndpoints();
        routeIndex = new SearchIndex<>(routes, RouteSummary::searchText);
        endpointIndex = new SearchIndex<>(endpoints, EndpointSummary::searchText);
        pools = indexPools();
        managedCertificates = byExpiry(RowGroup.of(rows.rows("managed_certificates"), "name"), "not_after");
        certificateFiles = byExpiry(RowGroup.of(rows.rows("certificates"), "file", "ends"), "ends");
        dns = DnsOverview.of(dnsSites, api);
        measuredMaps = MeasuredMapSummary.byName(configuration);
        attention = FleetAttention.of(this, now);
    }

    private List<HostSummary> indexHosts(List<DataRow> dnsSites) {
        Map<List<String>, RowGroup> counters = new HashMap<>();
        RowGroup.of(rows.rows("routes"), "host", "name")
                .forEach(group -> counters.put(List.of(group.text("host"), group.text("name")), group));
        Map<String, List<DataRow>> sites = dnsSites.stream().collect(Collectors.groupingBy(row -> row.text("host")));
        for (HostConfig host : configuration == null ? List.<HostConfig>of() : configuration.hosts()) {
            String id = host.id();
            List<RouteSummary> its = host.routes().stream()
                    .map(route -> RouteSummary.of(
                            id, route, counters.get(List.of(id, route.name())), traffic.route(id, route.name())))
                    .sorted(Comparator.comparing(RouteSummary::level))
                    .toList();
            var summary = HostSummary.of(
                    host, its, sites.getOrDefault(host.pattern().toString(), List.of()), traffic.host(id));
            hostsById.put(id, summary);
        }
        List<HostSummary> all = hostsById.values().stream()
                .sorted(Comparator.comparing(HostSummary::level))
                .toList();
        all.forEach(host -> host.config().listeners().forEach(listener -> add(hostsByListener, listener, host)));
        return all;
    }

    private List<EndpointSummary> indexEndpoints() {
        List<EndpointSummary> all = new ArrayList<>();
        for (RowGroup group : RowGroup.of(rows.rows("endpoints"), "pool", "id")) {
            var endpoint = EndpointSummary.of(group, errors, traffic);
            all.add(endpoint);
            endpointsById.put(List.of(endpoint.pool(), endpoint.id()), endpoint);
            bySite.merge(group.text("site"), new Availability(endpoint.isAvailable() ? 1 : 0, 1), Availability::plus);
        }
        all.sort(WORST_FIRST);
        return all;
    }

    private List<PoolSummary> indexPools() {
        Map<String, List<EndpointSummary>> members = new HashMap<>();
        endpoints.forEach(endpoint -> add(members, endpoint.pool(), endpoint));
        Map<String, List<RouteSummary>> users = new HashMap<>();
        routes.forEach(route -> route.config().pools().forEach(pool -> add(users, pool, route)));
        for (RowGroup group : RowGroup.of(rows.rows("pools"), "name")) {
            String name = group.text("name");
            poolsByName.put(
                    name,
                    PoolSummary.of(
                            group,
                            members.getOrDefault(name, List.of()),
                            users.getOrDefault(name, List.of()),
                            traffic.pool(name)));
        }
        return poolsByName.values().stream().sorted(PoolSummary.WORST_FIRST).toList();
    }

    private static List<RowGroup> byExpiry(List<RowGroup> certificates, String column) {
        return certificates.stream()
                .sorted(Comparator.comparing(
                        group -> Objects.requireNonNullElse(group.first().time(column), Instant.EPOCH)))
                .toList();
    }

    private static <T> void add(Map<String, List<T>> lists, String key, T item) {
        lists.computeIfAbsent(key, _ -> new ArrayList<>()).add(item);
    }

    /** Returns the tables that have no summary of their own. */
    public FleetRows rows() {
        return rows;
    }

    /** Returns null if this node has no configuration yet. */
    public @Nullable Configuration configuration() {
        return configuration;
    }

    public List<SiteConfig> sites() {
        return configuration == null ? List.of() : configuration.sites();
    }

    public List<NodeSummary> nodes() {
        return nodes;
    }

    public RecentErrors errors() {
        return errors;
    }

    /** Returns the current rates of hosts, routes, pools, endpoints and limits. */
    public CurrentTraffic traffic() {
        return traffic;
    }

    @Override
    public List<MissingNode> missingNodes() {
        return rows.missingNodes();
    }

    /** Returns all hosts, the worst first. */
    public List<HostSummary> hosts() {
        return hosts;
    }

    public List<HostSummary> hostsOn(String listener) {
        return hostsByListener.getOrDefault(listener, List.of());
    }

    public Optional<HostSummary> host(String id) {
        return Optional.ofNullable(hostsById.get(id));
    }

    public Optional<RouteSummary> route(String host, String name) {
        return host(host).stream()
                .flatMap(its -> its.routes().stream())
                .filter(route -> route.config().name().equals(name))
                .findFirst();
    }

    /** Returns whether a concurrency limit bounds each key, and not all requests of a node. */
    public boolean isPerKey(String limit) {
        return configuration != null
                && configuration.all(ObjectKind.LIMITS).stream()
                        .anyMatch(each -> each instanceof ConcurrencyLimitConfig config
                                && config.name().equals(limit)
                                && config.perKey() != null);
    }

    /** Returns the routes that have a cache, the worst first. */
    public List<RouteSummary> cachedRoutes() {
        return routes.stream().filter(RouteSummary::hasCache).toList();
    }

    public List<RouteSummary> findRoutes(String query) {
        return routeIndex.find(query);
    }

    /** Returns all pools, the worst first. */
    public List<PoolSummary> pools() {
        return pools;
    }

    public Optional<PoolSummary> pool(String name) {
        return Optional.ofNullable(poolsByName.get(name));
    }

    /** Returns all endpoints, the worst first. */
    public List<EndpointSummary> endpoints() {
        return endpoints;
    }

    public List<EndpointSummary> findEndpoints(String query) {
        return endpointIndex.find(query);
    }

    public Optional<EndpointSummary> endpoint(String pool, String id) {
        return Optional.ofNullable(endpointsById.get(List.of(pool, id)));
    }

    public Availability availability() {
        return bySite.values().stream().reduce(Availability.NONE, Availability::plus);
    }

    public Availability availability(String site) {
        return bySite.getOrDefault(site, Availability.NONE);
    }

    /** Returns the names with managed certificates, the earliest expiry first. */
    public List<RowGroup> managedCertificates() {
        return managedCertificates;
    }

    /** Returns the certificate files, the earliest expiry first. */
    public List<RowGroup> certificateFiles() {
        return certificateFiles;
    }

    public DnsOverview dns() {
        return dns;
    }

    /** Returns the configured measured maps, by name. */
    public Map<String, MeasuredMapSummary> measuredMaps() {
        return measuredMaps;
    }

    /** Returns the problems that the nodes report, the worst first. */
    public List<AttentionItem> attention() {
        return attention;
    }
}
