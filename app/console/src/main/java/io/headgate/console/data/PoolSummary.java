package io.headgate.console.data;

import java.util.Comparator;
import java.util.List;

/**
 * One pool as all nodes see it.
 *
 * @param endpoints the worst first
 * @param routes those that forward to it
 * @param available the number of endpoints that get new clients
 */
public record PoolSummary(
        String name,
        RowGroup nodes,
        List<EndpointSummary> endpoints,
        List<RouteSummary> routes,
        StatusLevel level,
        int available,
        long requests,
        TrafficRates traffic) {

    public static final Comparator<PoolSummary> WORST_FIRST =
            Comparator.comparing(pool -> pool.level.or(pool.traffic.level()));

    static PoolSummary of(
            RowGroup nodes, List<EndpointSummary> endpoints, List<RouteSummary> routes, TrafficRates traffic) {
        int available = 0;
        long requests = 0;

        boolean isImpaired = false;
        for (EndpointSummary endpoint : endpoints) {
            available += endpoint.isAvailable() ? 1 : 0;
            requests += endpoint.attempts();

            isImpaired |= endpoint.level().compareTo(StatusLevel.WARNING) <= 0;
        }
        boolean isFullyDrained = !endpoints.isEmpty() && endpoints.stream().allMatch(EndpointSummary::isDrained);
        StatusLevel level;
        if (isImpaired || isFullyDrained) {
            level = available == 0 || nodes.sum("panic_workers") > 0 ? StatusLevel.BAD : StatusLevel.WARNING;
        } else {
            level = available == 0 ? StatusLevel.NEUTRAL : StatusLevel.GOOD;
        }
        return new PoolSummary(nodes.text("name"), nodes, endpoints, routes, level, available, requests, traffic);
    }
}
