package io.headgate.node.status;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.metric;
import static io.headgate.telemetry.ColumnOutput.notInJson;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.counts;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.items;
import static io.headgate.telemetry.StatusColumn.part;
import static io.headgate.telemetry.StatusColumn.rows;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.time;
import static io.headgate.telemetry.StatusColumn.word;

import io.headgate.admin.CertificateExpiry;
import io.headgate.autoscale.ScalingStatus;
import io.headgate.configuration.filter.FilterTypes;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.drill.run.ReadinessStatus;
import io.headgate.fleet.membership.SharedConfigRow;
import io.headgate.fleet.quota.QuotaSyncRow;
import io.headgate.node.component.StatusRows;
import io.headgate.node.config.EmbeddedMemberRow;
import io.headgate.node.dns.DnsRow;
import io.headgate.node.kernel.KernelEndpointRow;
import io.headgate.node.sql.SqlRow;
import io.headgate.node.status.NodeState.Phase;
import io.headgate.process.BuildInfo;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.ratelimit.ConcurrencyLimitRow;
import io.headgate.ratelimit.RateLimitRow;
import io.headgate.ratelimit.envoy.RateLimitListenerRow;
import io.headgate.telemetry.EventRow;
import io.headgate.telemetry.MetricDescriptor;
import io.headgate.telemetry.NodeEvent;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.StatusColumn;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of everything that a node reports: {@link #RELATION} defines {@code /status}, {@code headgate status} and
 * {@code /metrics}. Counters start with the process, or when their object was first configured. Column values are read
 * on request.
 *
 * @param started when the process began to serve
 * @param file the configuration file
 * @param member null: the node keeps no store
 * @param predecessor null: the process has not taken over from another one
 * @param certificates that the node shows, and by which it knows others; the one that ends first in front
 * @param reported the rows of the components; each of their relations needs a column in {@link #RELATION}
 * @param events the newest {@link #EVENTS}, oldest first
 */
public record NodeStatus(
        String file,
        Instant started,
        long uptimeSeconds,
        NodeState state,
        @Nullable EmbeddedMemberRow member,
        @Nullable Predecessor predecessor,
        List<CertificateExpiry> certificates,
        String transport,
        int workers,
        ProxyStats stats,
        StatusRows reported,
        List<NodeEvent> events) {

    public static final int EVENTS = 20;

    private static final Relation<NodeState.InForce> CONFIGURATION = Relation.<NodeState.InForce>of("configuration")
            .with(
                    count(
                            "revision",
                            "The revision in force.",
                            NodeState.InForce::revision,
                            gauge("headgate_config_revision")),
                    time(
                            "applied",
                            "When it came into force.",
                            NodeState.InForce::appliedAt,
                            gauge("headgate_config_applied_timestamp_seconds")
                                    .saying("When the revision in force came into force, in seconds since 1970.")),
                    text(
                            "summary",
                            "How many objects of each kind there are.",
                            row -> row.frontDoor().summary()));

    private static final Relation<NodeState.Rejected> REJECTED = Relation.<NodeState.Rejected>of("rejected")
            .with(
                    time("time", "When it was.", NodeState.Rejected::at),
                    items("problems", "What is wrong with it.", String.class, NodeState.Rejected::problems));

    public static final Relation<NodeStatus> RELATION = Relation.<NodeStatus>of("status")
            .with(
                    text("version", "The version of the program.", _ -> BuildInfo.version()),
                    text(
                            "java",
                            "The version of the Java runtime.",
                            _ -> Runtime.version().toString()),
                    count(
                            "build",
                            "Always 1; the labels say what runs.",
                            _ -> 1,
                            metric(MetricDescriptor.Type.INFO, "headgate_build_info")
                                    .by("version", "java")
                                    .as(BuildInfo.version(), Runtime.version().toString()),
                            notInJson()),
                    time("started", "When the process began to serve.", NodeStatus::started),
                    count("uptimeSeconds", "Seconds since then.", NodeStatus::uptimeSeconds),
                    word(
                            "state",
                            "What it is doing.",
                            Arrays.stream(Phase.values()).map(Phase::code).toList(),
                            row -> row.state.phase().code()),
                    flag(
                            "ready",
                            "1 while requests are taken, 0 while starting and draining.",
                            row -> row.state.phase() == Phase.SERVING,
                            gauge("headgate_ready"),
                            notInJson()),
                    text("file", "The configuration file.", NodeStatus::file),
                    part(
                            "configuration",
                            "What is in force; null: nothing is yet.",
                            CONFIGURATION,
                            row -> row.state.inForce()),
                    counts(
                            "reloads",
                            "Configurations that came into force (applied), the first included, or did not (rejected).",
                            NodeStatus::reloads,
                            counter("headgate_config_reloads_total").by("result"),
                            notInJson()),
                    reportedPart("shared", "Null: the configuration is a file.", SharedConfigRow.RELATION),
                    part("member", "Null: the node keeps no store.", EmbeddedMemberRow.RELATION, NodeStatus::member),
                    part(
                            "rejected",
                            "The last refusal since the configuration came into force; null: there was none.",
                            REJECTED,
                            row -> row.state.rejected()),
                    flag(
                            "refused",
                            "1 while the newest configuration is refused and an older one served, 0 while not.",
                            row -> row.state.rejected() != null,
                            gauge("headgate_config_refused"),
                            notInJson()),
                    rows(
                            "certificates",
                            "Certificates that the node shows, and by which it knows others; the one that ends first"
                                    + " in front.",
                            CertificateExpiry.RELATION,
                            NodeStatus::certificates),
                    part(
                            "predecessor",
                            "The process that this one has taken over from; null: none.",
                            Predecessor.RELATION,
                            NodeStatus::predecessor),
                    flag(
                            "predecessorEnding",
                            "1 while the process that this one has taken over from still ends connections.",
                            row -> row.predecessor != null && row.predecessor.isEnding(),
                            gauge("headgate_predecessor_ending"),
                            notInJson()),
                    text("transport", "How it asks the system for what happens at sockets.", NodeStatus::transport),
                    count("workers", "Event loops.", NodeStatus::workers, gauge("headgate_workers")),
                    count(
                            "connectionErrors",
                            "Connections, to clients or endpoints, that ended in an unexpected error.",
                            row -> row.stats.connectionErrors(),
                            counter("headgate_connection_errors_total"),
                            notInJson()),
                    rows(
                            "listeners",
                            "Listeners, in the order of the file; then those that are no longer configured and still"
                                    + " have connections.",
                            ListenerRow.RELATION,
                            NodeStatus::listeners),
                    reportedRows(
                            "forwarded",
                            "Endpoints of listeners whose packets the kernel forwards.",
                            KernelEndpointRow.RELATION),
                    rows("pools", "Pools, in the order of the file.", PoolRow.RELATION, NodeStatus::pools),
                    rows(
                            "routes",
                            "Routes of every host, in the order of the file.",
                            RouteRow.RELATION,
                            NodeStatus::routes),
                    reportedRows("limits", "Limits on requests, in the order of the file.", RateLimitRow.RELATION),
                    reportedPart(
                            "shares",
                            "How the node stands with limits that all nodes keep together; null: there are none.",
                            QuotaSyncRow.RELATION),
                    reportedRows(
                            "inquiries",
                            "Listeners that answer Envoys which ask about limits.",
                            RateLimitListenerRow.RELATION),
                    reportedRows(
                            "concurrencyLimits",
                            "Limits on requests at a time, in the same order.",
                            ConcurrencyLimitRow.RELATION),
                    reportedRows(
                            "scaling",
                            "How many replicas pools have, in the order of the file.",
                            ScalingStatus.RELATION),
                    reportedRows(
                            "drills",
                            "Plans of failovers whose readiness somebody has looked at.",
                            ReadinessStatus.RELATION),
                    reportedPart("dns", "Null: none is served.", DnsRow.RELATION),
                    reportedPart("sql", "Null: no clients of PostgreSQL are answered.", SqlRow.RELATION))
            .withAll(FilterTypes.OF_ROUTES.stream()
                    .map(type -> FilterRow.<NodeStatus>column(type, status -> status.filters(type)))
                    .toList())
            .with(rows("events", "The newest, oldest first.", EventRow.RELATION, NodeStatus::events));

    /** A list whose rows a component reports with {@link StatusRows#putAll}. */
    private static <R> StatusColumn<NodeStatus> reportedRows(String name, String help, Relation<R> relation) {
        return rows(name, help, relation, status -> status.reported.all(relation));
    }

    /** An object that a component reports with {@link StatusRows#put}. */
    private static <R> StatusColumn<NodeStatus> reportedPart(String name, String help, Relation<R> relation) {
        return part(name, help, relation, status -> status.reported.one(relation));
    }

    private Map<String, Long> reloads() {
        Map<String, Long> reloads = new LinkedHashMap<>();
        reloads.put("applied", state.applied());
        reloads.put("rejected", state.refused());
        return reloads;
    }

    private List<ListenerRow> listeners() {
        NodeState.InForce inForce = state.inForce();
        return inForce == null ? List.of() : ListenerRow.of(inForce.frontDoor(), stats);
    }

    private List<PoolRow> pools() {
        NodeState.InForce inForce = state.inForce();
        return inForce == null ? List.of() : PoolRow.of(inForce.frontDoor(), stats);
    }

    private List<FilterRow> filters(RouteFilterType<?> type) {
        NodeState.InForce inForce = state.inForce();
        return inForce == null ? List.of() : FilterRow.of(type, inForce.frontDoor(), stats);
    }

    private List<RouteRow> routes() {
        NodeState.InForce inForce = state.inForce();
        return inForce == null ? List.of() : RouteRow.of(inForce.frontDoor(), stats);
    }

    /**
     * The process that this one has taken over from.
     *
     * @param isEnding whether it is still there, for what was under way
     */
    public record Predecessor(long process, Instant time, boolean isEnding) {
        static final Relation<Predecessor> RELATION = Relation.<Predecessor>of("predecessor")
                .with(
                        count("process", "The number of the process.", Predecessor::process),
                        StatusColumn.time("time", "When this one took over.", Predecessor::time),
                        flag("isEnding", "Whether it is still there, for what was under way.", Predecessor::isEnding));

        /** The same, as it is at this moment. */
        public Predecessor now() {
            return new Predecessor(
                    process, time, isEnding && ProcessHandle.of(process).isPresent());
        }
    }
}
