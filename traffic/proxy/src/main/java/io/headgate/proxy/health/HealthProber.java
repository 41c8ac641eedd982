package io.headgate.proxy.health;

import io.headgate.balance.EjectionPolicy;
import io.headgate.balance.EndpointHealth;
import io.headgate.balance.EndpointSpec;
import io.headgate.balance.HealthCheckStateMachine;
import io.headgate.balance.HealthCheckStateMachine.Effect;
import io.headgate.balance.HealthCheckStateMachine.Input;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.upstream.Pool;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the active health checks of all pools on a separate event loop, so that a busy worker does not make endpoints
 * look slow. One {@link HealthCheckStateMachine} per endpoint decides; this class sends the probes that it requests and
 * passes it the results.
 */
public final class HealthProber implements AutoCloseable {
    /** The first probes of checks that start together are spread over this time multiplied by their number. */
    private static final long SPREAD_NANOS_PER_ENDPOINT = 200_000;

    /** Receives the recoveries of ejected endpoints. Called on the prober's thread. */
    @FunctionalInterface
    public interface RecoveryListener {
        /** Reports a passed check of an endpoint that was ejected when the check started. */
        void recovered(HealthPeers.Endpoint endpoint, long startNanos);
    }

    private final HealthFeed feed;
    private final RecoveryListener recoveryListener;
    private final MultiThreadIoEventLoopGroup group;
    private final EventLoop loop;
    private final IoTransport transport;

    /** This and the following fields are confined to the loop. */
    private final Map<HealthPeers.Endpoint, Check> checks = new LinkedHashMap<>();

    /** The checks whose results the nodes share, by {@link SharedCheckKey}. */
    private final Map<HealthPeers.Endpoint, Check> sharedChecks = new HashMap<>();

    private final EjectedEndpoints ejectedEndpoints = new EjectedEndpoints();
    private final ResolutionHealth names;

    /** The inherited initial statuses of new checks. Cleared once checks have been created from a snapshot. */
    private Map<HealthPeers.Endpoint, EndpointHealth> known = Map.of();

    private HealthPeers peers = HealthPeers.NONE;
    private Set<String> unsharedPools = Set.of();
    private @Nullable ProxySnapshot adoptedSnapshot;

    /** The checks whose first probe has not completed. */
    private final Set<Check> awaitingFirstResult = new HashSet<>();

    /** Released when {@link #awaitingFirstResult} is empty. */
    private final List<CountDownLatch> awaiting = new ArrayList<>();

    /**
     * @param feed receives the results
     */
    public HealthProber(HealthFeed feed, RecoveryListener recoveryListener, IoTransport transport) {
        this.feed = feed;
        this.recoveryListener = recoveryListener;
        this.transport = transport;
        group = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("headgate-health", /* daemon= */ true), transport.ioHandlerFactory());
        loop = group.next();
        names = new ResolutionHealth(loop, feed);
    }

    /** Shares the checks with peer nodes from the next snapshot on. */
    public void share(HealthPeers others) {
        run(() -> peers = others);
    }

    /** Excludes the checks of these pools from sharing, from the next snapshot on. */
    public void unshare(Set<String> pools) {
        run(() -> unsharedPools = Set.copyOf(pools));
    }

    /** Uses the previous process's results as the initial statuses of the next snapshot's checks. */
    public void inherit(Map<HealthPeers.Endpoint, EndpointHealth> found) {
        run(() -> known = Map.copyOf(found));
    }

    /** Returns the current status of every checked endpoint. Blocks, so an event loop must not call it. */
    public Map<HealthPeers.Endpoint, EndpointHealth> statuses() {
        Map<HealthPeers.Endpoint, EndpointHealth> found = new HashMap<>();
        loop.submit(() -> checks.forEach((key, check) -> found.put(key, check.health())))
                .syncUninterruptibly();
        return found;
    }

    /** Submits a task to the loop. Has no effect after {@link #close}. */
    private void run(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException _) {
            // The prober closes before the workers, which may still be completing requests.
        }
    }

    /** Records a worker's ejection of an endpoint, so that the next passing check is reported as a recovery. */
    public void ejected(HealthPeers.Endpoint endpoint, Duration duration) {
        run(() -> {
            Check check = checks.get(endpoint);
            if (check != null) {
                check.onEjected(duration);
            }
        });
    }

    /**
     * Reads the aggregated status of these endpoints again after peers' results have changed or been withdrawn. Ignores
     * endpoints without a shared check.
     */
    public void peerHealthChanged(Set<HealthPeers.Endpoint> endpoints) {
        run(() -> endpoints.forEach(endpoint -> {
            Check check = sharedChecks.get(endpoint);
            if (check != null) {
                check.follow(peers.aggregateStatus(endpoint));
            }
        }));
    }

    /** Queries {@link HealthPeers} again for the endpoints that this node must probe. */
    public void reassign() {
        run(() -> {
            ProxySnapshot snapshot = adoptedSnapshot;
            if (snapshot != null) {
                check(snapshot);
            }
        });
    }

    /** Runs the checks that {@code snapshot} configures, keeping the status of remaining endpoints. Does not block. */
    public void adopt(ProxySnapshot snapshot) {
        run(() -> {
            adoptedSnapshot = snapshot;
            names.follow(snapshot.pools());
            check(snapshot);
        });
    }

    /** Waits until the last snapshot's retained statuses have been published. Not for an event loop. */
    public void awaitAdopted() {
        loop.submit(() -> {}).syncUninterruptibly();
    }

    private void check(ProxySnapshot snapshot) {
        Map<HealthPeers.Endpoint, Check> old = new HashMap<>(checks);
        checks.clear();
        sharedChecks.clear();
        long nowNanos = System.nanoTime();
        int fresh = 0;
        Set<String> checkedPools =
                old.keySet().stream().map(HealthPeers.Endpoint::pool).collect(Collectors.toSet());
        for (Pool pool : snapshot.pools()) {
            Pool.HealthCheck health = pool.health();
            if (health == null) {
                continue;
            }
            Set<String> beforeBackups = checkedPools.contains(pool.name()) ? Set.of() : endpointsWithBackups(pool);
            for (Pool.Endpoint endpoint : pool.endpoints()) {
                HealthPeers.Endpoint key = new HealthPeers.Endpoint(pool.name(), endpoint.id());
                Check check = old.remove(key);
                HealthPeers.Endpoint sharedKey =
                        unsharedPools.contains(pool.name()) ? null : SharedCheckKey.of(pool, endpoint, health);
                boolean isOwn = sharedKey == null || peers.checks(sharedKey);
                if (check == null
                        || check.isOwn != isOwn
                        || !Objects.equals(check.sharedKey, sharedKey)
                        || !check.sameAs(pool, endpoint)) {
                    EndpointHealth before = check == null
                            ? known.getOrDefault(key, EndpointHealth.PENDING)
                            : check.sameTarget(endpoint) ? check.health() : EndpointHealth.PENDING;
                    if (check != null) {
                        check.stop();
                    }
                    var machine =
                            new HealthCheckStateMachine(health.policy(), before, beforeBackups.contains(endpoint.id()));
                    check = new Check(key, sharedKey, pool, endpoint, health, machine, isOwn);
                    fresh++;
                }
                checks.put(key, check);
                if (sharedKey != null) {
                    sharedChecks.put(sharedKey, check);
                }
            }
        }
        known = Map.of();
        old.values().forEach(Check::stop);
        ejectedEndpoints.retain(checks.keySet());
        peers.checking(sharedChecks.entrySet().stream()
                .filter(check -> check.getValue().isOwn)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));
        long spreadNanos = fresh * SPREAD_NANOS_PER_ENDPOINT;
        for (Check check : checks.values()) {
            check.startOnce(spreadNanos, nowNanos);
        }
        releaseWaiters();
    }

    /** Returns the ids of the endpoints below the pool's highest backup level. */
    private static Set<String> endpointsWithBackups(Pool pool) {
        List<EndpointSpec> specs = pool.plan().endpoints();
        int highest = specs.stream().mapToInt(EndpointSpec::backupLevel).max().orElse(0);
        return specs.stream()
                .filter(spec -> spec.backupLevel() < highest)
                .map(EndpointSpec::id)
                .collect(Collectors.toSet());
    }

    /**
     * Waits until the first probe of every endpoint that this node checks has passed or failed. Must not be called on
     * an event loop.
     *
     * @return false if the timeout expired first
     */
    public boolean awaitFirstResults(Duration maxWait) throws InterruptedException {
        var all = new CountDownLatch(1);
        // This task runs after those of all earlier calls to adopt.
        run(() -> {
            awaiting.add(all);
            releaseWaiters();
        });
        return all.await(maxWait.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Releases the callers of {@link #awaitFirstResults} if no first probe is outstanding. */
    private void releaseWaiters() {
        if (awaitingFirstResult.isEmpty()) {
            awaiting.forEach(CountDownLatch::countDown);
            awaiting.clear();
        }
    }

    @Override
    public void close() {
        loop.execute(() -> {
            checks.values().forEach(Check::stop);
            names.follow(List.of());
            releaseWaiters();
        });
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly(10, TimeUnit.SECONDS);
    }

    /** The check of one endpoint. Confined to the loop. */
    private final class Check {
        private final HealthPeers.Endpoint key;
        /** Null if the result is not shared with other nodes. */
        private final HealthPeers.@Nullable Endpoint sharedKey;

        private final Pool pool;
        private final Pool.Endpoint endpoint;
        private final Pool.HealthCheck config;
        private final HealthCheckStateMachine machine;
        /** Whether this node probes the endpoint, rather than relying on its peers' results. */
        private final boolean isOwn;
        /**
         * Whether this check has reported a result to the peers. An inherited status is reported only after a local
         * probe has confirmed it.
         */
        private boolean isReported;
        /** The status published to the workers: the aggregate of all nodes if shared, otherwise the state machine's. */
        private EndpointHealth status;

        /** The result of this node's own probes, and its reason. */
        private EndpointHealth localStatus = EndpointHealth.PENDING;

        private String localReason = "";

        private @Nullable ScheduledFuture<?> wakeUp;
        private boolean started;
        private boolean stopped;

        Check(
                HealthPeers.Endpoint key,
                HealthPeers.@Nullable Endpoint sharedKey,
                Pool pool,
                Pool.Endpoint endpoint,
                Pool.HealthCheck config,
                HealthCheckStateMachine machine,
                boolean isOwn) {
            this.key = key;
            this.sharedKey = sharedKey;
            this.pool = pool;
            this.endpoint = endpoint;
            this.config = config;
            this.machine = machine;
            status = machine.health();
            this.isOwn = isOwn;
        }

        boolean sameTarget(Pool.Endpoint other) {
            return endpoint.address().equals(other.address());
        }

        boolean sameAs(Pool otherPool, Pool.Endpoint other) {
            return sameTarget(other)
                    && Objects.equals(endpoint.healthPort(), other.healthPort())
                    && config.equals(otherPool.health())
                    && pool.protocol() == otherPool.protocol()
                    && Objects.equals(pool.tls(), otherPool.tls());
        }

        EndpointHealth health() {
            return status;
        }

        void startOnce(long spreadNanos, long nowNanos) {
            if (started) {
                return;
            }
            started = true;
            if (status != EndpointHealth.PENDING) {
                // The status is inherited from an earlier check of this process or of the previous one.
                feed.checked(key, status, status, "previous status retained");
            } else if (isOwn) {
                awaitingFirstResult.add(this);
            }
            if (isOwn) {
                step(new Input.Start(spreadNanos), nowNanos);
            } else if (sharedKey != null) {
                follow(peers.aggregateStatus(sharedKey));
                probeIfEjected();
            }
        }

        /**
         * Tracks an ejection so that a passing check can end it early. Only the first of consecutive ejections
         * qualifies. This node probes the endpoint even if the check is assigned to peers: the requests failed on the
         * network path from this node, and they outnumber the additional probes.
         */
        void onEjected(Duration duration) {
            EjectionPolicy ejection = pool.plan().config().ejection();
            if (ejection != null && duration.compareTo(ejection.base()) <= 0) {
                ejectedEndpoints.add(key, duration, System.nanoTime());
                if (!isOwn) {
                    probeIfEjected();
                }
            }
        }

        /** Probes an endpoint that is assigned to peers once per interval, until it passes or its ejection expires. */
        private void probeIfEjected() {
            if (wakeUp == null && ejectedEndpoints.isEjected(key, System.nanoTime())) {
                wakeUp = loop.schedule(
                        () -> probe(config.policy().timeout(), _ -> {
                            wakeUp = null;
                            if (!stopped) {
                                probeIfEjected();
                            }
                        }),
                        config.policy().interval().toNanos(),
                        TimeUnit.NANOSECONDS);
            }
        }

        private void report(EndpointHealth found, String reason) {
            isReported = true;
            localStatus = found;
            localReason = reason;
            follow(sharedKey == null ? found : peers.reportResult(sharedKey, found));
        }

        /** Adopts the aggregated status. If this node's probes agree, their more specific reason is used. */
        void follow(EndpointHealth next) {
            decide(next, next == localStatus ? localReason : "reported by most nodes");
        }

        /** Publishes a status change. If no node has a result any more (PENDING), the last status is kept. */
        private void decide(EndpointHealth next, String reason) {
            EndpointHealth before = status;
            if (next != before && next != EndpointHealth.PENDING) {
                status = next;
                feed.checked(key, before, next, reason);
            }
        }

        void stop() {
            stopped = true;
            awaitingFirstResult.remove(this);
            ScheduledFuture<?> scheduled = wakeUp;
            if (scheduled != null) {
                scheduled.cancel(false);
            }
        }

        private void step(Input input, long nowNanos) {
            if (stopped) {
                return;
            }
            for (Effect effect :
                    machine.step(input, nowNanos, ThreadLocalRandom.current().nextLong())) {
                switch (effect) {
                    case Effect.SendProbe(var id, var deadlineNanos) -> send(id, deadlineNanos - nowNanos);
                    case Effect.WakeAt(var nanos) -> wakeAt(nanos - nowNanos);
                    case Effect.Changed(var _, var to, var reason) -> report(to, reason);
                }
            }
            boolean isConfirmed = machine.health()
                    == switch (input) {
                        case Input.ProbePassed _ -> EndpointHealth.HEALTHY;
                        case Input.ProbeFailed _ -> EndpointHealth.UNHEALTHY;
                        case Input.Start _, Input.Tick _ -> null;
                    };
            if (isConfirmed && !isReported) {
                report(machine.health(), "confirmed by this node's probe");
            }
            // A tick is not a result: the first one only sends the probe.
            if ((input instanceof Input.ProbePassed || input instanceof Input.ProbeFailed)
                    && awaitingFirstResult.remove(this)) {
                releaseWaiters();
            }
        }

        private void wakeAt(long delayNanos) {
            ScheduledFuture<?> before = wakeUp;
            if (before != null) {
                before.cancel(false);
            }
            wakeUp = loop.schedule(this::tick, Math.max(0, delayNanos), TimeUnit.NANOSECONDS);
        }

        private void tick() {
            step(new Input.Tick(), System.nanoTime());
        }

        private void send(long id, long timeoutNanos) {
            probe(Duration.ofNanos(timeoutNanos), failure -> {
                Input input = failure == null ? new Input.ProbePassed(id) : new Input.ProbeFailed(id, failure);
                step(input, System.nanoTime());
            });
        }

        private void probe(Duration timeout, Consumer<@Nullable String> result) {
            long startNanos = System.nanoTime();
            EndpointProbe.send(loop, transport, pool, endpoint, config, timeout, failure -> {
                if (failure == null && ejectedEndpoints.clearIfEjectedBefore(key, startNanos)) {
                    recoveryListener.recovered(key, startNanos);
                }
                result.accept(failure);
            });
        }
    }
}
