package io.headgate.node.status;

import static io.headgate.telemetry.Appearance.counter;
import static io.headgate.telemetry.Appearance.gauge;
import static io.headgate.telemetry.Appearance.metric;
import static io.headgate.telemetry.Appearance.notInJson;
import static io.headgate.telemetry.Column.count;
import static io.headgate.telemetry.Column.counts;
import static io.headgate.telemetry.Column.flag;
import static io.headgate.telemetry.Column.items;
import static io.headgate.telemetry.Column.part;
import static io.headgate.telemetry.Column.rows;
import static io.headgate.telemetry.Column.text;
import static io.headgate.telemetry.Column.time;
import static io.headgate.telemetry.Column.word;

import io.headgate.admin.CertificateEnd;
import io.headgate.autoscale.ScalingRow;
import io.headgate.configuration.filter.FilterTypes;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.drill.run.ReadyRow;
import io.headgate.fleet.membership.SharedRow;
import io.headgate.fleet.quota.SharesRow;
import io.headgate.node.component.StatusRows;
import io.headgate.node.config.EmbeddedMemberRow;
import io.headgate.node.dns.DnsRow;
import io.headgate.node.kernel.KernelEndpointRow;
import io.headgate.node.sql.SqlRow;
import io.headgate.node.status.NodeState.Phase;
import io.headgate.process.BuildInfo;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.ratelimit.ConcurrencyRow;
import io.headgate.ratelimit.LimitRow;
import io.headgate.ratelimit.envoy.InquiriesRow;
import io.headgate.telemetry.Column;
import io.headgate.telemetry.Event;
import io.headgate.telemetry.EventRow;
import io.headgate.telemetry.Metric;
import io.headgate.telemetry.Relation;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node at one moment, and all that it shows of itself: {@link #RELATION} is {@code /status}, {@code headgate status}
 * and {@code /metrics}. Counters count from the start of the process, or from when their object was first configured.
 * What a column shows is looked up when somebody asks for it.
 *
 * @param started when the process began to serve
 * @param file the configuration file
 * @param member null: the node keeps no store
 * @param predecessor null: the process has not taken over from another one
 * @param certificates that the node shows, and by which it knows others; the one that ends first in front
 * @param reported the rows of the components; each of their relations needs a column in {@link #RELATION}
 * @param events the newest {@link #EVENTS}, oldest first
 */
public record Status(
        String file,
        Instant started,
        long uptimeSeconds,
        NodeState state,
        @Nullable EmbeddedMemberRow member,
        @Nullable Predecessor predecessor,
        List<CertificateEnd> certificates,
        String transport,
        int workers,
        ProxyStats stats,
        StatusRows reported,
        List<Event> events) {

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

    public static final Relation<Status> RELATION = Relation.<Status>of("status")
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
                            metric(Metric.Type.INFO, "headgate_build_info")
                                    .by("version", "java")
                                    .as(BuildInfo.version(), Runtime.version().toString()),
                            notInJson()),
                    time("started", "When the process began to serve.", Status::started),
                    count("uptimeSeconds", "Seconds since then.", Status::uptimeSeconds),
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
                    text("file", "The configuration file.", Status::file),
                    part(
                            "configuration",
                            "What is in force; null: nothing is yet.",
                            CONFIGURATION,
                            row -> row.state.inForce()),
                    counts(
                            "reloads",
                            "Configurations that came into force (applied), the first included, or did not (rejected).",
                            Status::reloads,
                            counter("headgate_config_reloads_total").by("result"),
                            notInJson()),
                    reportedPart("shared", "Null: the configuration is a file.", SharedRow.RELATION),
                    part("member", "Null: the node keeps no store.", EmbeddedMemberRow.RELATION, Status::member),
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
                            CertificateEnd.RELATION,
                            Status::certificates),
                    part(
                            "predecessor",
                            "The process that this one has taken over from; null: none.",
                            Predecessor.RELATION,
                            Status::predecessor),
                    flag(
                            "predecessorEnding",
                            "1 while the process that this one has taken over from still ends connections.",
                            row -> row.predecessor != null && row.predecessor.isEnding(),
                            gauge("headgate_predecessor_ending"),
                            notInJson()),
                    text("transport", "How it asks the system for what happens at sockets.", Status::transport),
                    count("workers", "Event loops.", Status::workers, gauge("headgate_workers")),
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
                            Status::listeners),
                    reportedRows(
                            "forwarded",
                            "Endpoints of listeners whose packets the kernel forwards.",
                            KernelEndpointRow.RELATION),
                    rows("pools", "Pools, in the order of the file.", PoolRow.RELATION, Status::pools),
                    rows(
                            "routes",
                            "Routes of every host, in the order of the file.",
                            RouteRow.RELATION,
                            Status::routes),
                    reportedRows("limits", "Limits on requests, in the order of the file.", LimitRow.RELATION),
                    reportedPart(
                            "shares",
                            "How the node stands with limits that all nodes keep together; null: there are none.",
                            SharesRow.RELATION),
                    reportedRows(
                            "inquiries", "Listeners that answer Envoys which ask about limits.", InquiriesRow.RELATION),
                    reportedRows(
                            "concurrencyLimits",
                            "Limits on requests at a time, in the same order.",
                            ConcurrencyRow.RELATION),
                    reportedRows(
                            "scaling", "How many replicas pools have, in the order of the file.", ScalingRow.RELATION),
                    reportedRows(
                            "drills", "Plans of failovers whose readiness somebody has looked at.", ReadyRow.RELATION),
                    reportedPart("dns", "Null: none is served.", DnsRow.RELATION),
                    reportedPart("sql", "Null: no clients of PostgreSQL are answered.", SqlRow.RELATION))
            .withAll(FilterTypes.OF_ROUTES.stream()
                    .map(type -> FilterRow.<Status>column(type, status -> status.filters(type)))
                    .toList())
            .with(rows("events", "The newest, oldest first.", EventRow.RELATION, Status::events));

    /** A list whose rows a component reports with {@link StatusRows#putAll}. */
    private static <R> Column<Status> reportedRows(String name, String help, Relation<R> relation) {
        return rows(name, help, relation, status -> status.reported.all(relation));
    }

    /** An object that a component reports with {@link StatusRows#put}. */
    private static <R> Column<Status> reportedPart(String name, String help, Relation<R> relation) {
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
                        Column.time("time", "When this one took over.", Predecessor::time),
                        flag("isEnding", "Whether it is still there, for what was under way.", Predecessor::isEnding));

        /** The same, as it is at this moment. */
        public Predecessor now() {
            return new Predecessor(
                    process, time, isEnding && ProcessHandle.of(process).isPresent());
        }
    }
}
