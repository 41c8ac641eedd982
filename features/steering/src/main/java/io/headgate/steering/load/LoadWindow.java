package io.headgate.steering.load;

import io.headgate.configuration.filter.probe.ProbeConfig;
import io.headgate.configuration.measured.MeasuredMapHosts;
import io.headgate.configuration.model.CapacityUnit;
import io.headgate.configuration.model.ConcurrencyLimitConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.NamedLimit;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.dns.measured.NodeLoadReport;
import io.headgate.proxy.filter.CacheCounter;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.telemetry.Histogram;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The traffic of one node between two readings of its counters, as one measured map sees it. Values are counts. */
final class LoadWindow {
    private final ConfiguredMap scope;
    private final TrafficCounters earlier;
    private final TrafficCounters now;

    private final long[] latencies = new long[RouteStats.bucketBoundsSeconds().length + 1];
    private final Map<String, Double> trafficByPool = new HashMap<>();
    private final Set<String> limits = new HashSet<>();

    private long probes;
    private long throttled;
    /** The requests that the cache has kept from the endpoints, less the fetches that it has made on its own. */
    private long absorbed;

    private long unsteeredRequests;
    private long requests;
    private long failures;
    private double load;
    private double steeredLoad;

    LoadWindow(ConfiguredMap scope, TrafficCounters earlier, TrafficCounters now) {
        this.scope = scope;
        this.earlier = earlier;
        this.now = now;
        List<HostConfig> steered = scope.steeredHosts();
        // A name may be steered by a host without routes, and served by one that DNS does not know, such as "*".
        boolean hasOwnRoutes = steered.stream().anyMatch(host -> !host.routes().isEmpty());
        Set<String> unsteeredPools = new HashSet<>();
        for (HostConfig host : scope.configuration().hosts()) {
            boolean usesMap = scope.name().equals(MeasuredMapHosts.mapOf(host));
            throttled += host.routes().stream()
                    .mapToLong(route -> now.routeIncrease(earlier, host.id(), route.name(), RouteStats::throttled))
                    .sum();
            absorbed += absorbed(host);
            if (ProbeConfig.isOn(host)) {
                probes += responses(host);
            } else if (host.follows() != null || (host.dns() != null && !usesMap)) {
                unsteeredRequests += responses(host) - (countsRequests() ? absorbed(host) : 0);
                unsteeredPools.addAll(host.pools());
            } else if (usesMap || !hasOwnRoutes) {
                host.routes().forEach(route -> addRoute(host.id(), route));
                host.pools().forEach(pool -> trafficByPool.putIfAbsent(pool, 0.0));
            }
        }
        unsteeredPools.removeAll(trafficByPool.keySet());
        addListeners(unsteeredPools);
    }

    /** A client that a limit rejects costs the endpoints nothing, and must not displace the others. */
    private static long admitted(RouteStats route) {
        return route.responses() - route.throttled();
    }

    private long responses(HostConfig host) {
        return host.routes().stream()
                .mapToLong(route -> now.routeIncrease(earlier, host.id(), route.name(), LoadWindow::admitted))
                .sum();
    }

    private boolean countsRequests() {
        return scope.hosts().unit() != CapacityUnit.CONNECTIONS;
    }

    /** Returns the requests that the cache has served without an attempt of their own. */
    private static long unforwarded(RouteStats route) {
        return route.count(CacheOutcome.HIT) + route.count(CacheOutcome.UPDATING);
    }

    private long backgroundFetches(String host, RouteConfig route) {
        return now.routeIncrease(earlier, host, route.name(), stats -> stats.count(CacheCounter.BACKGROUND_FETCHES));
    }

    private long absorbed(HostConfig host) {
        return host.routes().stream()
                .mapToLong(route -> now.routeIncrease(earlier, host.id(), route.name(), LoadWindow::unforwarded)
                        - backgroundFetches(host.id(), route))
                .sum();
    }

    private void addRoute(String host, RouteConfig route) {
        // Hits would dilute the share of failures and the median latency, which have to describe the endpoints.
        long hits = now.routeIncrease(earlier, host, route.name(), LoadWindow::unforwarded);
        long responses = Math.max(0, now.routeIncrease(earlier, host, route.name(), LoadWindow::admitted) - hits);
        requests += responses;
        // The errors of other routes are configured responses, or depend on the writer's site rather than on load.
        if (route.pools().isEmpty() || route.follows() != null) {
            return;
        }
        failures += now.routeIncrease(
                earlier,
                host,
                route.name(),
                stats -> stats.responses(5) + stats.readTimeouts() + stats.count(CacheOutcome.STALE));
        // A request that has waited for the fetch of another one is as slow as the endpoint.
        long collapsed = now.routeIncrease(earlier, host, route.name(), stats -> stats.count(CacheCounter.COLLAPSED));
        now.addLatencies(earlier, host, route.name(), Math.max(0, hits - collapsed), latencies);
        limits.addAll(route.limits());
        divide(responses + backgroundFetches(host, route), route.pools(), route.reachablePools());
    }

    /** Divides traffic among pools by their attempts, which reflect canaries too; or else equally among the usual. */
    private void divide(long traffic, Collection<String> pools, Collection<String> usual) {
        long total = pools.stream().mapToLong(this::attempts).sum();
        for (String pool : total > 0 ? pools : usual) {
            double share = total > 0 ? (double) attempts(pool) / total : 1.0 / usual.size();
            trafficByPool.merge(pool, traffic * share, Double::sum);
        }
    }

    private long attempts(String pool) {
        return TrafficCounters.increase(now.attempts(), earlier.attempts(), pool);
    }

    private void addListeners(Set<String> unsteeredPools) {
        long httpRequests = 0;
        long httpConnections = 0;
        long connections = 0;
        long steeredConnections = 0;
        for (ListenerConfig listener : scope.configuration().listeners()) {
            long accepted = now.listenerIncrease(earlier, listener.name(), ListenerStats::accepted);
            if (listener instanceof ListenerConfig.Layer4 layer4) {
                connections += accepted;
                steeredConnections += unsteeredPools.containsAll(layer4.pools()) ? 0 : accepted;
                List<String> own = layer4.pools().stream()
                        .filter(trafficByPool::containsKey)
                        .toList();
                divide(accepted, own, own);
            } else {
                httpConnections += accepted;
                httpRequests += now.listenerIncrease(earlier, listener.name(), ListenerStats::requests);
            }
        }
        load = Math.max(0, httpRequests - probes - throttled - (countsRequests() ? absorbed : 0));
        steeredLoad = Math.max(0, load - unsteeredRequests);
        if (!countsRequests()) {
            // Connections are not counted by host. Each probe has its own, and the others are divided like requests.
            long ofClients = Math.max(0, httpConnections - probes);
            steeredLoad = steeredConnections + ofClients * (load > 0 ? steeredLoad / load : 1);
            load = (double) connections + ofClients;
        }
    }

    /** Returns the requests and connections of the map's hosts, by pool. */
    Map<String, Double> trafficByPool() {
        return trafficByPool;
    }

    /** @param stats the source of the later counters, whose gauges show the queues */
    NodeLoadReport report(ProxyStats stats, String site, double healthyShare) {
        double seconds = (now.nanos() - earlier.nanos()) / 1e9;
        return new NodeLoadReport(
                load / seconds,
                steeredLoad / seconds,
                healthyShare,
                requests / seconds,
                Math.min(failures, requests) / seconds,
                Math.min(queued(stats, site), (double) requests) / seconds,
                new Histogram(RouteStats.bucketBoundsSeconds(), latencies, 0).quantile(0.5) * 1e3);
    }

    private double queued(ProxyStats stats, String site) {
        Configuration configuration = scope.configuration();
        Set<String> names = new HashSet<>(limits);
        double queued = 0;
        for (PoolConfig pool : configuration.pools()) {
            Double traffic = trafficByPool.get(pool.name());
            if (traffic != null) {
                names.addAll(pool.rateLimits());
                queued += traffic * saturatedShare(pool, stats, site);
            }
        }
        for (NamedLimit limit : configuration.all(ObjectKind.LIMITS)) {
            // A client that waits for its own limit indicates nothing about the site.
            if (limit instanceof ConcurrencyLimitConfig shared
                    && shared.perKey() == null
                    && !shared.isShadow()
                    && names.contains(shared.name())) {
                queued += TrafficCounters.increase(now.delayed(), earlier.delayed(), shared.name());
            }
        }
        return queued;
    }

    /** Returns the share of a pool's endpoints that have a queue at their connection limit. All their requests wait. */
    private static double saturatedShare(PoolConfig pool, ProxyStats stats, String site) {
        ProxyStats.PoolView view = stats.pools().get(pool.name());
        Map<String, EndpointStats> counted = stats.endpoints().getOrDefault(pool.name(), Map.of());
        return view == null
                ? 0
                : view.endpoints().stream()
                        .filter(endpoint ->
                                endpoint.available() && endpoint.spec().site().equals(site))
                        .map(endpoint -> counted.get(endpoint.spec().id()))
                        .mapToInt(its -> its != null
                                        && its.pending() > 0
                                        && its.openConnections()
                                                >= pool.limits().connections()
                                ? 1
                                : 0)
                        .average()
                        .orElse(0);
    }
}
