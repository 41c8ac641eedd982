package io.headgate.steering.load;

import io.headgate.dns.measured.MapQueryCounts;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.RouteStats;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The cumulative counters of a node at one time, as far as its load depends on them. Immutable by convention.
 *
 * @param routes by host and route
 * @param attempts the attempts at each pool's current endpoints
 * @param delayed the requests that had to wait, by concurrency limit
 * @param matched the DNS responses for measured and pinned networks
 * @param unmatched the other DNS responses, by region
 */
record TrafficCounters(
        long nanos,
        Map<String, ListenerStats> listeners,
        Map<String, Map<String, RouteStats>> routes,
        Map<String, Long> attempts,
        Map<String, Long> delayed,
        long matched,
        Map<List<String>, Long> unmatched) {
    private static final RouteStats UNUSED_ROUTE = new RouteStats();
    private static final ListenerStats UNUSED_LISTENER = new ListenerStats();

    static TrafficCounters of(ProxyStats stats, Map<String, Long> delayed, MapQueryCounts queries, long nanos) {
        Map<String, Long> attempts = new HashMap<>();
        stats.endpoints()
                .forEach((pool, endpoints) -> attempts.put(
                        pool,
                        endpoints.values().stream()
                                .mapToLong(EndpointStats::requests)
                                .sum()));
        return new TrafficCounters(
                nanos, stats.listeners(), stats.routes(), attempts, delayed, queries.matched(), queries.unmatched());
    }

    private RouteStats route(String host, String route) {
        return routes.getOrDefault(host, Map.of()).getOrDefault(route, UNUSED_ROUTE);
    }

    /** Returns the increase of a route's counter. If the route's counters were reset, that is their value since. */
    long routeIncrease(TrafficCounters earlier, String host, String route, ToLongFunction<RouteStats> counter) {
        return Math.max(
                0, counter.applyAsLong(route(host, route)) - counter.applyAsLong(baseline(earlier, host, route)));
    }

    /** Adds the responses of a route since {@code earlier} to a histogram's buckets, apart from the fastest ones. */
    void addLatencies(TrafficCounters earlier, String host, String route, long omitted, long[] sums) {
        long toOmit = omitted;
        long[] now = route(host, route).buckets();
        long[] before = baseline(earlier, host, route).buckets();
        for (int i = 0; i < sums.length; i++) {
            long responses = Math.max(0, now[i] - before[i]);
            sums[i] += Math.max(0, responses - toOmit);
            toOmit = Math.max(0, toOmit - responses);
        }
    }

    private RouteStats baseline(TrafficCounters earlier, String host, String route) {
        RouteStats before = earlier.route(host, route);
        return before.responses() > route(host, route).responses() ? UNUSED_ROUTE : before;
    }

    /** Like {@link #routeIncrease}, for a listener. */
    long listenerIncrease(TrafficCounters earlier, String listener, ToLongFunction<ListenerStats> counter) {
        long now = counter.applyAsLong(listeners.getOrDefault(listener, UNUSED_LISTENER));
        long before = counter.applyAsLong(earlier.listeners.getOrDefault(listener, UNUSED_LISTENER));
        return now < before ? now : now - before;
    }

    /** Returns the increase of a counter, or 0 if it has decreased. */
    static <K> long increase(Map<K, Long> now, Map<K, Long> earlier, K key) {
        return Math.max(0, now.getOrDefault(key, 0L) - earlier.getOrDefault(key, 0L));
    }
}
