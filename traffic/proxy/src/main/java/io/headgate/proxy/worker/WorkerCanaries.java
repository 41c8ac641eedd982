package io.headgate.proxy.worker;

import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.stats.CanaryRouteStats;
import io.headgate.proxy.stats.RouteStats;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One worker's shares of the backend canaries, and its counters for their routes. Confined to one event loop. */
public final class WorkerCanaries {
    private Map<String, Integer> percents = Map.of();

    /** The configured splits with their current weights. */
    private final IdentityHashMap<RouteAction.Split, RouteAction.Split> weighted = new IdentityHashMap<>();

    private final Map<CanaryRouteStats.Key, CanaryRouteStats> counters = new HashMap<>();

    /** Sets the share of each canary pool. An absent one gets no clients. */
    public void steer(Map<String, Integer> percentByPool) {
        percents = percentByPool;
        weighted.clear();
        counters.keySet().removeIf(key -> !isWatched(key.canary()));
    }

    /** Forgets the splits of earlier configurations. */
    void hostsChanged() {
        weighted.clear();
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

    private boolean isWatched(String canary) {
        int percent = percents.getOrDefault(canary, 0);
        return percent > 0 && percent < 100;
    }

    /** Returns the counters of a route's requests to {@code pool}; null unless both of its pools have a share. */
    public @Nullable RouteStats stats(Route route, String canary, String pool) {
        if (!isWatched(canary)) {
            return null;
        }
        CanaryRouteStats stats = counters.computeIfAbsent(
                new CanaryRouteStats.Key(canary, route.host(), route.name()), _ -> new CanaryRouteStats());
        return pool.equals(canary) ? stats.canary() : stats.oldPool();
    }

    /** Adds the counters to {@code total}, and resets them. */
    public void moveTo(Map<CanaryRouteStats.Key, CanaryRouteStats> total) {
        counters.forEach((key, stats) -> stats.addTo(total.computeIfAbsent(key, _ -> new CanaryRouteStats())));
        counters.clear();
    }
}
