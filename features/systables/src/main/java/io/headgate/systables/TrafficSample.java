package io.headgate.systables;

import static io.headgate.systables.TrafficCount.CACHE_HITS;
import static io.headgate.systables.TrafficCount.CACHE_LOOKUPS;
import static io.headgate.systables.TrafficCount.CACHE_STALE;
import static io.headgate.systables.TrafficCount.CLIENT_ERRORS;
import static io.headgate.systables.TrafficCount.DELAYED;
import static io.headgate.systables.TrafficCount.REDIRECTS;
import static io.headgate.systables.TrafficCount.REJECTED;
import static io.headgate.systables.TrafficCount.REQUESTS;
import static io.headgate.systables.TrafficCount.SERVER_ERRORS;
import static io.headgate.systables.TrafficCount.SUCCESSES;
import static io.headgate.systables.TrafficCount.UNANSWERED;

import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.stats.AttemptCounts;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.telemetry.SampleListener;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The cumulative counters, at one time, of the routes, endpoints and limits that have ever had traffic. It takes those
 * of limits from their metrics. Confined to one thread until it is complete.
 */
public final class TrafficSample implements SampleListener {
    private final Map<TrafficKey, long[]> counters = new HashMap<>();
    private final long nanos;

    /** Takes the counters of routes and endpoints, at a monotonic time. */
    public TrafficSample(ProxyStats stats, long nanos) {
        this.nanos = nanos;
        stats.routes().forEach((host, routes) -> routes.forEach((name, route) -> addRoute(host, name, route)));
        stats.endpoints()
                .forEach((pool, endpoints) -> endpoints.forEach((id, endpoint) -> addEndpoint(pool, id, endpoint)));
    }

    private void addRoute(String host, String name, RouteStats route) {
        if (route.responses() > 0) {
            long[] counts = add(TrafficKey.route(host, name), route.buckets(), route::responses);
            counts[CLIENT_ERRORS.index()] -= route.rejected();
            counts[REJECTED.index()] = route.rejected();
            counts[CACHE_LOOKUPS.index()] = route.cached(CacheOutcome::isLookup);
            counts[CACHE_HITS.index()] = route.cached(CacheOutcome::isHit);
            counts[CACHE_STALE.index()] = route.count(CacheOutcome.STALE);
        }
    }

    private void addEndpoint(String pool, String id, EndpointStats endpoint) {
        AttemptCounts attempts = endpoint.attempts();
        if (attempts != null) {
            long[] counts = add(TrafficKey.endpoint(pool, id), attempts.buckets(), attempts::responses);
            counts[UNANSWERED.index()] = attempts.unanswered();
        } else if (endpoint.requests() == 0 && endpoint.connects() + endpoint.connectFailures() > 0) {
            // Layer 4 has only connections.
            long[] counts = countsOf(TrafficKey.endpoint(pool, id));
            counts[REQUESTS.index()] = endpoint.connects() + endpoint.connectFailures();
            counts[UNANSWERED.index()] = endpoint.connectFailures();
        }
    }

    private long[] add(TrafficKey key, long[] buckets, IntToLongFunction ofClass) {
        long[] counts = countsOf(key);
        counts[REQUESTS.index()] = LongStream.of(buckets).sum();
        counts[SUCCESSES.index()] = ofClass.applyAsLong(1) + ofClass.applyAsLong(2);
        counts[REDIRECTS.index()] = ofClass.applyAsLong(3);
        counts[CLIENT_ERRORS.index()] = ofClass.applyAsLong(4);
        counts[SERVER_ERRORS.index()] = ofClass.applyAsLong(5);
        System.arraycopy(buckets, 0, counts, TrafficCount.FIRST_BUCKET, buckets.length);
        return counts;
    }

    private long[] countsOf(TrafficKey key) {
        return counters.computeIfAbsent(key, _ -> new long[TrafficCount.WIDTH]);
    }

    @Override
    public void sample(String metric, List<String> labels, List<String> values, double value) {
        List<TrafficCount> affected = switch (metric) {
            case "headgate_limit_admitted_total",
                    "headgate_concurrency_admitted_total",
                    "headgate_quota_admitted_total" -> List.of(REQUESTS);
            case "headgate_limit_refused_total", "headgate_concurrency_refused_total", "headgate_quota_refused_total" ->
                List.of(REQUESTS, REJECTED);
            case "headgate_limit_delayed_total", "headgate_concurrency_delayed_total" -> List.of(DELAYED);
            default -> List.of();
        };
        if (value > 0) {
            for (TrafficCount count : affected) {
                countsOf(TrafficKey.limit(values.get(labels.indexOf("limit"))))[count.index()] += (long) value;
            }
        }
    }

    long nanos() {
        return nanos;
    }

    /**
     * Returns the increase of each object that had traffic, and the sums of hosts, pools and the node. Objects are
     * compared one by one, because their counters can vanish or restart with a reload.
     */
    NavigableMap<TrafficKey, long[]> since(TrafficSample earlier) {
        NavigableMap<TrafficKey, long[]> increases = new TreeMap<>();
        counters.forEach((key, now) -> {
            long[] before = earlier.counters.get(key);
            if (!Arrays.equals(now, before)) {
                long[] increase = increase(before, now);
                increases.put(key, increase);
                key.sums().forEach(sum -> TrafficFrame.add(increases, sum, increase));
            }
        });
        return increases;
    }

    private static long[] increase(long @Nullable [] before, long[] now) {
        long[] increase = now.clone();
        for (int i = 0; before != null && i < now.length; i++) {
            if (now[i] < before[i]) {
                return now.clone();
            }
            increase[i] -= before[i];
        }
        return increase;
    }
}
