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
import io.headgate.auth.node.AuthenticatorRow;
import io.headgate.autoscale.ScalingStatus;
import io.headgate.cache.node.CacheRow;
import io.headgate.certificates.node.IssuanceRow;
import io.headgate.certificates.node.ManagedCertificateRow;
import io.headgate.component.StatusRows;
import io.headgate.component.config.EmbeddedMemberRow;
import io.headgate.configuration.filter.FilterTypes;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.delivery.node.DeliveryRow;
import io.headgate.drill.run.ReadinessStatus;
import io.headgate.fleet.clock.ClockStatus;
import io.headgate.fleet.membership.SharedConfigRow;
import io.headgate.fleet.secrets.SealingKeyStatus;
import io.headgate.fleet.tickets.TicketKeyStatus;
import io.headgate.kubernetes.node.KubernetesRow;
import io.headgate.member.backup.BackupRow;
import io.headgate.node.anycast.AnycastRow;
import io.headgate.node.dns.DnsRow;
import io.headgate.node.dnssec.SignedZoneRow;
import io.headgate.node.dnssec.SigningRow;
import io.headgate.node.kernel.KernelEndpointRow;
import io.headgate.node.memory.MemoryRow;
import io.headgate.node.memory.MemoryUseRow;
import io.headgate.node.sites.SiteStatusRow;
import io.headgate.node.sites.WriterRow;
import io.headgate.node.sql.SqlRow;
import io.headgate.node.status.NodeState.Phase;
import io.headgate.node.transfer.SecondaryRow;
import io.headgate.node.transfer.TransferRow;
import io.headgate.node.warmup.WarmUpRow;
import io.headgate.process.BuildInfo;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.ratelimit.ConcurrencyLimitRow;
import io.headgate.ratelimit.RateLimitRow;
import io.headgate.ratelimit.envoy.RateLimitListenerRow;
import io.headgate.ratelimit.quota.UsageRow;
import io.headgate.ratelimit.share.ShareSyncRow;
import io.headgate.rollout.node.RolloutRow;
import io.headgate.rollout.split.CanaryRow;
import io.headgate.steering.status.MeasuredMapRow;
import io.headgate.telemetry.EventRow;
import io.headgate.telemetry.MetricDescriptor;
import io.headgate.telemetry.NodeEvent;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.SampleListener;
import io.headgate.telemetry.StatusColumn;
import io.headgate.tracing.node.TracingRow;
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
                            "Active configuration revision.",
                            NodeState.InForce::revision,
                            gauge("headgate_config_revision")),
                    time(
                            "applied",
                            "Time when the revision was applied.",
                            NodeState.InForce::appliedAt,
                            gauge("headgate_config_applied_timestamp_seconds")
                                    .saying("Time when the active revision was applied, in seconds since 1970.")),
                    text(
                            "summary",
                            "Number of objects of each kind.",
                            row -> row.configuration().summary()));

    private static final Relation<NodeState.Rejected> REJECTED = Relation.<NodeState.Rejected>of("rejected")
            .with(
                    time("time", "Time of the rejection.", NodeState.Rejected::at),
                    items(
                            "problems",
                            "Errors in the rejected configuration.",
                            String.class,
                            NodeState.Rejected::problems));

    public static final Relation<NodeStatus> RELATION = Relation.<NodeStatus>of("status")
            .with(
                    text("version", "The version of the program.", _ -> BuildInfo.version()),
                    text(
                            "java",
                            "The version of the Java runtime.",
                            _ -> Runtime.version().toString()),
                    count(
                            "build",
                            "Always 1; the labels give the Headgate and Java versions.",
                            _ -> 1,
                            metric(MetricDescriptor.Type.INFO, "headgate_build_info")
                                    .by("version", "java")
                                    .as(BuildInfo.version(), Runtime.version().toString()),
                            notInJson()),
                    time("started", "Time when the process started serving.", NodeStatus::started),
                    count("uptimeSeconds", "Seconds since the process started serving.", NodeStatus::uptimeSeconds),
                    word(
                            "state",
                            "Lifecycle state of the node.",
                            Arrays.stream(Phase.values()).map(Phase::code).toList(),
                            row -> row.state.phase().code()),
                    flag(
                            "ready",
                            "1 while the node accepts requests, 0 while it is starting or draining.",
                            row -> row.state.phase() == Phase.SERVING,
                            gauge("headgate_ready"),
                            notInJson()),
                    text("file", "The configuration file.", NodeStatus::file),
                    part(
                            "configuration",
                            "Active configuration; null if there is none yet.",
                            CONFIGURATION,
                            row -> row.state.inForce()),
                    counts(
                            "reloads",
                            "Configuration loads, including the first, by result: applied or rejected.",
                            NodeStatus::reloads,
                            counter("headgate_config_reloads_total").by("result"),
                            notInJson()),
                    reportedPart(
                            "shared",
                            "State of the shared configuration; null if the configuration is a file.",
                            SharedConfigRow.RELATION),
                    reportedPart(
                            "clock",
                            "Comparison with the other nodes' clocks; null if the configuration is a file.",
                            ClockStatus.RELATION),
                    reportedPart(
                            "rollout",
                            "The running or last staged rollout; null if there was none.",
                            RolloutRow.RELATION),
                    reportedPart(
                            "kubernetes",
                            "State of the Kubernetes controller; null without --kubernetes.",
                            KubernetesRow.RELATION),
                    part(
                            "member",
                            "Embedded store member; null if the node has none.",
                            EmbeddedMemberRow.RELATION,
                            NodeStatus::member),
                    reportedPart(
                            "backups",
                            "Scheduled backups of the store member; null if it makes none.",
                            BackupRow.RELATION),
                    part(
                            "rejected",
                            "Latest configuration rejected since the active one was applied; null if there is"
                                    + " none.",
                            REJECTED,
                            row -> row.state.rejected()),
                    flag(
                            "refused",
                            "1 while the latest configuration is rejected and an older one is active, otherwise"
                                    + " 0.",
                            row -> row.state.rejected() != null,
                            gauge("headgate_config_refused"),
                            notInJson()),
                    rows(
                            "certificates",
                            "Certificates that the node presents or trusts, earliest expiry first.",
                            CertificateExpiry.RELATION,
                            NodeStatus::certificates),
                    reportedRows(
                            "managedCertificates",
                            "Names whose certificates the node obtains automatically, sorted by name.",
                            ManagedCertificateRow.RELATION),
                    reportedPart(
                            "issuance",
                            "State of automatic certificates; null if no host has an issuer.",
                            IssuanceRow.RELATION),
                    reportedRows(
                            "sealingKeys",
                            "Keys that encrypt private keys and signing secrets in the store.",
                            SealingKeyStatus.RELATION),
                    reportedPart(
                            "sessionTickets",
                            "Key that protects new TLS session tickets; null if no listener terminates TLS.",
                            TicketKeyStatus.RELATION),
                    reportedRows("authenticators", "Authenticators of the configuration.", AuthenticatorRow.RELATION),
                    part(
                            "predecessor",
                            "Process that this one took over from; null if there was no handover.",
                            Predecessor.RELATION,
                            NodeStatus::predecessor),
                    flag(
                            "predecessorEnding",
                            "1 while the previous process is still draining connections after a handover.",
                            row -> row.predecessor != null && row.predecessor.isEnding(),
                            gauge("headgate_predecessor_ending"),
                            notInJson()),
                    reportedPart("warmUp", "JIT warm-up of this process; null if there was none.", WarmUpRow.RELATION),
                    reportedPart(
                            "memory",
                            "The account of the node's memory; null until it has been measured.",
                            MemoryRow.RELATION),
                    reportedRows("memoryUses", "The node's memory by use.", MemoryUseRow.RELATION),
                    text("transport", "I/O transport in use, such as epoll.", NodeStatus::transport),
                    count("workers", "Number of event loops.", NodeStatus::workers, gauge("headgate_workers")),
                    count(
                            "connectionErrors",
                            "Client or endpoint connections that ended in an error, such as a reset.",
                            row -> row.stats.connectionErrors(),
                            counter("headgate_connection_errors_total"),
                            notInJson()),
                    rows(
                            "listeners",
                            "Listeners in configuration order, followed by removed listeners that still have"
                                    + " connections.",
                            ListenerRow.RELATION,
                            NodeStatus::listeners),
                    reportedRows(
                            "forwarded",
                            "Endpoints of listeners whose packets the kernel forwards.",
                            KernelEndpointRow.RELATION),
                    reportedRows(
                            "anycast", "Service addresses that the node announces through BIRD.", AnycastRow.RELATION),
                    rows("pools", "Pools, in configuration order.", PoolRow.RELATION, NodeStatus::pools),
                    rows(
                            "routes",
                            "Routes of every host, in configuration order.",
                            RouteRow.RELATION,
                            NodeStatus::routes),
                    reportedPart(
                            "responseCache",
                            "Memory and disk of the cache; null if no route has one.",
                            CacheRow.RELATION),
                    reportedRows("backendCanaries", "Backend canaries, in configuration order.", CanaryRow.RELATION),
                    rows("maps", "Lookup maps, in configuration order.", LookupMapRow.RELATION, LookupMapRow::of),
                    reportedRows("limits", "Rate limits, in configuration order.", RateLimitRow.RELATION),
                    reportedPart(
                            "shares",
                            "This node's shares of global rate limits; null if there are no such limits.",
                            ShareSyncRow.RELATION),
                    reportedRows(
                            "inquiries",
                            "Listeners that serve Envoy's rate limit service.",
                            RateLimitListenerRow.RELATION),
                    reportedRows(
                            "concurrencyLimits",
                            "Concurrency limits, in configuration order.",
                            ConcurrencyLimitRow.RELATION),
                    reportedRows("quotas", "Quotas, in configuration order.", UsageRow.RELATION),
                    reportedRows(
                            "scaling", "Autoscaling state of pools, in configuration order.", ScalingStatus.RELATION),
                    reportedPart("delivery", "State of event delivery; null if it is unused.", DeliveryRow.RELATION),
                    reportedRows(
                            "fleetSites", "The sites of a fleet, as this node observes them.", SiteStatusRow.RELATION),
                    reportedRows(
                            "writers", "The writer that this node follows for each data store.", WriterRow.RELATION),
                    reportedRows("drills", "Drill plans whose readiness has been checked.", ReadinessStatus.RELATION),
                    reportedPart("accessLog", "Access log status; null if there is no log.", AccessLogRow.RELATION),
                    reportedRows(
                            "accessLogs",
                            "Files and syslog servers that access logs are written to.",
                            AccessLogDestinationRow.RELATION),
                    reportedPart("tracing", "Export of spans; null without tracing.", TracingRow.RELATION),
                    reportedPart("dns", "DNS server status; null if the node serves no DNS.", DnsRow.RELATION),
                    reportedRows("zoneTransfers", "Zones that secondaries may transfer.", TransferRow.RELATION),
                    reportedRows("dnsSecondaries", "The notified secondaries of each zone.", SecondaryRow.RELATION),
                    reportedRows(
                            "signedZones",
                            "Zones that are configured as signed or have DNSSEC keys.",
                            SignedZoneRow.RELATION),
                    reportedPart("signing", "State of DNSSEC signing; null if it is unused.", SigningRow.RELATION),
                    reportedRows("measuredMaps", "Measured DNS maps, in configuration order.", MeasuredMapRow.RELATION),
                    reportedPart("sql", "SQL listener status; null if the node has no SQL listener.", SqlRow.RELATION),
                    reportedPart(
                            "console",
                            "Use of the web console; null until it is first requested.",
                            ConsoleRow.RELATION),
                    reportedPart("tail", "Use of the request tail; null until it is first used.", TailRow.RELATION),
                    reportedRows("tasks", "Background tasks that are running, sorted by name.", TaskRow.RELATION))
            .withAll(FilterTypes.OF_ROUTES.stream()
                    .map(type -> FilterRow.<NodeStatus>column(type, status -> status.filters(type)))
                    .toList())
            .with(rows("events", "Recent events, oldest first.", EventRow.RELATION, NodeStatus::events));

    /** A list whose rows a component reports with {@link StatusRows#putAll}. */
    private static <R> StatusColumn<NodeStatus> reportedRows(String name, String help, Relation<R> relation) {
        return rows(name, help, relation, status -> status.reported.all(relation));
    }

    /** An object that a component reports with {@link StatusRows#put}. */
    private static <R> StatusColumn<NodeStatus> reportedPart(String name, String help, Relation<R> relation) {
        return part(name, help, relation, status -> status.reported.one(relation));
    }

    /** Reports the metrics of rate limits, concurrency limits and quotas. */
    public void tellLimits(SampleListener listener) {
        RateLimitRow.RELATION.tell(reported.all(RateLimitRow.RELATION), listener);
        ConcurrencyLimitRow.RELATION.tell(reported.all(ConcurrencyLimitRow.RELATION), listener);
        UsageRow.RELATION.tell(reported.all(UsageRow.RELATION), listener);
    }

    private Map<String, Long> reloads() {
        Map<String, Long> reloads = new LinkedHashMap<>();
        reloads.put("applied", state.applied());
        reloads.put("rejected", state.refused());
        return reloads;
    }

    private List<ListenerRow> listeners() {
        NodeState.InForce active = state.inForce();
        return active == null ? List.of() : ListenerRow.of(active.configuration(), stats);
    }

    private List<PoolRow> pools() {
        NodeState.InForce active = state.inForce();
        return active == null ? List.of() : PoolRow.of(active.configuration(), stats);
    }

    private List<FilterRow> filters(RouteFilterType<?> type) {
        NodeState.InForce active = state.inForce();
        return active == null ? List.of() : FilterRow.of(type, active.configuration(), stats);
    }

    private List<RouteRow> routes() {
        NodeState.InForce active = state.inForce();
        return active == null ? List.of() : RouteRow.of(active.configuration(), stats);
    }

    /**
     * The process that this one has taken over from.
     *
     * @param isEnding whether it is still there, for what was under way
     */
    public record Predecessor(long process, Instant time, boolean isEnding) {
        static final Relation<Predecessor> RELATION = Relation.<Predecessor>of("predecessor")
                .with(
                        count("process", "Process ID.", Predecessor::process),
                        StatusColumn.time("time", "Time of the handover.", Predecessor::time),
                        flag("isEnding", "Whether the process is still draining connections.", Predecessor::isEnding));

        /** The same, as it is at this moment. */
        public Predecessor now() {
            return new Predecessor(
                    process, time, isEnding && ProcessHandle.of(process).isPresent());
        }
    }
}
