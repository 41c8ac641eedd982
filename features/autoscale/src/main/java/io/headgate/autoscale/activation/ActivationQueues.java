package io.headgate.autoscale.activation;

import io.headgate.balance.EndpointHealth;
import io.headgate.configuration.filter.spi.FilterPosition;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.model.ScalingConfig;
import io.headgate.configuration.ties.WriterTies;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.health.HealthPeers;
import io.headgate.proxy.message.LocalResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides the scale-to-zero HTTP filter, and opens and closes the {@link ActivationQueue} of every scaled pool. A
 * queue opens when its pool has a serving replica, and closes before the last replica is removed, so that no request
 * reaches an empty pool. Guarded by this object's lock; event loops use the queues directly.
 */
public final class ActivationQueues implements FilterProvider {
    private final Runnable called;
    private final Map<String, ActivationQueue> doors = new TreeMap<>();

    /** Pools as they are served, by their names. */
    private Map<String, PoolConfig> served = Map.of();

    /** The names of the queues that had no replica, and therefore stay closed until one is healthy. */
    private final Set<String> emptied = new HashSet<>();

    /** The served pools that get tied requests. */
    private Set<String> tied = Set.of();

    /** Null before there is one. */
    private @Nullable Proxy proxy;

    /** @param called run when a request waits in a closed queue; must not block */
    public ActivationQueues(Runnable called) {
        this.called = called;
    }

    public synchronized void connect(Proxy itsProxy) {
        proxy = itsProxy;
    }

    @Override
    public FilterPosition position() {
        return FilterPosition.SCALING;
    }

    @Override
    public Factory prepare(Configuration configuration) {
        List<ScalingConfig> scaled = configuration.all(ObjectKind.SCALING);
        return scaled.isEmpty() ? Factory.NONE : (_, route) -> filter(scaled, route);
    }

    /** Returns the pools that get tied requests. */
    private static Set<String> tiedPools(Configuration configuration) {
        if (configuration.all(ObjectKind.DATA_STORES).isEmpty()) {
            return Set.of();
        }
        return new WriterTies(configuration)
                .dataStoresByPool(configuration.hosts())
                .keySet();
    }

    private @Nullable HttpFilter filter(List<ScalingConfig> scaled, RouteConfig route) {
        Map<String, PoolQueues> byPool = new HashMap<>();
        for (String pool : route.pools()) {
            List<ScalingConfig> targets =
                    scaled.stream().filter(each -> each.pool().equals(pool)).toList();
            if (targets.isEmpty()) {
                continue;
            }
            Map<String, ActivationQueue> bySite = new HashMap<>();
            for (ScalingConfig target : targets) {
                // Also without a tie: a compiled route outlives a reload that ties its pool.
                if (target.site() != null) {
                    bySite.put(target.site(), door(target, target.site()));
                }
            }
            byPool.put(
                    pool,
                    new PoolQueues(
                            door(targets.getFirst(), /* site= */ null),
                            Map.copyOf(bySite),
                            targets.stream().anyMatch(target -> target.site() == null)));
        }
        return byPool.isEmpty() ? null : new ScaleToZeroFilter(Map.copyOf(byPool));
    }

    /** @param hasTargetWithoutSite whether such a target serves tied requests at the sites that have none */
    private record PoolQueues(
            ActivationQueue untied, Map<String, ActivationQueue> bySite, boolean hasTargetWithoutSite) {
        /** Returns null if more replicas would not help: the tie rejects the request, or the writer is not scaled. */
        @Nullable
        ActivationQueue of(FilterContext request) {
            String site = request.writerSite();
            return site != null && request.isRejectedByTie() ? null : at(site);
        }

        @Nullable
        ActivationQueue at(@Nullable String writerSite) {
            return writerSite == null ? untied : bySite.getOrDefault(writerSite, hasTargetWithoutSite ? untied : null);
        }
    }

    /** The filter of a route with at least one scaled pool: counts demand, and holds requests while a pool is empty. */
    private record ScaleToZeroFilter(Map<String, PoolQueues> byPool) implements HttpFilter {
        @Override
        public FilterResult onRequest(FilterContext request) {
            ActivationQueue door = queue(request);
            return door == null
                    ? FilterResult.CONTINUE
                    : door.decide(request.hold(), request.path(), request.nowNanos());
        }

        @Override
        public void onSkipped(FilterContext request, LocalResponse response) {
            ActivationQueue door = queue(request);
            if (door != null) {
                door.countSkipped(response);
            }
        }

        @Override
        public boolean awaitsEndpoint(String pool, @Nullable String writerSite) {
            PoolQueues queues = byPool.get(pool);
            ActivationQueue queue = queues == null ? null : queues.at(writerSite);
            return queue != null && queue.awaitsReplica();
        }

        private @Nullable ActivationQueue queue(FilterContext request) {
            PoolQueues queues = byPool.get(Objects.requireNonNull(request.poolName()));
            return queues == null ? null : queues.of(request);
        }
    }

    private synchronized ActivationQueue door(ScalingConfig config, @Nullable String site) {
        return doors.computeIfAbsent(
                ActivationQueue.name(config.pool(), site),
                _ -> new ActivationQueue(config.pool(), site, config.sleep(), called));
    }

    /** Closes the queues that will have no available replica. Called before {@code next} is served. */
    public synchronized void closeEmpty(Configuration next) {
        Map<String, List<ActivationQueue>> byPool =
                doors.values().stream().collect(Collectors.groupingBy(ActivationQueue::pool));
        for (PoolConfig pool : next.pools()) {
            for (ActivationQueue door : byPool.getOrDefault(pool.name(), List.of())) {
                if (available(pool, door).findAny().isEmpty()) {
                    door.open(false);
                    emptied.add(door.name());
                }
            }
        }
    }

    /** These pools are served now. */
    public void serve(Configuration now) {
        List<ScalingConfig> scaled = now.all(ObjectKind.SCALING);
        Set<String> tiedNow = scaled.isEmpty() ? Set.of() : tiedPools(now);
        List<ActivationQueue> removed;
        synchronized (this) {
            tied = tiedNow;
            Set<String> names = new HashSet<>();
            for (ScalingConfig config : scaled) {
                if (names.add(config.pool())) {
                    door(config, /* site= */ null).become(config.sleep());
                }
                if (config.site() != null) {
                    ActivationQueue door = door(config, config.site());
                    door.become(config.sleep());
                    names.add(door.name());
                }
            }
            served = now.pools().stream()
                    .filter(pool -> names.contains(pool.name()))
                    .collect(Collectors.toMap(PoolConfig::name, pool -> pool));
            removed = doors.values().stream()
                    .filter(door -> !names.contains(door.name()))
                    .toList();
            doors.keySet().retainAll(names);
            emptied.retainAll(names);
        }
        // Their requests go to the endpoints that the pool has without scaling.
        Proxy to = connected();
        for (ActivationQueue door : removed) {
            door.open(true);
            if (to != null) {
                to.admit(ActivationQueue.queue(door.name()));
            }
        }
        openReady();
    }

    /** Returns the replicas that can take a queue's requests. */
    private static Stream<EndpointConfig> available(PoolConfig pool, ActivationQueue door) {
        return replicas(pool).filter(endpoint -> !endpoint.drain() && door.reaches(endpoint));
    }

    /** Backups are not replicas: requests wait for a pool that has scaled to zero, instead of going to its backups. */
    private static Stream<EndpointConfig> replicas(PoolConfig pool) {
        return pool.endpoints().stream().filter(endpoint -> !endpoint.isBackup());
    }

    /**
     * Opens the queues of pools that have a ready replica, and releases their waiting requests. Must not run on an
     * event loop. On a health update, it must run after the workers are notified.
     */
    public void openReady() {
        Proxy to = connected();
        if (to == null) {
            return;
        }
        for (ActivationQueue door : openAll(to)) {
            // Each event loop runs tasks serially, so this runs after any request that saw the queue closed is queued.
            to.admit(ActivationQueue.queue(door.name()));
        }
    }

    /**
     * Sets the queues whose requests can wake no target, because it was set to zero externally. While such a queue is
     * closed, its requests get 503 at once, and those that are waiting stop waiting. Not for an event loop.
     */
    public void pause(Set<String> names) {
        Proxy to = connected();
        for (ActivationQueue door : all()) {
            if (door.pause(names.contains(door.name())) && to != null) {
                to.admit(ActivationQueue.queue(door.name()));
            }
        }
    }

    /** Returns the names of the paused queues. */
    public Set<String> paused() {
        return all().stream()
                .filter(ActivationQueue::isPaused)
                .map(ActivationQueue::name)
                .collect(Collectors.toSet());
    }

    /**
     * Sets the pools that get no more replicas, because this process is exiting. Their waiting requests fail at once,
     * instead of after {@code max-wait}. Not for an event loop.
     */
    public void abandon(Predicate<String> pools) {
        Proxy to = connected();
        for (ActivationQueue door : all()) {
            if (door.abandon(pools.test(door.pool())) && to != null) {
                to.admit(ActivationQueue.queue(door.name()));
            }
        }
    }

    /** Returns whether a request waits for a replica. */
    public boolean hasWaitingRequests() {
        return all().stream().anyMatch(door -> door.counts().waiting() > 0);
    }

    /** Returns the names of the served pools that are scaled. */
    public synchronized Set<String> scaledPools() {
        return Set.copyOf(served.keySet());
    }

    /** Returns the identifiers of their endpoints. */
    public synchronized Set<String> servedEndpoints() {
        return served.values().stream()
                .flatMap(pool -> pool.endpoints().stream())
                .map(EndpointConfig::id)
                .collect(Collectors.toSet());
    }

    private synchronized @Nullable Proxy connected() {
        return proxy;
    }

    private synchronized List<ActivationQueue> openAll(Proxy at) {
        List<ActivationQueue> ready = doors.values().stream()
                .filter(door -> !door.isOpen() && isReady(door, at))
                .toList();
        ready.forEach(door -> {
            door.open(true);
            emptied.remove(door.name());
        });
        return ready;
    }

    private boolean isReady(ActivationQueue door, Proxy at) {
        PoolConfig pool = served.get(door.pool());
        return pool != null
                && available(pool, door)
                        .anyMatch(endpoint -> pool.health() == null
                                || !emptied.contains(door.name())
                                || isHealthy(at, pool.name(), endpoint));
    }

    synchronized boolean isTied(String pool) {
        return tied.contains(pool);
    }

    synchronized List<ActivationQueue> all() {
        return List.copyOf(doors.values());
    }

    /** How many endpoints at a site get new clients. */
    public synchronized long serving(String pool, @Nullable String site) {
        PoolConfig its = served.get(pool);
        return its == null
                ? 0
                : replicas(its)
                        .filter(each -> Objects.equals(each.site(), site) && !each.drain())
                        .count();
    }

    /** Whether an endpoint is among those that are served. */
    public synchronized boolean isServed(String pool, String endpoint) {
        PoolConfig its = served.get(pool);
        return its != null
                && its.endpoints().stream().anyMatch(each -> each.id().equals(endpoint));
    }

    /** Whether the first replicas that a pool lists at a site are well, as many as this. */
    public boolean areWell(String pool, @Nullable String site, int replicas) {
        Proxy at = connected();
        PoolConfig its = served(pool);
        // Without a health check, new replicas join the pool when the actuator reports that they have started.
        return at != null && its != null && (its.health() == null || well(at, its, site, replicas) == replicas);
    }

    /**
     * Returns the position, from 1, of the last healthy replica among the first {@code replicas} that a pool lists at a
     * site: 0 if none is healthy, null without a health check.
     */
    public @Nullable Integer healthyExtent(String pool, @Nullable String site, int replicas) {
        Proxy at = connected();
        PoolConfig config = served(pool);
        if (at == null || config == null || config.health() == null) {
            return null;
        }
        List<EndpointConfig> listed = replicas(config)
                .filter(endpoint -> Objects.equals(endpoint.site(), site))
                .limit(replicas)
                .toList();
        int extent = listed.size();
        while (extent > 0 && !isHealthy(at, pool, listed.get(extent - 1))) {
            extent--;
        }
        return extent;
    }

    private synchronized @Nullable PoolConfig served(String pool) {
        return served.get(pool);
    }

    private static long well(Proxy at, PoolConfig pool, @Nullable String site, int replicas) {
        return replicas(pool)
                .filter(endpoint -> Objects.equals(endpoint.site(), site))
                .limit(replicas)
                .filter(endpoint -> isHealthy(at, pool.name(), endpoint))
                .count();
    }

    private static boolean isHealthy(Proxy at, String pool, EndpointConfig endpoint) {
        return at.health().health(new HealthPeers.Endpoint(pool, endpoint.id())) == EndpointHealth.HEALTHY;
    }
}
