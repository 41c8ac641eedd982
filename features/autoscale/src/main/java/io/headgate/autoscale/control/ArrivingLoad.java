package io.headgate.autoscale.control;

import io.headgate.autoscale.recommend.AllowedSizes;
import io.headgate.autoscale.recommend.ScalingResource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Estimates the load of a target after a {@link CapacityRequest}'s move, and the size for it. Stateless.
 *
 * <p>The estimate is the largest sum, over the recent minutes and the present, of the target's own load and its share
 * of the source's. Adding the two sites' peaks would count twice whatever has moved between them before. The size is
 * the smallest at which that load stays below the high watermark: 12 and 30 requests, on replicas of 10, need
 * 4.2 / 0.75, so 6.
 */
final class ArrivingLoad {
    private ArrivingLoad() {}

    /**
     * Returns the fraction of the source's load that a target must be able to take. The request's site gets all that
     * moves. DNS may also send clients to any further site that serves, so each of those prepares for an equal part.
     */
    static double share(CapacityRequest request, ScalingPlan plan, List<TargetSizer> pool) {
        String site = plan.config().site();
        double moved = request.percent() / 100.0;
        if (request.to().equals(site)) {
            return moved;
        }
        if (site == null || site.equals(request.from()) || request.isReturn() || plan.held() != null) {
            return 0;
        }
        return moved
                / pool.stream()
                        .filter(each ->
                                !isAt(each, request.from()) && each.plan().held() == null)
                        .count();
    }

    private static boolean isAt(TargetSizer target, String site) {
        return site.equals(target.plan().config().site());
    }

    /** @param pool the sizers of all targets of the same pool */
    static CapacityFloor floor(CapacityRequest request, TargetSizer target, List<TargetSizer> pool, long nowMillis) {
        ScalingPlan plan = target.plan();
        double share = share(request, plan, pool);
        TargetSizer source = pool.stream()
                .filter(each -> isAt(each, request.from()))
                .findFirst()
                .orElse(null);
        Map<ScalingResource, Map<Long, Double>> own = target.recentLoads(nowMillis);
        Map<ScalingResource, Map<Long, Double>> moving = source == null ? Map.of() : source.recentLoads(nowMillis);
        Map<ScalingResource, Double> lost = source == null || source.hasNodes() ? Map.of() : source.peaks(nowMillis);
        double load = 0;
        boolean isKnown = true;
        for (ScalingResource resource : plan.target().unit().keySet()) {
            Map<Long, Double> sums = new HashMap<>(own.getOrDefault(resource, Map.of()));
            moving.getOrDefault(resource, Map.of())
                    .forEach((minute, amount) -> sums.merge(minute, share * amount, Double::sum));
            // The clients of a lost site may have been failing for longer than the recent minutes go back.
            double most = sums.values().stream().reduce(share * lost.getOrDefault(resource, 0.0), Math::max);
            load = Math.max(load, most / target.unit(resource));
            // A pool's only target already counts the untied requests of all nodes.
            isKnown &= moving.containsKey(resource)
                    || lost.containsKey(resource)
                    || (plan.isOnly()
                            && resource == ScalingResource.REQUESTS
                            && plan.follows().isEmpty());
        }
        double units = load / plan.config().behavior().watermarks().high();
        if (!isKnown) {
            units = Math.max(units, share * (source == null ? plan.listed(request.from()) : source.size()));
        }
        int needed = (int) Math.ceil(units - AllowedSizes.ROUNDING);
        boolean isAsleep = needed == 0 && (source == null || source.size() == 0);
        int size = isAsleep
                ? 0
                : (int) plan.target()
                        .sizes()
                        .atLeast(Math.clamp(
                                needed, plan.leastAwake(), plan.config().most()));
        return new CapacityFloor(
                request.id(), size, needed, load, request.untilMillis(), /* heldSize= */ null, /* superseded= */ null);
    }
}
