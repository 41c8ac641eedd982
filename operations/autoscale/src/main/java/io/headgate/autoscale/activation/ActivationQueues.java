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

    /** Pools that had no replica, whose doors therefore wait until one is well. */
    private final Set<String> emptied = new HashSet<>();

    /** Null before there is one. */
    private @Nullable Proxy proxy;

    /** @param called told when somebody waits at a closed door; must not wait */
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
    public Factory prepare(Configuration frontDoor) {
        List<ScalingConfig> scaled = frontDoor.all(ObjectKind.SCALING);
        return scaled.isEmpty() ? Factory.NONE : (_, route) -> filter(scaled, route);
    }

    private @Nullable HttpFilter filter(List<ScalingConfig> scaled, RouteConfig route) {
        Map<String, ActivationQueue> byPool = new HashMap<>();
        for (ScalingConfig each : scaled) {
            if (route.pools().contains(each.pool())) {
                byPool.put(each.pool(), door(each));
            }
        }
        return byPool.isEmpty() ? null : new ScaleToZeroFilter(Map.copyOf(byPool));
    }

    /** The filter of a route with at least one scaled pool: counts demand, and holds requests while a pool is empty. */
    private record ScaleToZeroFilter(Map<String, ActivationQueue> byPool) implements HttpFilter {
        @Override
        public FilterResult onRequest(FilterContext request) {
            ActivationQueue door = byPool.get(Objects.requireNonNull(request.poolName()));
            // More replicas would not help a request that its tie rejects.
            return door == null || request.isRejectedByTie()
                    ? FilterResult.CONTINUE
                    : door.decide(request.hold(), request.path(), request.nowNanos());
        }

        @Override
        public void onSkipped(FilterContext request, LocalResponse response) {
            ActivationQueue door = byPool.get(Objects.requireNonNull(request.poolName()));
            if (door != null) {
                door.countSkipped(response);
            }
        }
    }

    private synchronized ActivationQueue door(ScalingConfig config) {
        return doors.computeIfAbsent(config.pool(), pool -> new ActivationQueue(pool, config.sleep(), called));
    }

    /** These pools are about to be served: doors close of those that will have nobody. */
    public synchronized void closeEmpty(Configuration next) {
        for (PoolConfig pool : next.pools()) {
            ActivationQueue door = doors.get(pool.name());
            if (door != null && !hasReplica(pool)) {
                door.open(false);
                emptied.add(pool.name());
            }
        }
    }

    /** These pools are served now. */
    public void serve(Configuration now) {
        synchronized (this) {
            Map<String, PoolConfig> pools = new HashMap<>();
            Map<String, ScalingConfig> scaled = new HashMap<>();
            now.all(ObjectKind.SCALING).forEach(config -> scaled.putIfAbsent(config.pool(), config));
            now.pools().stream()
                    .filter(pool -> scaled.containsKey(pool.name()))
                    .forEach(pool -> pools.put(pool.name(), pool));
            served = pools;
            scaled.forEach((pool, config) -> door(config).become(config.sleep()));
            doors.keySet().retainAll(pools.keySet());
            emptied.retainAll(pools.keySet());
        }
        openReady();
    }

    private static boolean hasReplica(PoolConfig pool) {
        return replicas(pool).anyMatch(endpoint -> !endpoint.drain());
    }

    /** Backups are not replicas: requests wait for a pool that has scaled to zero, instead of going to its backups. */
    private static Stream<EndpointConfig> replicas(PoolConfig pool) {
        return pool.endpoints().stream().filter(endpoint -> !endpoint.isBackup());
    }

    /**
     * Opens the doors of pools that have somebody who serves, and lets those in who wait. Not for an event loop; behind
     * the workers, when they hear of health.
     */
    public void openReady() {
        Proxy to = connected();
        if (to == null) {
            return;
        }
        for (ActivationQueue door : openAll(to)) {
            // Behind whoever saw the door closed: each loop does one thing at a time.
            to.admit(ActivationQueue.queue(door.pool()), Integer.MAX_VALUE);
        }
    }

    /**
     * Sets the pools that no request can wake, because they were set to zero externally. While such a pool is empty,
     * its requests get 503 at once, and those that are waiting stop waiting. Not for an event loop.
     */
    public void pause(Set<String> pools) {
        Proxy to = connected();
        for (ActivationQueue door : all()) {
            if (door.pause(pools.contains(door.pool())) && to != null) {
                to.admit(ActivationQueue.queue(door.pool()), Integer.MAX_VALUE);
            }
        }
    }

    /**
     * Ends all waiting, because this process has been replaced and its pools get no more replicas. Clients can retry
     * with the new process at once, instead of after {@code max-wait}. Not for an event loop.
     */
    public void abandon() {
        Proxy to = connected();
        for (ActivationQueue door : all()) {
            door.abandon();
            if (to != null) {
                to.admit(ActivationQueue.queue(door.pool()), Integer.MAX_VALUE);
            }
        }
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
            emptied.remove(door.pool());
        });
        return ready;
    }

    private boolean isReady(ActivationQueue door, Proxy at) {
        PoolConfig pool = served.get(door.pool());
        return pool != null
                && replicas(pool)
                        .filter(endpoint -> !endpoint.drain())
                        .anyMatch(endpoint -> pool.health() == null
                                || !emptied.contains(pool.name())
                                || isHealthy(at, pool.name(), endpoint));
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
        // Without a check new ones come into the pool when whoever starts them says that they are there.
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
