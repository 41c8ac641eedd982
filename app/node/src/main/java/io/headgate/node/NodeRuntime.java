package io.headgate.node;

import io.headgate.autoscale.Autoscaler;
import io.headgate.base.ErrorText;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.OutboundProxyComponent;
import io.headgate.component.config.EmbeddedMember;
import io.headgate.component.config.NodeConfigWatcher;
import io.headgate.component.config.NodeFile;
import io.headgate.component.config.SecretFile;
import io.headgate.configuration.ConfigReloader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.ConfigSource;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.read.TopLevelReader.Scope;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.drill.run.RunStatus;
import io.headgate.fleet.FleetTraffic;
import io.headgate.fleet.NodeIdentity;
import io.headgate.fleet.SharedConfigReader;
import io.headgate.fleet.SharedConfigSource;
import io.headgate.fleet.leader.SiteFailoverController;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.handover.HandoverClient;
import io.headgate.handover.SystemdNotifier;
import io.headgate.kubernetes.control.ClusterCookieSecret;
import io.headgate.kubernetes.node.KubernetesComponent;
import io.headgate.kubernetes.node.KubernetesSettings;
import io.headgate.member.SharedStoreClient;
import io.headgate.node.api.NodeAdmin;
import io.headgate.node.dns.RoundTripRecorder;
import io.headgate.node.warmup.WarmUpComponent;
import io.headgate.node.warmup.WarmUpSettings;
import io.headgate.process.ControlQueue;
import io.headgate.process.ControlQueue.Order;
import io.headgate.process.GracefulShutdown;
import io.headgate.process.HandoverCoordinator;
import io.headgate.process.HandoverRequestListener;
import io.headgate.process.MaintenanceThread;
import io.headgate.process.Signals;
import io.headgate.process.SystemdWatchdog;
import io.headgate.process.ThreadPriorities;
import io.headgate.process.TransferGrace;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.health.HealthFeed;
import io.headgate.proxy.io.IoTransport;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * A serving node, from its first configuration to its last connection. The command's thread starts and stops it; in
 * between, a {@link MaintenanceThread} runs its maintenance tasks.
 */
public final class NodeRuntime {
    /** How soon a node that waits for its first configuration sees that a file has changed. */
    private static final Duration FILE_POLL_INTERVAL = Duration.ofMillis(500);

    private final Settings settings;

    /** Null: the file is the configuration. */
    private final @Nullable NodeConfigWatcher nodeConfig;

    /** Null: the node keeps no store. */
    private final @Nullable EmbeddedMember member;

    /** Null if the file is the configuration. */
    private final @Nullable SharedStoreClient store;

    private final ControlQueue controlQueue;
    private final GracefulShutdown shutdown;
    private final SystemdNotifier systemd;
    private final SystemdWatchdog watchdog;
    private final EventLog events;
    private final TaskSupervisor tasks = new TaskSupervisor();
    private final WarmUpComponent warmUp;
    private final OutboundProxyComponent outboundProxy;

    /** Whether pools have other endpoints than those that are served. */
    private final AtomicBoolean isRefillDue = new AtomicBoolean();

    /** Null in a fleet, in a rehearsal, and until the first configuration is read. */
    private @Nullable StandaloneGate gate;

    /** The status that systemd shows once the node is ready; null before. Written by one thread at a time. */
    private volatile @Nullable String serviceStatus;

    /**
     * What the command line says.
     *
     * @param file the configuration, or the node's own part of it; {@link #NO_FILE} is allowed with {@code kubernetes}
     * @param kubernetes null if the node is not a Kubernetes controller
     * @param workers event loops, {@code 1..}
     * @param site null: the one that the configuration says
     * @param roundTrips where to write how far away clients are; null for nowhere
     * @param data what has to outlive the node is kept here
     * @param isRehearsal as in {@link NodeContext}
     * @param arguments all of them, for the process that takes over
     */
    public record Settings(
            Path file,
            @Nullable KubernetesSettings kubernetes,
            int workers,
            IoTransport transport,
            @Nullable String site,
            @Nullable Path roundTrips,
            Path data,
            boolean isRehearsal,
            WarmUpSettings warmUp,
            List<String> arguments) {
        /** Stands for the file of a Kubernetes controller that has none, also in the status. */
        public static final Path NO_FILE = Path.of("(no file)");

        public Settings {
            arguments = List.copyOf(arguments);
        }
    }

    public NodeRuntime(
            Settings settings,
            @Nullable NodeConfigWatcher nodeConfig,
            @Nullable EmbeddedMember member,
            ControlQueue controlQueue,
            GracefulShutdown shutdown,
            SystemdNotifier systemd,
            SystemdWatchdog watchdog,
            EventLog events) {
        this.settings = settings;
        this.nodeConfig = nodeConfig;
        store = nodeConfig == null
                ? null
                : new SharedStoreClient(nodeConfig.atStart().store());
        this.member = member;
        this.controlQueue = controlQueue;
        this.shutdown = shutdown;
        this.systemd = systemd;
        this.watchdog = watchdog;
        this.events = events;
        outboundProxy = new OutboundProxyComponent(nodeConfig);
        warmUp = new WarmUpComponent(settings.warmUp(), settings.transport(), events);
    }

    /**
     * Serves until told to stop, or until another process does.
     *
     * @return the exit code
     */
    public int run() throws IOException, InterruptedException {
        Path file = settings.file();
        int workers = settings.workers();
        String site = settings.site();
        Path roundTrips = settings.roundTrips();
        ConfigSource source = fileSource();
        requireTransport();
        if (HandoverClient.isWarmUpAllowed(System.getenv())) {
            // A signal that is meant for the old process, such as that of a log rotation, must not end this one.
            Signals.on("HUP", () -> controlQueue.give(Order.RELOAD));
            warmUp.beforeHandover(() -> preview(source));
        }

        var secretFile = new SecretFile(settings.data(), this::logSecrets);
        PersistenceSecretSource secrets =
                settings.kubernetes() == null ? secretFile : new ClusterCookieSecret(secretFile);
        try (store;
                HandoverClient predecessor = HandoverClient.of(System.getenv());
                Autoscaler autoscaler =
                        new Autoscaler(autoscalerEnvironment(predecessor != null), tasks, outboundProxy);
                RoundTripRecorder times =
                        roundTrips == null || site == null ? null : new RoundTripRecorder(roundTrips, site, tasks);
                SharedConfigSource shared = nodeConfig == null ? null : sharedSource(nodeConfig, predecessor != null);
                Proxy proxy = new Proxy(workers, settings.transport(), new ProxyEventLogger(events));
                ServingNode serving = new ServingNode(
                        new NodeContext(
                                file,
                                workers,
                                site == null && nodeConfig != null
                                        ? nodeConfig.atStart().site()
                                        : site,
                                settings.data(),
                                nodeConfig == null ? null : nodeConfig.atStart(),
                                nodeConfig,
                                store,
                                shared,
                                member,
                                /* isSuccessor= */ predecessor != null,
                                settings.isRehearsal(),
                                shared == null ? secrets : shared,
                                proxy,
                                tasks,
                                outboundProxy,
                                events),
                        autoscaler,
                        settings.kubernetes())) {
            settings.transport().fallbackWarning().ifPresent(text -> events.publish(NodeEvent.Kind.PROBLEM, text));
            // Not in the list of ServingNode, because a successor warms up before that exists.
            serving.components().add(warmUp);
            Signals.on("USR1", () -> reopenLogs(serving));
            watchdog.pauseWhile(serving::isStalled);
            shutdown.beforeHalt(autoscaler::killReplicas);
            if (shared != null) {
                autoscaler.lookBy(shared::pollNow);
                serving.components()
                        .forEach(component -> component.controllers().forEach(shared::addController));
            }
            proxy.measureHandshakes(times);
            if (predecessor != null) {
                serving.inherit(predecessor);
            }
            ConfigReloader configuration = shared == null || nodeConfig == null
                    ? new ConfigReloader(source, site, secrets, serving)
                    : new ConfigReloader(
                            shared, site == null ? nodeConfig.atStart().site() : site, shared, serving);
            if (nodeConfig == null && !settings.isRehearsal()) {
                gate = new StandaloneGate(serving, configuration);
                configuration.gateBy(gate);
            }
            if (!awaitCluster(source, serving)) {
                return CommandLine.ExitCode.SOFTWARE;
            }
            boolean hasBegun = (shared == null || nodeConfig == null)
                    ? configuration.load()
                    : awaitFirstConfiguration(configuration, nodeConfig, shared, serving, proxy);
            if (!hasBegun) {
                if (predecessor != null) {
                    predecessor.refuse(problems(events));
                }
                return CommandLine.ExitCode.SOFTWARE;
            }
            controlQueue.takeSignals();
            if (predecessor != null && !serving.takeOver(predecessor, this::openMember)) {
                drain(configuration.inForce(), serving, /* isReplaced= */ true, () -> {});
                return CommandLine.ExitCode.SOFTWARE;
            }
            if (predecessor != null) {
                openMemberLate();
            }
            if (predecessor != null && shared != null) {
                shared.takeOver(proxy);
            }
            if (shared != null) {
                shared.onClone(reason -> {
                    events.publish(NodeEvent.Kind.PROBLEM, reason);
                    controlQueue.give(Order.STOP);
                });
            }
            serving.servePeerQueries();
            String summary = configuration.inForce().summary() + "; " + workers + " workers on " + proxy.transport();
            var maintenance = new MaintenanceThread(() -> runMaintenance(configuration, serving, summary), tasks);
            boolean isReplaced = serve(configuration, shared, serving, proxy, maintenance, summary);
            if (!isReplaced) {
                serving.admin().draining();
                if (shared != null) {
                    shared.traffic().stopServing();
                }
            }
            // An earlier refill may have been rejected or dropped when the node began to stop.
            isRefillDue.set(true);
            drain(
                    configuration.inForce(),
                    serving,
                    isReplaced,
                    () -> maintenance.runIfIdle(() -> refillInDrain(configuration)));
        }
        return CommandLine.ExitCode.OK;
    }

    /** A transport is unavailable if its native library cannot be loaded, for example from a full file system. */
    private void requireTransport() throws IOException {
        IoTransport transport = settings.transport();
        synchronized (IoTransport.INIT_LOCK) {
            String cause = transport.unavailability();
            if (!cause.isEmpty()) {
                throw new IOException("--transport " + transport.name().toLowerCase(Locale.ROOT) + ": " + cause);
            }
            Optional<String> fallback = transport.fallbackWarning();
            if (fallback.isPresent() && HandoverClient.isNamed(System.getenv())) {
                throw new IOException(fallback.get());
            }
        }
    }

    /** Opens the access logs again, after a rotation. Any thread; does not wait. */
    private static void reopenLogs(ServingNode node) {
        for (NodeComponent component : node.components()) {
            if (component instanceof AccessLogComponent logs) {
                logs.reopen();
            }
        }
    }

    private SharedConfigSource sharedSource(NodeConfigWatcher nodeFile, boolean isSuccessor) {
        NodeIdentity identity = nodeFile.atStart().identity(Objects.requireNonNull(store));
        var traffic = new FleetTraffic(identity, nodeFile::now, settings.data(), events, tasks);
        var failover = new SiteFailoverController(
                traffic::evidence, done -> events.publish(NodeEvent.Kind.SITE, done.words()));
        return new SharedConfigSource(
                identity,
                nodeFile::overrides,
                settings.kubernetes() == null ? Scope.COMPLETE : Scope.BASE,
                traffic,
                List.of(failover),
                settings.file(),
                settings.data(),
                isSuccessor,
                tasks,
                events,
                () -> controlQueue.give(Order.FOLLOW));
    }

    private ConfigSource fileSource() {
        Path file = settings.file();
        if (nodeConfig != null) {
            return ConfigSource.of(file);
        }
        if (settings.kubernetes() == null) {
            return ConfigSource.ahead(file, settings.data());
        }
        return file.equals(Settings.NO_FILE) ? ConfigSource.defaults() : ConfigSource.forOverlay(file, settings.data());
    }

    /** Reads the configuration without activating or reporting it. A node of a fleet reads its local copy. */
    private Optional<Configuration> preview(ConfigSource source) {
        Optional<ConfigResult> result = nodeConfig == null
                ? Optional.of(source.read(_ -> {}, new ConfigCache()))
                : new SharedConfigReader(nodeConfig::overrides, Scope.COMPLETE, settings.file(), settings.data())
                        .readLocalCopy();
        return result.orElse(null) instanceof ConfigResult.Valid valid
                ? Optional.of(valid.configuration())
                : Optional.empty();
    }

    /**
     * Waits until a Kubernetes controller has read its whole cluster. Only the probe port and the admin endpoint are
     * open meanwhile.
     *
     * @return false if the configuration file is invalid
     */
    private boolean awaitCluster(ConfigSource source, ServingNode node) throws IOException, InterruptedException {
        KubernetesComponent kubernetes = node.kubernetes();
        if (kubernetes == null) {
            return true;
        }
        if (nodeConfig != null) {
            node.openAdminEndpoint(nodeConfig);
        } else {
            switch (source.read(_ -> {}, new ConfigCache())) {
                case ConfigResult.Valid valid -> {
                    node.admin().become(valid.configuration().admin());
                    outboundProxy.adopt(valid.configuration());
                }
                case ConfigResult.Invalid(var problems) -> {
                    problems.forEach(node::report);
                    node.refused(problems.stream().map(ConfigProblem::toString).toList(), /* revision= */ 0);
                    return false;
                }
            }
        }
        kubernetes.synchronize(node.admin()::whyUnready);
        return true;
    }

    /** Other nodes reach replicas of this one where they reach itself. */
    private Autoscaler.Environment autoscalerEnvironment(boolean isSuccessor) {
        NodeFile node = nodeConfig == null ? null : nodeConfig.atStart();
        InetSocketAddress gossip = node == null ? null : node.gossip();
        return new Autoscaler.Environment(
                node == null ? null : node.name(),
                store,
                gossip == null ? InetAddress.getLoopbackAddress() : gossip.getAddress(),
                NodeContext.directoryOf(settings.file()),
                settings.data(),
                NodeContext.stateName(
                        node == null
                                ? settings.file().toAbsolutePath().normalize().toString()
                                : node.name()),
                isSuccessor,
                events,
                RunStatus::rehearsed,
                () -> {
                    if (!isRefillDue.getAndSet(true)) {
                        controlQueue.give(Order.REFILL);
                    }
                },
                () -> nodeConfig == null ? null : nodeConfig.now().files());
    }

    private void refill(ConfigReloader configuration, ServingNode node) {
        isRefillDue.set(false);
        try {
            configuration.refill();
        } catch (IOException e) {
            if (!node.isShuttingDown()) {
                events.publish(NodeEvent.Kind.PROBLEM, "pools keep their previous endpoints: " + ErrorText.of(e));
            }
        }
    }

    private void refillInDrain(ConfigReloader configuration) {
        if (isRefillDue.getAndSet(false)) {
            tasks.attempt("drain-endpoints", configuration::refill);
        }
    }

    private void logSecrets(FleetSecrets secrets) {
        events.publish(NodeEvent.Kind.SECRET, secrets.summary(), secrets.fields());
    }

    private void openMember() throws IOException {
        if (member != null) {
            member.open();
        }
    }

    /** A member that the process before did not have. Without it the node serves on, as with one that has ended. */
    private void openMemberLate() {
        if (member != null && member.running() == null) {
            try {
                member.open();
            } catch (IOException e) {
                events.publish(
                        NodeEvent.Kind.PROBLEM, "the node is serving without its store member: " + ErrorText.of(e));
            }
        }
    }

    /** Returns the logged problems, one per line: the reason why a process has failed to start. */
    public static String problems(EventLog events) {
        return events.since(0).stream()
                .filter(event -> event.kind() == NodeEvent.Kind.PROBLEM)
                .map(NodeEvent::message)
                .collect(Collectors.joining("\n"));
    }

    /** Waits for a configuration that can be served. Others may put it right, or somebody this node's own file. */
    private boolean awaitFirstConfiguration(
            ConfigReloader configuration,
            NodeConfigWatcher nodeConfig,
            SharedConfigSource shared,
            ServingNode node,
            Proxy proxy)
            throws InterruptedException {
        // Who waits is told to read its file again like who serves.
        Signals.on("HUP", () -> controlQueue.give(Order.RELOAD));
        try {
            if (!shared.isStandby()) {
                shared.requireOriginal();
                node.openAdminEndpoint(nodeConfig);
                if (!shared.hasAny()) {
                    systemd.ready("waiting for the first configuration; run headgate apply");
                }
            }
            while (true) {
                boolean isDue = shared.awaitNext(FILE_POLL_INTERVAL);
                isDue |= nodeConfig.hasChanged() && node.reloadNodeFile(nodeConfig) && shared.hasAny();
                if (isDue || configuration.hasChanged()) {
                    shared.join(proxy);
                    if (configuration.load()) {
                        return true;
                    }
                    if (shared.isStandby() && !shared.hasNext()) {
                        return false; // the previous process keeps serving, and reports the reasons
                    }
                }
            }
        } catch (IOException e) {
            events.publish(NodeEvent.Kind.PROBLEM, ErrorText.of(e));
            return false;
        }
    }

    /** Reads all files again, the node's own first: the rest is served as that says. */
    private void reload(ConfigReloader configuration, ServingNode node) {
        if (nodeConfig == null || node.reloadNodeFile(nodeConfig)) {
            configuration.load();
        }
    }

    /** What a node does from time to time, whether or not something has happened. */
    private void runMaintenance(ConfigReloader configuration, ServingNode node, String summary) {
        if (nodeConfig != null && nodeConfig.hasChanged()) {
            reload(configuration, node);
        } else {
            configuration.loadIfChanged();
        }
        node.maintain();
        followProbation(summary);
    }

    /** Shows in {@code systemctl status} whether the file is accepted. */
    private void followProbation(String summary) {
        String shown = serviceStatus;
        String status = withProbation(summary);
        if (shown != null && !shown.equals(status)) {
            serviceStatus = status;
            systemd.status(status);
        }
    }

    private String withProbation(String summary) {
        String why = gate == null ? null : gate.whyNotAccepted();
        return why == null ? summary : summary + "; " + why;
    }

    /**
     * Serves until told to stop, and then for as long as it is announced; or until another process does. Nothing here
     * waits for anything but orders, once the node is ready.
     *
     * @param maintenance closed when this returns
     * @param summary what is served, for people
     * @return whether another process serves now
     */
    private boolean serve(
            ConfigReloader configuration,
            @Nullable SharedConfigSource shared,
            ServingNode node,
            Proxy proxy,
            MaintenanceThread maintenance,
            String summary)
            throws InterruptedException {
        var handoverState =
                new HandoverState(node, proxy, member, gate, maintenance, () -> controlQueue.give(Order.LEAVE));
        KubernetesComponent kubernetes = node.kubernetes();
        // A pod is replaced by a rolling update, not by a handover.
        try (maintenance;
                HealthFeed.Subscription _ = node.followHealth(maintenance::add);
                var _ = kubernetes != null
                        ? null
                        : HandoverRequestListener.open(
                                new HandoverCoordinator(handoverState, settings.arguments(), events, systemd))) {
            if (kubernetes != null) {
                // Not through the orders: routes and endpoints keep changing while a shutdown is announced.
                kubernetes.follow(configuration, maintenance::add);
            }
            if (HandoverClient.isNamed(System.getenv())
                    || !warmUp.beforeReadiness(configuration.inForce(), () -> controlQueue.give(Order.READY))) {
                reportReadiness(node, summary);
            }
            while (true) {
                switch (controlQueue.take()) {
                    case READY -> reportReadiness(node, summary);
                    case STOP -> {
                        if (gate != null) {
                            gate.stopJudging();
                        }
                        Configuration activeConfiguration = configuration.inForce();
                        announce(
                                activeConfiguration.announce(),
                                activeConfiguration.tunnelDrain(),
                                node,
                                () -> maintenance.add(() -> refill(configuration, node)));
                        node.end();
                        return false;
                    }
                    case LEAVE -> {
                        return true;
                    }
                    case RELOAD -> {
                        // Whether or not the configuration turns out to be valid.
                        reopenLogs(node);
                        maintenance.add(() -> reload(configuration, node));
                    }
                    case FOLLOW ->
                        maintenance.add(() -> {
                            if (shared != null && shared.hasNext()) {
                                configuration.load();
                            }
                        });
                    case REFILL -> maintenance.add(() -> refill(configuration, node));
                    case CLOSE_MEMBER -> {
                        if (member != null) {
                            maintenance.add(member::close);
                        }
                    }
                }
            }
        }
    }

    private void reportReadiness(ServingNode node, String summary) {
        node.admin().serving();
        String status = withProbation(summary);
        events.publish(NodeEvent.Kind.READY, status);
        systemd.ready(status);
        serviceStatus = status;
        ThreadPriorities.lowerCompilersSoon();
    }

    /**
     * Lets balancers notice that this node ends, while it serves on. Without one that asks there is nobody to wait for.
     * Ends early when told to stop again.
     */
    private void announce(Duration announce, Duration drain, ServingNode node, Runnable refill)
            throws InterruptedException {
        NodeAdmin admin = node.admin();
        boolean hadRoutes = node.withdrawRoutes();
        // Kubernetes sends a terminating pod new connections until every node has updated its rules.
        boolean hasBalancer = hadRoutes || settings.kubernetes() != null || admin.isWatched();
        if (announce.isZero() || !hasBalancer) {
            return;
        }
        admin.draining();
        shutdown.announce(announce, drain);
        events.publish(
                NodeEvent.Kind.DRAINING,
                "/ready returns 503; accepting new connections for another " + announce.toSeconds() + " s so that "
                        + (hadRoutes ? "routers and " : "") + "load balancers notice");
        controlQueue.awaitStop(announce, order -> {
            if (order == Order.REFILL) {
                refill.run();
            }
        });
    }

    /** @param isReplaced another process serves; to be told to stop once more is no reason to hurry then */
    private void drain(Configuration active, ServingNode serving, boolean isReplaced, Runnable refill) {
        Duration drain = active.drain();
        Duration tunnelDrain = active.tunnelDrain();
        // No operator or service manager waits for a replaced process.
        Duration maxExtension = isReplaced ? serving.longestColdStart() : Duration.ZERO;
        if (isReplaced) {
            shutdown.beginReplaced(tunnelDrain.plus(maxExtension));
        } else {
            shutdown.begin(tunnelDrain);
        }
        String tunnels = tunnelDrain.equals(drain) ? "" : ", tunnels for up to " + tunnelDrain.toSeconds() + " s";
        events.publish(NodeEvent.Kind.DRAINING, "for up to " + drain.toSeconds() + " s" + tunnels);
        Thread draining = Thread.currentThread();
        TransferGrace grace =
                active.extendsDrain() && serving.successor() != 0 ? TransferGrace.beside(serving.successor()) : null;
        Runnable stopAgain = grace != null ? grace::stop : isReplaced ? () -> {} : draining::interrupt;
        Signals.on("TERM", stopAgain);
        Signals.on("INT", stopAgain);
        String how;
        try {
            TransferDrain transfers = grace == null ? null : new TransferDrain(grace, shutdown, events);
            how = serving.drain(drain, tunnelDrain, maxExtension, refill, transfers)
                    ? "all connections finished"
                    : "closed the connections that were still open at the drain timeout";
        } catch (InterruptedException _) {
            how = "closed all connections after a second stop signal";
        }
        events.publish(NodeEvent.Kind.STOPPED, how);
    }
}
