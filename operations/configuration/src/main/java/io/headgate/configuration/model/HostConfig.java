package io.headgate.configuration.model;

import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.dns.steering.SteeredHost;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a virtual host. It has routes for HTTP requests, or it is only a name that DNS answers, for
 * layer 4 clients, which send no host name.
 *
 * @param listeners names of the listeners it is served on; none without routes, and on a node that only answers DNS
 * @param dns what DNS answers for the name; null: not answered by this node, or by a record of its zone
 * @param routes in the order of the file
 * @param pools names of the pools behind a name without routes, none with them: where they have no endpoint that is
 *     alive the name is down
 */
public record HostConfig(
        SourcePosition source,
        HostPattern pattern,
        List<String> listeners,
        @Nullable SteeredHost dns,
        List<RouteConfig> routes,
        List<String> pools) {
    public HostConfig {
        listeners = List.copyOf(listeners);
        routes = List.copyOf(routes);
        pools = List.copyOf(pools);
        if (routes.isEmpty() ? dns == null || !listeners.isEmpty() : !pools.isEmpty()) {
            throw new IllegalArgumentException(pattern + ": " + routes.size() + " routes, listeners " + listeners
                    + ", pools " + pools + (dns == null ? ", no dns" : "")
                    + " (expected: routes without pools, or dns without listeners)");
        }
    }

    /** The pools that a client of this host may come to, in the order of the file. */
    public Set<String> reachablePools() {
        Set<String> reachable = new LinkedHashSet<>(pools);
        for (RouteConfig route : routes) {
            switch (route.action()) {
                case ActionConfig.ToPool(var pool, var _) -> reachable.add(pool);
                case ActionConfig.Split(var shares, var _) ->
                    shares.stream()
                            .filter(share -> share.weight() > 0)
                            .map(ActionConfig.WeightedPool::pool)
                            .forEach(reachable::add);
                case ActionConfig.RedirectTo _, ActionConfig.Respond _ -> {}
            }
        }
        return reachable;
    }
}
