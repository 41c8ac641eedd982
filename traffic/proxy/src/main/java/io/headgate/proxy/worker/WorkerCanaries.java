package io.headgate.proxy.worker;

import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.stats.CanaryRouteStats;
import io.headgate.proxy.stats.RouteStats;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One worker's shares of the backend canaries, and its counters for their routes. Confined to one event loop. */
public final class WorkerCanaries {
    private Map<String, Integer> percents = Map.of();

    /** The configured splits with their current weights. */
    private final IdentityHashMap<RouteAction.Split, RouteAction.Split> weighted = new IdentityHashMap<>();

    /** The configured splits with a canary that gets no clients. */
    private final IdentityHashMap<RouteAction.Split, RouteAction.Split> withdrawn = new IdentityHashMap<>();

    /** The canaries whose pool and old pool both have a share, and since when. */
    private final Map<String, Long> watchedSinceNanos = new HashMap<>();

    private final Map<CanaryRouteStats.Key, CanaryRouteStats> counters = new HashMap<>();

    /** Sets the share of each canary pool. An absent one gets no clients. */
    public void steer(Map<String, Integer> percentByPool) {
        percents = percentByPool;
        weighted.clear();
        watchedSinceNanos.keySet().retainAll(percents.keySet());
        percents.forEach((canary, percent) -> {
            if (percent > 0 && percent < 100) {
                watchedSinceNanos.putIfAbsent(canary, System.nanoTime());
            } else {
                watchedSinceNanos.remove(canary);
            }
        });
        counters.keySet().removeIf(key -> !watchedSinceNanos.containsKey(key.canary()));
    }

    /** Forgets the splits of earlier configurations. */
    void hostsChanged() {
        weighted.clear();
        withdrawn.clear();
    }

    /** Returns a split that has a canary, with the weights that apply now. */
    public RouteAction.Split current(RouteAction.Split split) {
        RouteAction.Split current = weighted.get(split);
        if (current == null) {
            current = split.withCanaryPercent(percents.getOrDefault(split.canary(), 0));
            weighted.put(split, current);
        }
        return current;
    }

    /** Returns a split that has a canary, with all weight on the old pool. */
    public RouteAction.Split withoutCanary(RouteAction.Split split) {
        return withdrawn.computeIfAbsent(split, configured -> configured.withCanaryPercent(0));
    }

    /**
     * Returns the counters of a request on a route with a canary. Returns null unless both pools have had a share since
     * the request began, and it was forwarded to one of them.
     */
    public @Nullable RouteStats stats(Route route, @Nullable String pool, long startNanos) {
        if (pool == null
                || !(route.action() instanceof RouteAction.Split split)
                || split.canary() == null
                || !split.pools().contains(pool)) {
            return null;
        }
        Long sinceNanos = watchedSinceNanos.get(split.canary());
        if (sinceNanos == null || startNanos - sinceNanos < 0) {
            return null;
        }
        CanaryRouteStats stats = counters.computeIfAbsent(
                new CanaryRouteStats.Key(split.canary(), route.host(), route.name()), _ -> new CanaryRouteStats());
        return pool.equals(split.canary()) ? stats.canary() : stats.oldPool();
    }

    /**
     * Adds the counters to {@code total}, and resets them. They have the change in the requests in flight since the
     * last call.
     *
     * @param requests passes the worker's requests in flight to a visitor
     */
    public void moveTo(Map<CanaryRouteStats.Key, CanaryRouteStats> total, Consumer<OpenRequestVisitor> requests) {
        long nowNanos = System.nanoTime();
        requests.accept(counter(nowNanos, 1));
        counters.forEach((key, stats) -> stats.addTo(total.computeIfAbsent(key, _ -> new CanaryRouteStats())));
        counters.clear();
        requests.accept(counter(nowNanos, -1));
    }

    private OpenRequestVisitor counter(long nowNanos, int count) {
        return (route, pool, startNanos, _) -> {
            RouteStats stats = stats(route, pool, startNanos);
            if (stats != null) {
                stats.addOpen(nowNanos - startNanos, count);
            }
        };
    }
}
