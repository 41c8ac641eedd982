package io.headgate.configuration;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.proxy.resolve.HostNameResolver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the current endpoints of autoscaled pools and of Kubernetes Services, which change while a configuration is
 * active. They are not part of the configuration, so no revision records a replica's address and the history does not
 * grow with the load. {@link Filling} adds the targets of SRV names in the same way.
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
        private final HostNameResolver resolver;
        /** Null until a pool has an SRV name. */
        private @Nullable SrvEndpoints srv;
        /** By name. */
        private Map<String, FilledPool> before = Map.of();

        /** A pool as it is written down, and with the endpoints that it has. */
        private record FilledPool(PoolConfig written, PoolConfig filled) {}

        Filling(DynamicEndpoints live, HostNameResolver resolver) {
            this.live = live;
            this.resolver = resolver;
        }

        /** Keeps the SRV names of the active configuration up to date, and returns whether to fill it again. */
        boolean poll(Configuration active) {
            return srv != null && srv.poll(active);
        }

        /** Returns null if no pool has an SRV name. */
        private @Nullable SrvEndpoints discover(Configuration written) {
            for (PoolConfig pool : written.pools()) {
                if (!pool.srvNames().isEmpty()) {
                    srv = srv == null ? new SrvEndpoints(resolver) : srv;
                    srv.discover(written);
                    return srv;
                }
            }
            return null;
        }

        /** The same configuration with the endpoints of this moment; itself if they are those that it has. */
        Configuration fill(Configuration written) {
            Map<String, FilledPool> filled = HashMap.newHashMap(before.size());
            List<PoolConfig> pools = new ArrayList<>(written.pools().size());
            boolean isSame = true;
            SrvEndpoints discovered = discover(written);
            for (PoolConfig pool : written.pools()) {
                List<EndpointConfig> endpoints = live.of(written, pool);
                if (discovered != null && !pool.srvNames().isEmpty()) {
                    endpoints = discovered.addTo(endpoints, pool);
                }
                if (endpoints.equals(pool.endpoints())) {
                    pools.add(pool);
                } else {
                    FilledPool known = before.get(pool.name());
                    if (known == null
                            || !known.written.equals(pool)
                            || !known.filled.endpoints().equals(endpoints)) {
                        known = new FilledPool(pool, pool.with(endpoints));
                    }
                    filled.put(pool.name(), known);
                    pools.add(known.filled);
                    isSame = false;
                }
            }
            before = filled;
            return isSame ? written : written.with(pools);
        }
    }
}
