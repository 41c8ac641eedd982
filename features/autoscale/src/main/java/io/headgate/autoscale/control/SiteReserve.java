package io.headgate.autoscale.control;

import io.headgate.autoscale.recommend.FailoverReserve;
import io.headgate.autoscale.recommend.ScalingResource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sets each site's minimum size of a pool so that it can absorb the load of a lost site. Scaling up only after that
 * load arrives would reject clients. Stateless.
 */
final class SiteReserve {
    private static final int SUSTAINED_MINUTES = 3;

    private SiteReserve() {}

    /** @param targets of all pools */
    static void tell(List<TargetSizer> targets, long nowMillis) {
        Map<String, Map<String, TargetSizer>> pools = new TreeMap<>();
        targets.forEach(target -> pools.computeIfAbsent(target.plan().config().pool(), _ -> new TreeMap<>())
                .put(target.plan().name(), target));
        for (Map<String, TargetSizer> pool : pools.values()) {
            // While a site is held, the others already have its load, so their reserves do not change.
            boolean isUsual =
                    pool.values().stream().allMatch(each -> each.plan().held() == null);
            if (pool.size() > 1 && isUsual) {
                share(pool, nowMillis);
            }
        }
    }

    private static void share(Map<String, TargetSizer> pool, long nowMillis) {
        Map<String, Double> loads = loads(pool, target -> target.peaks(nowMillis));
        // A site's peak includes the clients that it served for a held one, whose own peak counts them again.
        boolean mayCountTwice = pool.values().stream().anyMatch(target -> target.wasHeld(nowMillis));
        Map<String, Double> confirmed = mayCountTwice ? loads(pool, target -> sustained(target, nowMillis)) : loads;
        loads.forEach((name, load) -> {
            TargetSizer target = pool.get(name);
            if (target != null && target.plan().config().reserve()) {
                target.reserve(load, confirmed.getOrDefault(name, 0.0), nowMillis);
            }
        });
    }

    /** Returns the lowest load of the last few whole minutes, which leaves out clients that have just moved away. */
    private static Map<ScalingResource, Double> sustained(TargetSizer target, long nowMillis) {
        long now = TimeUnit.MILLISECONDS.toMinutes(nowMillis);
        Map<ScalingResource, Double> loads = new TreeMap<>();
        target.recentLoads(nowMillis)
                .forEach((resource, byMinute) -> byMinute.forEach((minute, load) -> {
                    if (minute < now && minute >= now - SUSTAINED_MINUTES) {
                        loads.merge(resource, load, Math::min);
                    }
                }));
        return loads;
    }

    /** Returns each target's load if another site is lost, in fully used replicas; empty if that is unknown. */
    private static Map<String, Double> loads(
            Map<String, TargetSizer> pool, Function<TargetSizer, Map<ScalingResource, Double>> own) {
        Map<ScalingResource, Map<String, Double>> byResource = new TreeMap<>();
        pool.forEach((name, target) -> own.apply(target)
                .forEach((resource, load) -> byResource
                        .computeIfAbsent(resource, _ -> new TreeMap<>())
                        .put(name, load)));
        // If a site's load is unknown, so is the load that would fail over from it: skip that resource.
        byResource.values().removeIf(its -> its.size() < pool.size());
        Map<String, Double> loads = new TreeMap<>();
        byResource.forEach((resource, its) -> {
            Map<String, Double> combined = FailoverReserve.loads(its);
            pool.forEach((name, target) ->
                    loads.merge(name, combined.getOrDefault(name, 0.0) / target.unit(resource), Math::max));
        });
        return loads;
    }
}
