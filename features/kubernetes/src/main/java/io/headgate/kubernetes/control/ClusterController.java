package io.headgate.kubernetes.control;

import io.headgate.base.ErrorText;
import io.headgate.configuration.ConfigOverlay;
import io.headgate.configuration.ConfigReloader;
import io.headgate.configuration.DynamicEndpoints;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.kubernetes.backend.BackendPool;
import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.cluster.ClusterState;
import io.headgate.kubernetes.cluster.ClusterView;
import io.headgate.kubernetes.cluster.ObjectId;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.cluster.ResourceKind;
import io.headgate.kubernetes.cluster.ViewCache;
import io.headgate.kubernetes.settings.WatchScope;
import io.headgate.kubernetes.translation.ClusterTranslation;
import io.headgate.kubernetes.translation.ClusterTranslator;
import io.headgate.kubernetes.translation.ObjectNotice;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves a cluster's objects as an overlay of the operator's configuration. Confined to the thread of the {@link
 * ConfigReloader}, except for {@link #status}.
 */
public final class ClusterController implements ConfigOverlay {
    /** Rare, because each attempt to bind a port that is in use delays other changes by half a second. */
    private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);

    private final WatchScope scope;
    private final BiFunction<ClusterView, BackendPool, List<EndpointConfig>> serviceEndpoints;
    private final EventLog events;
    private final ClusterInbox inbox;
    private final CombinedTranslator translator;
    private final ClusterWriter writer;
    private final ProblemReport report;
    private final ClusterState state = new ClusterState();
    private final PartQuarantine quarantine = new PartQuarantine();
    private final ViewCache<EndpointsKey, List<EndpointConfig>> endpoints = new ViewCache<>();

    // Read by any thread.
    private final Map<ResourceKind, Integer> objectCounts = new ConcurrentHashMap<>();
    private final AtomicLong updates = new AtomicLong();
    private final AtomicBoolean isUpdateQueued = new AtomicBoolean();
    private volatile @Nullable Runnable queueUpdate;

    /** The changes in {@link #state} that the writer has not been given yet. */
    private Map<ObjectId, Optional<WatchedObject>> unpublished = new HashMap<>();

    /** The operator's active configuration; null before the first. */
    private @Nullable Configuration activeBase;

    private Map<ConfigPart, String> collisions = Map.of();

    /** The pools of the configuration that is being activated, or else of the active one. */
    private Map<String, BackendPool> pools = Map.of();

    private boolean needsTranslation;
    private boolean needsRefill;
    private boolean isRejected;
    private long nextRetryNanos = System.nanoTime() + RETRY_INTERVAL.toNanos();

    private record EndpointsKey(String pool, ObjectKey service, String portName) {}

    /** @param serviceEndpoints returns a pool's current endpoints */
    public ClusterController(
            WatchScope scope,
            List<ClusterTranslator> translators,
            BiFunction<ClusterView, BackendPool, List<EndpointConfig>> serviceEndpoints,
            EventLog events) {
        this.scope = scope;
        this.serviceEndpoints = serviceEndpoints;
        this.events = events;
        translator = new CombinedTranslator(translators);
        writer = new ClusterWriter(scope.own(), events);
        report = new ProblemReport(events);
        inbox = new ClusterInbox(scope, events, this::requestUpdate);
    }

    WatchScope scope() {
        return scope;
    }

    ClusterInbox inbox() {
        return inbox;
    }

    ClusterWriter writer() {
        return writer;
    }

    /** Waits until every kind has been listed. Call it before the first configuration is loaded. */
    public void awaitSync() throws InterruptedException {
        inbox.awaitSync();
        absorb();
        String absent = inbox.watches(objectCounts).stream()
                .filter(watch -> watch.state() == ControllerStatus.WatchState.ABSENT)
                .map(watch -> watch.kind().kind())
                .collect(Collectors.joining(", "));
        int objects = objectCounts.values().stream().mapToInt(Integer::intValue).sum();
        events.publish(
                NodeEvent.Kind.KUBERNETES,
                "synced " + objects + " objects" + (absent.isEmpty() ? "" : "; not installed: " + absent));
    }

    /**
     * Serves every later change of the cluster.
     *
     * @param executor runs tasks on the thread of {@code configuration}
     */
    public void follow(ConfigReloader configuration, Executor executor) {
        queueUpdate = () -> executor.execute(() -> update(configuration));
        requestUpdate();
    }

    /** Any thread. Changes that arrive while an update is queued become part of it. */
    private void requestUpdate() {
        Runnable queue = queueUpdate;
        if (queue != null && !isUpdateQueued.getAndSet(true)) {
            queue.run();
        }
    }

    private void update(ConfigReloader configuration) {
        isUpdateQueued.set(false);
        absorb();
        if (needsTranslation) {
            needsTranslation = false;
            configuration.refreshOverlay().ifPresent(this::rejected);
        }
        if (needsRefill) {
            needsRefill = false;
            try {
                configuration.refill();
            } catch (IOException e) {
                rejected(ErrorText.of(e));
            }
        }
        if (!isRejected && !unpublished.isEmpty()) {
            writer.update(this::publishObjects);
        }
    }

    private void rejected(String error) {
        isRejected = true;
        report.rejected(error);
    }

    /** Moves the inbox's changes into the state, and notes what they require. */
    private void absorb() {
        ClusterInbox.Changes taken = inbox.take();
        needsTranslation |= state.setUnreadable(taken.unreadable());
        Map<ObjectId, Optional<WatchedObject>> changes = taken.objects();
        unpublished.putAll(changes);
        changes.forEach((id, version) -> {
            ClusterObject before = state.find(id.kind(), id.key());
            ClusterObject now = version.map(WatchedObject::object).orElse(null);
            if (now == null ? state.remove(id) : state.put(now)) {
                objectCounts.merge(id.kind(), (now == null ? 0 : 1) - (before == null ? 0 : 1), Integer::sum);
                needsRefill |= id.kind() == ResourceKind.ENDPOINT_SLICE;
                needsTranslation |=
                        (before != null && translator.dependsOn(before)) || (now != null && translator.dependsOn(now));
            }
        });
    }

    @Override
    public Optional<String> apply(Configuration base, Activation activation) {
        if (activeBase == null) {
            absorb(); // a node may have waited a long time for its store
        }
        updates.incrementAndGet();
        ClusterTranslation wanted = translator.translate(state, ConfigurationMerger.declared(base));
        if (translator.isIncomplete()) {
            return Optional.of(String.join("; ", translator.problems()));
        }
        Map<ConfigPart, String> found = ConfigurationMerger.collisions(base, wanted);
        Optional<String> error = operatorsCollision(base, found)
                .or(() -> quarantine.serve(
                        PartRemoval.without(wanted, found.keySet()), served -> activate(base, served, activation)));
        if (error.isEmpty()) {
            activeBase = base;
            collisions = found;
            needsTranslation = false;
            needsRefill = false;
            isRejected = false;
            endpoints.evictUnused();
            publish(wanted);
        }
        return error;
    }

    /**
     * Returns a collision that is a reason to reject the operator's configuration: one that a reload introduces, or one
     * with the Ingress listeners at start-up. Others only affect their objects, so that no tenant can block a start.
     */
    private Optional<String> operatorsCollision(Configuration base, Map<ConfigPart, String> found) {
        if (base.equals(activeBase)) {
            return Optional.empty();
        }
        return found.entrySet().stream()
                .filter(each ->
                        activeBase == null ? each.getKey().isIngressListener() : !collisions.containsKey(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    private Optional<String> activate(Configuration base, ClusterTranslation cluster, Activation activation) {
        Map<String, BackendPool> before = pools;
        pools = HashMap.newHashMap(cluster.pools().size());
        cluster.pools().forEach(pool -> pools.put(pool.config().name(), pool));
        Optional<String> error = activation.activate(ConfigurationMerger.merge(base, cluster));
        if (error.isPresent()) {
            pools = before;
        }
        return error;
    }

    /** Reports on what the node now serves. */
    private void publish(ClusterTranslation wanted) {
        List<ObjectNotice> notices = new ArrayList<>(wanted.notices());
        List<String> problems = new ArrayList<>(translator.problems());
        for (Map<ConfigPart, String> parts : List.of(collisions, quarantine.excluded())) {
            parts.forEach((part, error) -> {
                String message = "the " + part + " is not served: " + error;
                part.object()
                        .ifPresentOrElse(
                                id -> notices.add(
                                        new ObjectNotice(id, ObjectNotice.Severity.DEGRADED, "NotApplied", message)),
                                () -> problems.add(message));
            });
        }
        report.update(notices, problems);
        Set<String> bound = quarantine.served().listeners().stream()
                .map(ListenerConfig::name)
                .collect(Collectors.toSet());
        writer.update(planner -> {
            publishObjects(planner);
            planner.want(wanted, notices, bound);
        });
    }

    private void publishObjects(WritePlanner planner) {
        unpublished.forEach(planner::observe);
        unpublished = new HashMap<>();
    }

    /** Returns the endpoints of the cluster's pools, and for all other pools those of {@code others}. */
    public DynamicEndpoints endpoints(DynamicEndpoints others) {
        return (configuration, config) -> {
            BackendPool pool = pools.get(config.name());
            ObjectKey service = pool == null ? null : pool.service();
            if (pool == null || service == null) {
                return others.of(configuration, config);
            }
            return endpoints.get(
                    state,
                    new EndpointsKey(config.name(), service, pool.portName()),
                    view -> List.copyOf(serviceEndpoints.apply(view, pool)));
        };
    }

    /** Withdraws the namespaces that stay forbidden, and retries once a minute whatever the node has rejected. */
    public void maintain(long nowNanos) {
        inbox.maintain(nowNanos);
        if (nowNanos - nextRetryNanos < 0) {
            return;
        }
        nextRetryNanos = nowNanos + RETRY_INTERVAL.toNanos();
        if (isRejected || !quarantine.excluded().isEmpty()) {
            quarantine.retry();
            needsTranslation = true;
            requestUpdate();
        }
    }

    /** Returns the current state. Any thread. */
    public ControllerStatus status() {
        List<String> problems = new ArrayList<>(report.problems());
        problems.addAll(writer.problems());
        problems.addAll(inbox.problems());
        return new ControllerStatus(
                inbox.isSynced(),
                inbox.watches(objectCounts),
                updates.get(),
                report.notices(),
                problems,
                writer.status());
    }
}
