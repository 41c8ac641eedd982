package io.headgate.proxy.health;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the ejected endpoints, until a health check that started after the ejection passes. The balancer is notified
 * of that check only. Confined to the prober's event loop.
 */
final class EjectedEndpoints {
    private record EjectionPeriod(long sinceNanos, long untilNanos) {}

    private final Map<HealthPeers.Endpoint, EjectionPeriod> ejections = new HashMap<>();

    /** Records that the balancer has ejected an endpoint for {@code duration}. */
    void add(HealthPeers.Endpoint endpoint, Duration duration, long nowNanos) {
        ejections.put(endpoint, new EjectionPeriod(nowNanos, nowNanos + duration.toNanos()));
    }

    /** Returns whether the endpoint's recorded ejection is still active. */
    boolean isEjected(HealthPeers.Endpoint endpoint, long nowNanos) {
        EjectionPeriod ejection = ejections.get(endpoint);
        if (ejection != null && ejection.untilNanos - nowNanos <= 0) {
            ejections.remove(endpoint);
            return false;
        }
        return ejection != null;
    }

    /** Records a passed check. If it started after the endpoint's ejection, clears the ejection and returns true. */
    boolean clearIfEjectedBefore(HealthPeers.Endpoint endpoint, long startNanos) {
        EjectionPeriod ejection = ejections.get(endpoint);
        boolean isLater = ejection != null && startNanos - ejection.sinceNanos > 0;
        if (isLater) {
            ejections.remove(endpoint);
        }
        return isLater;
    }

    void retain(Set<HealthPeers.Endpoint> endpoints) {
        ejections.keySet().retainAll(endpoints);
    }
}
