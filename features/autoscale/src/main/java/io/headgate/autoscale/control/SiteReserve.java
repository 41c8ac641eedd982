package io.headgate.autoscale.control;

import io.headgate.autoscale.recommend.FailoverReserve;
import io.headgate.autoscale.recommend.ScalingResource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sets each site's minimum size of a pool so that it can absorb the load of a lost site. Scaling up only after that
 * load arrives would reject clients. Stateless.
 */
final class SiteReserve {
    private SiteReserve() {}

    /** @param targets of all pools */
    static void tell(List<TargetSizer> targets, long nowMillis) {
        Map<String, Map<String, TargetSizer>> pools = new TreeMap<>();
        targets.forEach(target -> pools.computeIfAbsent(target.plan().config().pool(), _ -> new TreeMap<>())
                .put(target.plan().name(), target));
        for (Map<String, TargetSizer> pool : pools.values()) {
            // While a site is drained the others have its load already: what is kept for it stays as it was.
            boolean isUsual =
                    pool.values().stream().allMatch(each -> each.plan().held() == null);
            if (pool.size() > 1 && isUsual) {
                share(pool, nowMillis);
            }
        }
    }

    private static void share(Map<String, TargetSizer> pool, long nowMillis) {
        Map<ScalingResource, Map<String, Double>> peaks = new TreeMap<>();
        pool.forEach((name, target) -> target.peaks(nowMillis)
                .forEach((resource, peak) ->
                        peaks.computeIfAbsent(resource, _ -> new TreeMap<>()).put(name, peak)));
        // If a site's load is unknown, so is the load that would fail over from it: skip that resource.
        peaks.values().removeIf(its -> its.size() < pool.size());
        Map<ScalingResource, Map<String, Double>> loads = new TreeMap<>();
        peaks.forEach((resource, its) -> loads.put(resource, FailoverReserve.loads(its)));
        pool.forEach((name, target) -> {
            double most = 0;
            for (Map.Entry<ScalingResource, Map<String, Double>> each : loads.entrySet()) {
                most = Math.max(most, each.getValue().getOrDefault(name, 0.0) / target.unit(each.getKey()));
            }
            if (target.plan().config().reserve() && !loads.isEmpty()) {
                target.reserve(most, nowMillis);
            }
        });
    }
}
