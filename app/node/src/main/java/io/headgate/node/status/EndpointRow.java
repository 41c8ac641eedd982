package io.headgate.node.status;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.notInJson;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.items;
import static io.headgate.telemetry.StatusColumn.millis;
import static io.headgate.telemetry.StatusColumn.number;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.part;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.words;

import io.headgate.balance.EndpointHealth;
import io.headgate.balance.EndpointView;
import io.headgate.base.AddressText;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.proxy.resolve.HostNameResolver;
import io.headgate.proxy.resolve.ResolvedHost;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.ProxyStats.PoolView;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.RowCells;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The status row of one endpoint of a pool.
 *
 * @param workers the number of workers
 * @param view null if it is no longer configured, and its last connections end
 * @param isChecked whether there are active checks
 * @param counted by all workers
 * @param hostName null: it has an address instead
 */
record EndpointRow(
        String pool,
        String id,
        int workers,
        @Nullable EndpointView view,
        boolean isChecked,
        EndpointStats counted,
        @Nullable ResolvedHost hostName) {

    private static final EndpointStats NOTHING = new EndpointStats();
    private static final double NANOS_PER_MILLI = 1e6;

    /** The health of an endpoint without active checks. */
    private static final String UNCHECKED = "unchecked";

    private static final Relation<ResolvedHost> NAME = Relation.<ResolvedHost>of("endpointName")
            .with(
                    items(
                            "addresses",
                            "Addresses that the name currently resolves to.",
                            String.class,
                            EndpointRow::addresses),
                    optionalText(
                            "problem",
                            "Why the name has no addresses, or why they may be stale; null if there is no"
                                    + " problem.",
                            ResolvedHost::problem));

    /** Scrapes leave out those that only end their connections: without their site they would be new series. */
    static final Relation<EndpointRow> RELATION = Relation.<EndpointRow>of("endpoint")
            .labelled("pool", EndpointRow::pool)
            .labelled("site", EndpointRow::site)
            .labelled("endpoint", EndpointRow::id)
            .scraping(EndpointRow::isConfigured)
            .with(
                    words("POOL", row -> row.parent().text("name")),
                    text("id", "Site and address of the endpoint, as configured.", EndpointRow::id, shown("ENDPOINT")),
                    text("site", "Site of the endpoint; empty if it has none.", EndpointRow::site),
                    words("HEALTH", EndpointRow::formatHealth),
                    count(
                            "weight",
                            "Configured weight of the endpoint.",
                            row -> row.isConfigured() ? row.configured().spec().weight() : 0,
                            gauge("headgate_endpoint_weight"),
                            shown("WEIGHT")),
                    flag(
                            "configured",
                            "Whether the endpoint is still configured; if not, its remaining connections are"
                                    + " draining.",
                            EndpointRow::isConfigured),
                    flag(
                            "draining",
                            "Whether the endpoint is draining: it keeps its existing clients and gets no new"
                                    + " ones.",
                            row -> !row.isConfigured()
                                    || row.configured().spec().draining()),
                    text(
                            "health",
                            "Result of active health checks: healthy, unhealthy or pending; unchecked if there"
                                    + " are no checks, removed if the endpoint is no longer configured.",
                            EndpointRow::health),
                    flag(
                            "healthy",
                            "1 if the endpoint passes its active health checks or has none.",
                            row -> row.isConfigured() && row.configured().health() == EndpointHealth.HEALTHY,
                            gauge("headgate_endpoint_healthy"),
                            notInJson()),
                    count(
                            "ejectedWorkers",
                            "Workers that have ejected the endpoint because requests failed.",
                            row -> row.workersIf(EndpointView::ejected),
                            gauge("headgate_endpoint_ejected_workers")),
                    count(
                            "availableWorkers",
                            "Workers that send new requests to the endpoint, not counting panic mode.",
                            row -> row.workersIf(EndpointView::available),
                            gauge("headgate_endpoint_available_workers")),
                    count(
                            "inFlight",
                            "Attempts in flight to the endpoint.",
                            row -> row.counted.inFlight(),
                            gauge("headgate_endpoint_requests_in_flight"),
                            shown("IN FLIGHT")),
                    count(
                            "pending",
                            "Requests waiting for a connection to the endpoint.",
                            row -> row.counted.pending(),
                            gauge("headgate_endpoint_requests_pending")),
                    count(
                            "openConnections",
                            "Open connections to the endpoint, including those being established.",
                            row -> row.counted.openConnections(),
                            gauge("headgate_endpoint_connections"),
                            shown("OPEN")),
                    count(
                            "idleConnections",
                            "Idle connections to the endpoint.",
                            row -> row.counted.idleConnections(),
                            gauge("headgate_endpoint_connections_idle")),
                    count(
                            "connects",
                            "Connections established to the endpoint.",
                            row -> row.counted.connects(),
                            counter("headgate_endpoint_connects_total")),
                    count(
                            "connectFailures",
                            "Failed connection attempts to the endpoint.",
                            row -> row.counted.connectFailures(),
                            counter("headgate_endpoint_connect_failures_total")),
                    count(
                            "requests",
                            "Attempts sent to the endpoint.",
                            row -> row.counted.requests(),
                            counter("headgate_endpoint_requests_total")),
                    number("REQUESTS", EndpointRow::formatRequests),
                    count(
                            "failures",
                            "Attempts that ended in a reset, a timeout or a 5xx response.",
                            row -> row.counted.failures(),
                            counter("headgate_endpoint_failures_total")),
                    number("FAILED", row -> row.count("failures") + row.count("connectFailures")),
                    count(
                            "addresses",
                            "Current number of addresses of the endpoint; 0 while its name resolves to none.",
                            row -> row.hostName == null
                                    ? 1
                                    : row.hostName.addresses().size(),
                            gauge("headgate_endpoint_addresses"),
                            notInJson()),
                    millis(
                            "latencyMillis",
                            "Recent latency (a moving average that rises at once and decays slowly); 0 if unknown.",
                            EndpointRow::latencyMillis,
                            gauge("headgate_endpoint_latency_seconds"),
                            shown("LATENCY")),
                    part(
                            "name",
                            "DNS resolution of the endpoint's name; null if it is configured by address.",
                            NAME,
                            EndpointRow::hostName),
                    count(
                            "boundClients",
                            "Clients with dedicated connections, for NTLM, Negotiate or the PROXY protocol.",
                            row -> row.counted.boundClients(),
                            gauge("headgate_endpoint_bound_clients")),
                    count(
                            "backupLevel",
                            "Backup level of the endpoint; 0 for a primary.",
                            row -> row.isConfigured() ? row.configured().spec().backupLevel() : 0),
                    optionalText(
                            "healthReason",
                            "Reason why the endpoint turned unhealthy, with the last line of a check command's output;"
                                    + " null unless it is unhealthy.",
                            EndpointRow::healthReason),
                    count(
                            "closedWhenDown",
                            "Connections and UDP sessions that were closed because the endpoint turned unhealthy.",
                            row -> row.counted.closedWhenDown,
                            counter("headgate_endpoint_closed_when_down_total")));

    EndpointRow {
        id = AddressText.canonical(id);
    }

    /** All that are configured, then those that still have connections open. */
    static List<EndpointRow> of(PoolConfig pool, @Nullable PoolView state, ProxyStats stats) {
        if (state == null) {
            return ofRemoved(pool.name(), stats);
        }
        Map<String, ResolvedHost> names = names(pool);
        var counted = new HashMap<>(stats.endpoints().getOrDefault(pool.name(), Map.of()));
        List<EndpointRow> rows = new ArrayList<>(state.endpoints().size());
        for (EndpointView view : state.endpoints()) {
            String id = view.spec().id();
            EndpointStats endpointStats = counted.remove(id);
            rows.add(new EndpointRow(
                    pool.name(),
                    id,
                    state.workers(),
                    view,
                    pool.health() != null,
                    endpointStats == null ? NOTHING : endpointStats,
                    names.get(id)));
        }
        rows.addAll(removed(pool.name(), counted));
        return rows;
    }

    /** Those of a pool that is no longer configured. */
    static List<EndpointRow> ofRemoved(String pool, ProxyStats stats) {
        return removed(pool, stats.endpoints().getOrDefault(pool, Map.of()));
    }

    private static List<EndpointRow> removed(String pool, Map<String, EndpointStats> counted) {
        List<EndpointRow> rows = new ArrayList<>();
        new TreeMap<>(counted)
                .forEach((id, its) ->
                        rows.add(new EndpointRow(pool, id, /* workers= */ 0, null, /* isChecked= */ false, its, null)));
        return rows;
    }

    /** The names that endpoints of a pool have, by the endpoints' ids. */
    private static Map<String, ResolvedHost> names(PoolConfig pool) {
        Map<String, ResolvedHost> names = new HashMap<>();
        for (EndpointConfig endpoint : pool.endpoints()) {
            ResolvedHost name =
                    HostNameResolver.ofMachine().known(endpoint.address().host());
            if (name != null && !endpoint.address().isSocket()) {
                names.put(endpoint.id(), name);
            }
        }
        return names;
    }

    private static List<String> addresses(ResolvedHost name) {
        return name.addresses().stream().map(AddressText::of).toList();
    }

    /** The workers share one balancer, so a state holds for all of them or for none. */
    private long workersIf(Predicate<EndpointView> state) {
        return view != null && state.test(view) ? workers : 0;
    }

    private boolean isConfigured() {
        return view != null;
    }

    private EndpointView configured() {
        return Objects.requireNonNull(view);
    }

    private String site() {
        return isConfigured() ? configured().spec().site() : "";
    }

    private String health() {
        if (!isConfigured()) {
            return "removed";
        }
        // Without checks only a name that has no address makes it anything but healthy.
        EndpointHealth health = configured().health();
        return isChecked || health != EndpointHealth.HEALTHY ? health.name().toLowerCase(Locale.ROOT) : UNCHECKED;
    }

    private @Nullable String healthReason() {
        boolean isUnhealthy = isConfigured() && configured().health() == EndpointHealth.UNHEALTHY;
        return isUnhealthy && !counted.healthReason.isEmpty() ? counted.healthReason : null;
    }

    /** To a microsecond: more would not be true. */
    private double latencyMillis() {
        return view == null ? 0 : RouteRow.rounded(view.latencyNanos() / NANOS_PER_MILLI);
    }

    /** An endpoint of a TCP or UDP listener gets no requests, so its connections show how much it is used. */
    private static String formatRequests(RowCells row) {
        long requests = row.count("requests");
        long connects = row.count("connects");
        return requests == 0 && connects > 0 ? connects + " conn" : Long.toString(requests);
    }

    private static String formatHealth(RowCells row) {
        RowCells pool = row.parent();

        long workers = pool.parent().count("workers");
        var words = new StringBuilder(row.text("health"));
        if (row.flag("configured") && row.flag("draining")) {
            words.append(", draining");
        }
        if (row.count("backupLevel") > 0) {
            words.append(", backup ").append(row.count("backupLevel"));
        }
        if (row.count("ejectedWorkers") > 0) {
            words.append(", ejected ")
                    .append(row.count("ejectedWorkers"))
                    .append('/')
                    .append(workers);
        }
        if (pool.count("panicWorkers") > 0) {
            words.append(", panic ")
                    .append(pool.count("panicWorkers"))
                    .append('/')
                    .append(workers);
        }
        RowCells name = row.part("name");
        if (name != null && name.has("problem")) {
            words.append(", ").append(name.text("problem"));
        }
        return words.toString();
    }
}
