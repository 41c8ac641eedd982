package io.headgate.node;

import io.headgate.auth.node.AuthComponent;
import io.headgate.autoscale.Autoscaler;
import io.headgate.autoscale.node.AutoscalingComponent;
import io.headgate.cache.node.CacheComponent;
import io.headgate.cache.node.PurgeComponent;
import io.headgate.certificates.node.CertificateComponent;
import io.headgate.component.CandidateObserver;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeComponents;
import io.headgate.component.NodeComponents.ProxySwap;
import io.headgate.component.NodeContext;
import io.headgate.component.config.NodeConfigWatcher;
import io.headgate.configuration.ConfigOverlay;
import io.headgate.configuration.ConfigReloader;
import io.headgate.configuration.DnsWildcardOverlay;
import io.headgate.configuration.DynamicEndpoints;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.delivery.node.DeliveryComponent;
import io.headgate.dns.RecentQueries;
import io.headgate.fleet.SharedConfigSource;
import io.headgate.handover.HandoverClient;
import io.headgate.kubernetes.node.KubernetesComponent;
import io.headgate.kubernetes.node.KubernetesSettings;
import io.headgate.node.anycast.AnycastComponent;
import io.headgate.node.api.ConfigApi;
import io.headgate.node.api.NodeAdmin;
import io.headgate.node.api.RolloutApi;
import io.headgate.node.api.RoutingApi;
import io.headgate.node.console.ConsoleComponent;
import io.headgate.node.dns.DnsNode;
import io.headgate.node.dnssec.DnssecComponent;
import io.headgate.node.kernel.KernelListeners;
import io.headgate.node.memory.MemoryComponent;
import io.headgate.node.sites.SitesComponent;
import io.headgate.node.sql.SqlListener;
import io.headgate.node.sql.SqlProblems;
import io.headgate.node.stall.StallWatch;
import io.headgate.node.stats.StatsComponent;
import io.headgate.node.tables.NodeTables;
import io.headgate.node.tail.TailComponent;
import io.headgate.node.transfer.TransferComponent;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.health.HealthFeed;
import io.headgate.proxy.l4.UdpSessionHandover;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.ratelimit.node.QuotaComponent;
import io.headgate.ratelimit.node.RateLimitComponent;
import io.headgate.rollout.analysis.NodeCounters;
import io.headgate.rollout.node.ImpactComponent;
import io.headgate.rollout.node.RolloutComponent;
import io.headgate.rollout.split.CanaryComponent;
import io.headgate.steering.node.SteeringComponent;
import io.headgate.steering.node.SteeringServices;
import io.headgate.systables.PeerQueryClient;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.headgate.tracing.node.TracingComponent;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies a configuration to all components of a running node, or to none. Confined to one thread at a time; the thread
 * that stops it calls {@link #end} first.
 */
public final class ServingNode implements ConfigReloader.Owner, AutoCloseable {
    /**
     * A starting node waits this long for its first health checks before it accepts connections or answers DNS, and
     * as long again for all subscribers to receive them before it is ready.
     */
    private static final Duration FIRST_HEALTH_TIMEOUT = Duration.ofSeconds(1);

    private final Proxy proxy;
    private final NodeContext context;
    private final Autoscaler autoscaler;
    private final ConfigProblemLogger problemLogger;
    private final NodeComponents components;

    // The components that are also used directly.

    private final StallWatch stalls;
    private final DnsNode dns;
    private final PurgeComponent purges;
    private final SteeringComponent steering;
    private final KernelListeners kernel;
    private final NodeTables tables;
    private final TailComponent tail;
    private final SqlListener sql;
    private final NodeAdmin admin;
    private final AutoscalingComponent scaling;
    private final AnycastComponent anycast;
    private final @Nullable KubernetesComponent kubernetes;

    /** Whether the proxy has served a configuration. */
    private boolean hasServed;

    /** Whether further configurations are rejected. Written once by any thread. */
    private volatile boolean isShuttingDown;

    /** Written by the thread of the handover. */
    private volatile long successor;

    /** Whether the requests are draining. Only the draining thread changes the node from then on. */
    private volatile boolean isDraining;

    /** Creates the components, which serve nothing until the first {@link #apply}. */
    public ServingNode(NodeContext context, Autoscaler autoscaler) {
        this(context, autoscaler, /* cluster= */ null);
    }

    /** @param cluster null if the node is not a Kubernetes controller */
    ServingNode(NodeContext context, Autoscaler autoscaler, @Nullable KubernetesSettings cluster) {
        this.context = context;
        EventLog events = context.events();
        proxy = context.proxy();
        this.autoscaler = autoscaler;
        problemLogger = new ConfigProblemLogger(context.file(), events);
        // On the thread that produced the health status, so that even the briefest change is logged.
        proxy.health().subscribe(Runnable::run, new ProxyEventLogger(events));

        // The list of components. Those that serve clients precede the admin endpoint, so that it never reports a
        // revision that one of them does not serve yet.
        components = new NodeComponents(events);
        try {
            // First, so that it closes last, and so that a stall precedes other reasons for being unready.
            stalls = components.add(new StallWatch(this::eventLoops, this::publishStall, context.tasks(), events));
            // Early, because other components send requests as soon as they commit.
            components.add(context.outboundProxy());
            // Early, so that it closes after the components that create spans.
            components.add(new TracingComponent(context, System.getenv()));
            dns = components.add(new DnsNode(
                    context.workers(), context.name(), proxy.health(), events, context.tasks(), context.clock()));
            components.add(new DnssecComponent(context, dns));
            var transfers = components.add(new TransferComponent(context, dns));
            components.add(new CertificateComponent(context, transfers));
            components.add(
                    new QuicKeyComponent(proxy, context.data().resolve("quic").resolve(context.stateName() + ".key")));
            components.add(new SessionTicketComponent(context, context.clock()));
            components.add(new AuthComponent(context));
            var quotas = components.add(new QuotaComponent(context));
            var limits = components.add(new RateLimitComponent(context, quotas.admin()));
            var delivery = components.add(new DeliveryComponent(context));
            components.add(new StatsComponent(proxy));
            purges = components.add(new PurgeComponent(context));
            var cache = components.add(new CacheComponent(context, purges));
            components.add(new MemoryComponent(context, cache::memoryBytes));
            components.add(new CanaryComponent(context, dns::followPromotions));
            steering = components.add(new SteeringComponent(
                    context,
                    new SteeringServices(
                            dns::publishMaps, dns::states, limits::delayedRequests, this::isReady, this::peerClient)));
            kernel = components.add(new KernelListeners(context.file(), proxy.health(), events));
            tables = components.add(new NodeTables(
                    context,
                    this::admin,
                    () -> Stream.concat(delivery.tables().stream(), steering.tables().stream())
                            .toList()));
            var sqlProblems = new SqlProblems(
                    tables.store(),
                    tables.keepsAllHistory(),
                    problem -> events.publish(NodeEvent.Kind.PROBLEM, problem));
            sql = components.add(new SqlListener(
                    context.name(), tables::cancel, tables::engine, sqlProblems, events, context.tasks()));
            var console = components.add(new ConsoleComponent(context, tables, this::admin, cluster != null));
            admin = components.add(new NodeAdmin(context, components, console, stalls, InstantSource.system()));
            components.add(new ConfigApi(context));
            components.add(new RolloutApi(context, components));
            components.add(new RoutingApi(proxy, cache::explain));
            tail = components.add(new TailComponent(context, tables));
            scaling = components.add(new AutoscalingComponent(autoscaler, proxy));
            components.add(new AccessLogComponent(proxy, context.tasks()));
            components.add(new FleetComponent(context));
            components.add(new SitesComponent(context, dns));
            anycast = components.add(new AnycastComponent(context, admin::whyUnready, stalls::unreadyReason));
            SharedConfigSource shared = context.shared();
            if (shared != null) {
                components.add(new ImpactComponent(context, shared, dns::recentQueries));
                components.add(new RolloutComponent(context, shared, this::counters));
            }
            kubernetes = cluster == null ? null : KubernetesComponent.addTo(components, cluster, context);
        } catch (RuntimeException | Error failed) {
            components.close();
            throw failed;
        }
    }

    private List<EventLoop> eventLoops() {
        return Stream.concat(proxy.eventLoops().stream(), dns.eventLoops().stream())
                .toList();
    }

    private void publishStall(boolean isStalled) {
        SharedConfigSource shared = context.shared();
        if (shared != null) {
            shared.traffic().reportStall(isStalled);
        }
    }

    /** Returns whether an event loop that serves clients is stalled. Any thread. */
    boolean isStalled() {
        return stalls.isStalled();
    }

    private boolean isReady() {
        return admin.whyUnready() == null;
    }

    private @Nullable PeerQueryClient peerClient() {
        return tables.peerClient();
    }

    NodeCounters counters() {
        return new NodeCounters(proxy.statsWithOpenRequests(), dns.counters(), isReady(), Instant.now());
    }

    @Nullable
    RecentQueries recentQueries() {
        return dns.recentQueries();
    }

    CandidateObserver candidateObserver() {
        return purges;
    }

    NodeContext context() {
        return context;
    }

    public NodeComponents components() {
        return components;
    }

    public NodeAdmin admin() {
        return admin;
    }

    @Nullable
    KubernetesComponent kubernetes() {
        return kubernetes;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Configuration changes.

    @Override
    public List<FilterProvider> filterProviders() {
        List<FilterProvider> providers = new ArrayList<>();
        components.forEach(component -> providers.addAll(component.filterProviders()));
        return providers;
    }

    @Override
    public DynamicEndpoints endpoints() {
        return kubernetes == null ? autoscaler.endpoints() : kubernetes.endpoints(autoscaler.endpoints());
    }

    @Override
    public ConfigOverlay overlay() {
        return kubernetes == null
                ? new DnsWildcardOverlay(/* bindAddress= */ null, ConfigOverlay.NONE)
                : kubernetes.overlay();
    }

    @Override
    public void apply(Configuration configuration, ProxySnapshot snapshot) throws IOException {
        problemLogger.accepted();
        components.change(component -> component.prepare(configuration, snapshot), new Swap(() -> {
            proxy.swap(snapshot, hasServed ? Duration.ZERO : FIRST_HEALTH_TIMEOUT);
            hasServed = true;
        }));
        problemLogger.applied(snapshot.revision());
    }

    @Override
    public void refill(Configuration configuration, ProxySnapshot snapshot) throws IOException {
        // The other components have stopped by then, or have left their addresses and kernel rules to the next process.
        boolean isScalingOnly = isDraining;
        components.change(
                component -> isScalingOnly && !component.equals(scaling)
                        ? NodeComponent.Change.NONE
                        : component.prepareEndpoints(configuration, snapshot),
                new Swap(() -> proxy.swap(snapshot), isScalingOnly));
    }

    @Override
    public void applyOverlay(Configuration merged, ProxySnapshot snapshot) throws IOException {
        components.change(
                component -> component.prepareOverlay(merged, snapshot), new Swap(() -> proxy.swap(snapshot)));
    }

    /** Gives the proxy a snapshot, or throws and changes nothing. */
    @FunctionalInterface
    private interface SnapshotUpdate {
        void run() throws IOException;
    }

    private final class Swap implements ProxySwap {
        private final ProxySnapshot previous = proxy.snapshot();
        private final SnapshotUpdate update;
        private final boolean isAllowedInShutdown;

        Swap(SnapshotUpdate update) {
            this(update, /* isAllowedInShutdown= */ false);
        }

        Swap(SnapshotUpdate update, boolean isAllowedInShutdown) {
            this.update = update;
            this.isAllowedInShutdown = isAllowedInShutdown;
        }

        @Override
        public void check() throws IOException {
            if (isShuttingDown && !isAllowedInShutdown) {
                throw new IOException("the node is shutting down");
            }
        }

        @Override
        public void swap() throws IOException {
            update.run();
        }

        @Override
        public void restore() throws IOException {
            proxy.swap(previous);
        }
    }

    /**
     * Opens the admin endpoint of the node file before there is a configuration, which may have to be applied there.
     *
     * @throws IOException if the address cannot be bound
     */
    void openAdminEndpoint(NodeConfigWatcher nodeConfig) throws IOException {
        admin.become(nodeConfig.now().admin());
    }

    /** Reloads the node file and returns whether it was accepted. The caller then reloads the configuration. */
    boolean reloadNodeFile(NodeConfigWatcher nodeConfig) {
        boolean isAccepted = nodeConfig.load(admin, this, proxy.snapshot().revision());
        admin.nodeFileReloaded(isAccepted);
        return isAccepted;
    }

    @Override
    public void report(ConfigProblem problem) {
        problemLogger.report(problem);
    }

    @Override
    public void refused(List<String> problems, long revision) {
        admin.rejected(problems);
        problemLogger.refused(problems, revision);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // While it serves.

    /** Answers the SQL requests of other nodes, once no previous process has that address. */
    void servePeerQueries() {
        tables.servePeerQueries(sql::cancel, () -> List.of(steering.reports(), tail.captures()));
    }

    /**
     * Keeps the kernel's rules in step with endpoint health until the result is closed. Waits until all subscribers
     * know the current health, so that a node that is ready sends no client to a dead endpoint.
     *
     * @param upkeep runs the tasks that change the node, one at a time
     */
    HealthFeed.Subscription followHealth(Executor upkeep) throws InterruptedException {
        HealthFeed.Subscription subscription = proxy.health().subscribe(upkeep, _ -> kernel.maintain());
        proxy.health().awaitDelivered(FIRST_HEALTH_TIMEOUT);
        return subscription;
    }

    /** Runs the periodic work of all components. */
    void maintain() {
        components.forEach(NodeComponent::maintain);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Handover.

    /** Receives the sockets and health results of the previous process. Call it before the first configuration. */
    void inherit(HandoverClient predecessor) {
        proxy.inherit(predecessor.sockets(), HealthStateCodec.of(predecessor.verdicts()));
        components.forEach(component -> component.inherit(predecessor));
    }

    /**
     * Reports to the previous process that this one serves, and waits until that one has released everything.
     *
     * @param member called when the store member can be opened
     * @return false if the previous process keeps serving
     */
    boolean takeOver(HandoverClient predecessor, HandoverClient.Member member) {
        HandoverClient.Sessions sessions = (lines, descriptors) -> {
            List<UdpSessionHandover> clients = new ArrayList<>();
            for (int i = 0; i < lines.size(); i++) {
                clients.add(UdpSessionHandover.of(lines.get(i), descriptors.get(i)));
            }
            proxy.resumeDatagrams(clients);
        };
        boolean isAlone = predecessor.serves(sessions, member);
        if (isAlone) {
            components.forEach(NodeComponent::takeOver);
        }
        return isAlone;
    }

    /** Saves the state that the next process starts from. */
    void saveForHandover() {
        components.forEach(NodeComponent::saveForHandover);
    }

    /** Continues alone after a failed handover. */
    void cancelHandover() {
        components.forEach(NodeComponent::cancelHandover);
    }

    void replacedBy(long process) {
        successor = process;
    }

    /** Returns the id of the process that has taken over, or 0. */
    long successor() {
        return successor;
    }

    /** Leaves every address to the next process. Work in flight continues; call {@link #drain} next. */
    void release() {
        end();
        proxy.releaseSockets();
        components.forEach(NodeComponent::release);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Shutdown.

    /** Withdraws the anycast addresses, and returns whether any were announced. The listeners keep accepting. */
    boolean withdrawRoutes() {
        return anycast.withdraw();
    }

    /** Rejects all further configurations, except one that is already being swapped in. Any thread. */
    void end() {
        isShuttingDown = true;
    }

    boolean isShuttingDown() {
        return isShuttingDown;
    }

    /**
     * Stops accepting connections and waits for those in flight.
     *
     * @param tunnelTimeout for upgraded HTTP connections, counted from the same moment
     * @param maxExtension the most that requests which wait for a cold start may add to both
     * @param refill serves the current endpoints of pools, if they have changed
     * @return whether all ended in time
     */
    boolean drain(Duration timeout, Duration tunnelTimeout, Duration maxExtension, Runnable refill)
            throws InterruptedException {
        return drain(timeout, tunnelTimeout, maxExtension, refill, /* transfers= */ null);
    }

    /** The same, but unless {@code transfers} is null, requests and TCP connections may outlast the timeout. */
    boolean drain(
            Duration timeout,
            Duration tunnelTimeout,
            Duration maxExtension,
            Runnable refill,
            @Nullable TransferDrain transfers)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        long tunnelDeadlineNanos = System.nanoTime() + tunnelTimeout.toNanos();
        for (NodeComponent component : components) {
            component.beginDrain();
        }
        isDraining = true;
        if (transfers != null) {
            proxy.keepRelays();
        }
        Duration extension = new RequestDrain(proxy, autoscaler, refill).await(timeout, maxExtension);
        boolean all = transfers != null || proxy.closeRequests();
        for (NodeComponent component : components) {
            all &= component.drain(left(deadlineNanos + extension.toNanos()));
        }
        // The components have drained first, so that the successor has all of this node's shares and senders.
        if (transfers != null) {
            all &= transfers.await(proxy, tunnelDeadlineNanos + extension.toNanos());
        }
        return proxy.drainTunnels(left(tunnelDeadlineNanos + extension.toNanos())) && all;
    }

    /** Returns the longest time for which a request may wait for a cold start. */
    Duration longestColdStart() {
        return autoscaler.longestWait();
    }

    private static Duration left(long deadlineNanos) {
        return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
    }

    /** Closes the components, but not the services of the {@link NodeContext}. */
    @Override
    public void close() {
        components.close();
    }
}
