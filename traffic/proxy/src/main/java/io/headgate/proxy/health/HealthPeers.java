package io.headgate.proxy.health;

import io.headgate.balance.EndpointHealth;
import java.util.Set;

/** The other nodes that share the health checks of the same endpoints. Called synchronously on the prober's thread. */
public interface HealthPeers {
    /** An endpoint of a pool, by the id that the pool's plan gives it. */
    record Endpoint(String pool, String id) {}

    /** Whether this node is to check an endpoint itself. */
    boolean checks(Endpoint endpoint);

    /** Which endpoints this node checks from now on. */
    void checking(Set<Endpoint> endpoints);

    /** This node has found an endpoint so. Gives the verdict of all. */
    EndpointHealth found(Endpoint endpoint, EndpointHealth found);

    /**
     * The verdict on an endpoint that this node does not check; {@link EndpointHealth#PENDING} if there is none yet.
     */
    EndpointHealth verdict(Endpoint endpoint);

    /** There is nobody else. */
    HealthPeers NONE = new HealthPeers() {
        @Override
        public boolean checks(Endpoint endpoint) {
            return true;
        }

        @Override
        public void checking(Set<Endpoint> endpoints) {}

        @Override
        public EndpointHealth found(Endpoint endpoint, EndpointHealth found) {
            return found;
        }

        @Override
        public EndpointHealth verdict(Endpoint endpoint) {
            return EndpointHealth.PENDING;
        }
    };
}
