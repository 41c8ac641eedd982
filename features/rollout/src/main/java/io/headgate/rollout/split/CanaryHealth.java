package io.headgate.rollout.split;

import io.headgate.balance.EndpointHealth;
import io.headgate.balance.EndpointView;
import java.util.Collections;
import java.util.List;

/** The state of a canary pool's endpoints. Its name is stored. */
enum CanaryHealth {
    AVAILABLE,
    /** Its endpoints are unhealthy or ejected, while the old pool can serve. */
    DOWN,
    /** It cannot serve, which need not be its fault: it is empty or drained, or the old pool is down too. */
    UNAVAILABLE;

    /** Returns the state that one node observes. */
    static CanaryHealth of(List<EndpointView> canary, List<EndpointView> oldPool) {
        if (canary.stream().anyMatch(EndpointView::available)) {
            return AVAILABLE;
        }
        boolean hasFailed = canary.stream()
                .filter(endpoint -> !endpoint.spec().draining())
                .anyMatch(endpoint -> endpoint.ejected() || endpoint.health() == EndpointHealth.UNHEALTHY);
        return hasFailed && oldPool.stream().anyMatch(EndpointView::available) ? DOWN : UNAVAILABLE;
    }

    /** Returns the state for a fleet. A minority that finds it down may have a bad network, so it only holds a step. */
    static CanaryHealth ofNodes(List<CanaryHealth> nodes) {
        int down = Collections.frequency(nodes, DOWN);
        if (down > 0) {
            return 2 * down >= nodes.size() ? DOWN : UNAVAILABLE;
        }
        return nodes.contains(AVAILABLE) ? AVAILABLE : UNAVAILABLE;
    }
}
