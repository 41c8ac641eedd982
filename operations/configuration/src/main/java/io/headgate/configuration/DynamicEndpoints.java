package io.headgate.configuration;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.PoolConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Supplies the current endpoints of autoscaled pools, which change while a configuration is active. They are not part
 * of the configuration, so no revision records a replica's address and the history does not grow with the load.
 */
@FunctionalInterface
public interface DynamicEndpoints {
    /** Pools have the endpoints that are written down. */
    DynamicEndpoints NONE = (_, pool) -> pool.endpoints();

    /**
     * Those that a pool has now, of what is written down and of what has come since. Called by one thread.
     *
     * @param written the configuration that has the pool
     */
    List<EndpointConfig> of(Configuration written, PoolConfig pool);

    /**
     * Fills the pools of one configuration after another. A pool that has the same endpoints as before stays the same
     * object, so that nothing is compiled again for it. Confined to one thread.
     */
    final class Filling {
        private final DynamicEndpoints live;
        private Map<PoolKey, PoolConfig> before = Map.of();

        /** A pool as it is written down, and the endpoints that it has. */
        private record PoolKey(PoolConfig written, List<EndpointConfig> endpoints) {}

        Filling(DynamicEndpoints live) {
            this.live = live;
        }

        /** The same configuration with the endpoints of this moment; itself if they are those that it has. */
        Configuration fill(Configuration written) {
            Map<PoolKey, PoolConfig> filled = new HashMap<>();
            List<PoolConfig> pools = new ArrayList<>(written.pools().size());
            boolean isSame = true;
            for (PoolConfig pool : written.pools()) {
                List<EndpointConfig> endpoints = live.of(written, pool);
                if (endpoints.equals(pool.endpoints())) {
                    pools.add(pool);
                } else {
                    var key = new PoolKey(pool, endpoints);
                    PoolConfig known = before.get(key);
                    PoolConfig its = known == null ? pool.with(endpoints) : known;
                    filled.put(key, its);
                    pools.add(its);
                    isSame = false;
                }
            }
            before = filled;
            return isSame ? written : written.with(pools);
        }
    }
}
