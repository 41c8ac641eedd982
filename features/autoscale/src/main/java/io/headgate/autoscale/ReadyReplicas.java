package io.headgate.autoscale;

import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.balance.EndpointHealth;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.health.HealthPeers;
import java.util.Objects;

/** Counts the replicas of a target to which a node would send new clients. Stateless. */
final class ReadyReplicas {
    private ReadyReplicas() {}

    /** @param served the node's configuration, with the endpoints that its pools have at the moment */
    static int count(ScalingPlan plan, Configuration served, Proxy proxy) {
        PoolConfig pool = served.pool(plan.config().pool()).orElse(null);
        if (pool == null) {
            return 0;
        }
        return (int) pool.endpoints().stream()
                .filter(endpoint ->
                        Objects.equals(endpoint.site(), plan.config().site()))
                .filter(endpoint -> !endpoint.isBackup() && !endpoint.drain())
                .filter(endpoint -> pool.health() == null
                        || proxy.health().health(new HealthPeers.Endpoint(pool.name(), endpoint.id()))
                                == EndpointHealth.HEALTHY)
                .count();
    }
}
