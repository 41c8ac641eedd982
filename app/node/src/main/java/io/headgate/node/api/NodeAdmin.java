package io.headgate.node.api;

import io.headgate.admin.AdminConsole;
import io.headgate.admin.AdminEndpoint;
import io.headgate.admin.AdminListener;
import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.admin.CertificateExpiry;
import io.headgate.admin.CertificateMonitor;
import io.headgate.admin.MetricsResponse;
import io.headgate.admin.OpenApi;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeComponents;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.component.config.EmbeddedMember;
import io.headgate.component.config.NodeFile;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.fleet.SharedConfigSource;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.handover.HandoverClient;
import io.headgate.member.MemberRow;
import io.headgate.member.StoreMember;
import io.headgate.member.backup.BackupRow;
import io.headgate.node.stall.StallWatch;
import io.headgate.node.status.NodeState;
import io.headgate.node.status.NodeState.Phase;
import io.headgate.node.status.NodeStatus;
import io.headgate.node.status.TaskRow;
import io.headgate.process.BuildInfo;
import io.headgate.process.JvmRow;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.EventRow;
import io.headgate.telemetry.MetricDescriptor;
import io.headgate.telemetry.NodeEvent;
import io.headgate.telemetry.SampleListener;
import java.io.IOException;
import java.lang.reflect.Type;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves a node's status, metrics, health and event routes on the admin endpoint. Only the node's control thread calls
 * methods that change state; the admin server's threads read {@link #state}, the event log and the data plane's
 * counters.
 */
public final class NodeAdmin implements NodeComponent, AdminEndpoint {
    /** The error of a component's route before the first configuration. */
    public static final String STARTING = "the node is starting: no configuration is active yet";

    /**
     * A request waits this long while the components commit the first configuration. A successor already shares the
     * admin socket by then, and a handover should fail no request.
     */
    private static final Duration FIRST_COMMIT_TIMEOUT = Duration.ofSeconds(3);

    private static final Type EVENTS = OpenApi.listOf(OpenApi.rowOf(() -> EventRow.RELATION));

    /** A balancer asks {@code /ready} more often than this. */
    private static final Duration WATCHED_FOR = Duration.ofMinutes(1);

    private final Path file;
    private final Proxy proxy;
    private final @Nullable EmbeddedMember member;
    private final @Nullable SharedConfigSource shared;
    private final NodeComponents components;
    private final StallWatch stalls;
    private final int workers;
    private final TaskSupervisor tasks;
    private final EventLog log;
    private final InstantSource clock;
    private final Instant started;
    /** Written by the command's thread, read by the server's. */
    private volatile NodeState state = NodeState.STARTING;

    /** Null unless the node file is rejected. Confined to the thread that changes the configuration. */
    private NodeState.@Nullable Rejected nodeFileRejection;

    /** When {@code /ready} was asked last; written by the server's threads. */
    private volatile Instant lastReadinessCheck = Instant.MIN;

    /** Written by the command's thread before it answers. Null: this process took over from none. */
    private volatile NodeStatus.@Nullable Predecessor predecessor;

    private final CertificateMonitor certificates;

    /** Confined to the command's thread. */
    private final AdminListener adminListener;

    /** @param components supply status rows and routes; the list may still grow until an address is bound */
    public NodeAdmin(
            NodeContext context,
            NodeComponents components,
            AdminConsole console,
            StallWatch stalls,
            InstantSource clock) {
        file = context.file();
        proxy = context.proxy();
        member = context.member();
        shared = context.shared();
        workers = context.workers();
        tasks = context.tasks();
        log = context.events();
        this.components = components;
        this.stalls = stalls;
        this.clock = clock;
        started = clock.instant();
        certificates = new CertificateMonitor(log, clock, context.tasks());
        adminListener = new AdminListener(this::routes, console, "/status", log);
        NodeFile node = context.node();
        if (node != null) {
            certificates.read(node::certificates);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // What the command reports.

    /**
     * Answers where the node's own file says, which may be before there is a configuration: it may have to be given
     * here.
     */
    @Override
    public void become(@Nullable AdminConfig wanted) throws IOException {
        adminListener.become(wanted);
    }

    /** Binds the configured address without answering there. The previous address stays open until the commit. */
    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) throws IOException {
        AdminListener.Move move = adminListener.prepare(next.admin());
        boolean isFirst = state.inForce() == null;
        return new Change() {
            // A starting node answers operators while its first health checks are in flight.
            @Override
            public void afterSwap() {
                if (isFirst) {
                    activate();
                }
            }

            @Override
            public void commit() {
                if (!isFirst) {
                    activate();
                }
            }

            private void activate() {
                state = state.with(
                        new NodeState.InForce(next, snapshot.revision(), clock.instant()), nodeFileRejection);
                certificates.serve(CertificateExpiry.of(next));
                move.commit();
            }

            @Override
            public void abort() {
                move.close();
            }
        };
    }

    /** Keeps the revision, and the report of a rejected file. */
    @Override
    public Change prepareOverlay(Configuration next, ProxySnapshot snapshot) {
        return () -> {
            NodeState.InForce before = state.inForce();
            state = state.with(next);
            if (before == null || !tlsUsers(before.configuration()).equals(tlsUsers(next))) {
                certificates.serve(CertificateExpiry.of(next));
            }
        };
    }

    @Override
    public void maintain() {
        if (shared != null) {
            CertificateExpiry first = certificates.mostUrgent();
            shared.reportInstallation(
                    BuildInfo.version(),
                    first == null ? null : new NodeReport.CertificateFile(first.file(), first.due(), first.end()));
        }
    }

    /** Returns the parts of a cluster that can have certificates. Listing the certificates reads CA files. */
    private static List<List<?>> tlsUsers(Configuration configuration) {
        return List.of(
                configuration.listeners(),
                configuration.pools().stream()
                        .map(PoolConfig::tls)
                        .filter(Objects::nonNull)
                        .toList());
    }

    @Override
    public Change prepareEndpoints(Configuration next, ProxySnapshot snapshot) {
        return () -> state = state.with(next);
    }

    /** A configuration did not come into force; {@code problems} say why. */
    public void rejected(List<String> problems) {
        state = state.with(new NodeState.Rejected(clock.instant(), problems));
    }

    /** Records the result of reloading the node file. Its rejection outlasts changes of the shared configuration. */
    public void nodeFileReloaded(boolean isAccepted) {
        nodeFileRejection = isAccepted ? null : state.rejected();
    }

    /** {@code /ready} says yes from now on. */
    public void serving() {
        state = state.in(Phase.SERVING);
    }

    /** {@code /ready} says no from now on. */
    public void draining() {
        state = state.in(Phase.DRAINING);
    }

    /** Returns whether a readiness probe is in use: {@code /ready} was requested within the last minute. */
    public boolean isWatched() {
        return lastReadinessCheck.isAfter(clock.instant().minus(WATCHED_FOR));
    }

    @Override
    public void inherit(HandoverClient previous) {
        adminListener.succeed(previous.sockets());
        // The previous process serves, and either of the two may answer a readiness check.
        state = state.in(Phase.SERVING);
        predecessor = new NodeStatus.Predecessor(previous.process(), clock.instant(), /* isEnding= */ true);
    }

    @Override
    public void release() {
        adminListener.leave();
    }

    /** Where it answers; empty when it does not. For the command's thread. */
    public Optional<InetSocketAddress> address() {
        return Optional.ofNullable(adminListener.server()).map(AdminServer::address);
    }

    @Override
    public void close() {
        certificates.close();
        adminListener.close();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // What an operator asks.

    private List<AdminRoute> routes() {
        List<AdminRoute> routes = new ArrayList<>(List.of(
                AdminRoute.get(
                        "/healthz", null, "Liveness check", Alive.class, _ -> Answer.json(200, new Alive("alive"))),
                AdminRoute.get(
                        "/ready",
                        null,
                        "Readiness check: 200 if the node accepts requests, otherwise 503",
                        Ready.class,
                        _ -> ready()),
                AdminRoute.get(
                        "/status",
                        AdminRole.READ,
                        "Full status of the node",
                        OpenApi.rowOf(() -> NodeStatus.RELATION),
                        _ -> Answer.json(200, NodeStatus.RELATION.json(status()))),
                AdminRoute.get(
                        "/metrics", AdminRole.READ, "Metrics in Prometheus or OpenMetrics format", null, this::metrics),
                AdminRoute.get(
                        "/events",
                        AdminRole.READ,
                        "Recent events, oldest first",
                        EVENTS,
                        request -> Answer.json(
                                200,
                                log.since(Objects.requireNonNullElse(request.number("since"), 0L)).stream()
                                        .map(EventRow.RELATION::json)
                                        .toList()),
                        Parameter.optional("since", Form.NUMBER, "Only events after this id."))));
        for (NodeComponent component : components) {
            component
                    .adminRoutes()
                    .forEach(route -> routes.add(component.hasStoreRoutesOnly() ? route : afterStart(route)));
        }
        routes.add(AdminRoute.get(
                "/openapi.json",
                AdminRole.READ,
                "OpenAPI description of this API",
                null,
                _ -> Answer.json(200, OpenApi.document(BuildInfo.version(), routes))));
        return routes;
    }

    /** A component without its first configuration would report that its feature is not configured. */
    private AdminRoute afterStart(AdminRoute route) {
        return route.withPage(request -> {
            if (!components.awaitStart(state.inForce() == null ? Duration.ZERO : FIRST_COMMIT_TIMEOUT)) {
                throw Refused.retryLater(STARTING);
            }
            return route.page().answer(request);
        });
    }

    private record Alive(String status) {}

    /** {@code reason} is null when {@code ready}. */
    private record Ready(
            boolean ready, Phase state, @Nullable String reason) {}

    private Answer ready() {
        lastReadinessCheck = clock.instant();
        NodeState now = state;
        String reason = whyUnready(now);
        return Answer.json(reason == null ? 200 : 503, new Ready(reason == null, now.phase(), reason));
    }

    /** Returns why the node should get no new clients, or null if it is ready. Any thread. */
    public @Nullable String whyUnready() {
        return whyUnready(state);
    }

    private @Nullable String whyUnready(NodeState now) {
        return switch (now.phase()) {
            case STARTING ->
                now.inForce() == null
                        ? "no configuration is active yet"
                        : Objects.requireNonNullElse(
                                componentObjection(), "the first health checks have not completed yet");
            case SERVING -> componentObjection();
            case DRAINING -> "shutting down: send new connections to another node";
        };
    }

    private @Nullable String componentObjection() {
        for (NodeComponent component : components) {
            String reason = component.unreadyReason();
            if (reason != null) {
                return reason;
            }
        }
        return null;
    }

    /** Returns the active configuration, or null before the first. Any thread. */
    public @Nullable Configuration configuration() {
        NodeState.InForce active = state.inForce();
        return active == null ? null : active.configuration();
    }

    /** Reports all values that a scrape with this status would have. */
    public void tell(NodeStatus status, SampleListener listener) {
        NodeStatus.RELATION.tell(List.of(status), listener);
        StoreMember store = member == null ? null : member.running();
        if (store != null) {
            MemberRow.RELATION.tell(List.of(MemberRow.of(store)), listener);
        }
        JvmRow.RELATION.tell(List.of(JvmRow.now()), listener);
    }

    /** What {@link #tell} may tell. */
    public static List<MetricDescriptor> metrics() {
        return Stream.of(NodeStatus.RELATION, MemberRow.RELATION, JvmRow.RELATION)
                .flatMap(relation -> relation.metrics().stream())
                .toList();
    }

    private Answer metrics(Request request) {
        NodeStatus status = status();
        StoreMember store = member == null ? null : member.running();
        return MetricsResponse.of(request, scrape -> {
            scrape.add(NodeStatus.RELATION, List.of(status));
            if (store != null) {
                scrape.add(MemberRow.RELATION, List.of(MemberRow.of(store)));
            }
        });
    }

    /**
     * Returns the node's current status. Waits for the event loops, so any other thread may call this.
     *
     * @throws Refused if an event loop is stalled
     */
    public NodeStatus status() {
        return stalls.query(
                this::collectStatus,
                stall -> Refused.retryLater("the node's status is unavailable: " + stall + ". See its stall event."));
    }

    private NodeStatus collectStatus() {
        List<NodeEvent> events = log.since(0);
        NodeState now = state;
        NodeState.InForce active = now.inForce();
        var reported = new StatusRows(active == null ? null : active.configuration());
        components.forEach(component -> component.report(reported));
        StoreMember store = member == null ? null : member.running();
        if (store != null) {
            reported.put(BackupRow.RELATION, store.backupStatus());
        }
        reported.putAll(TaskRow.RELATION, tasks.status());
        return new NodeStatus(
                file.toString(),
                started,
                Duration.between(started, clock.instant()).toSeconds(),
                now,
                member == null ? null : member.status(),
                predecessor == null ? null : predecessor.now(),
                certificates.ends(),
                proxy.transport().name().toLowerCase(Locale.ROOT),
                workers,
                proxy.stats(),
                reported,
                events.subList(Math.max(0, events.size() - NodeStatus.EVENTS), events.size()));
    }
}
