package io.headgate.proxy.stats;

import io.headgate.balance.EndpointView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The counters of all workers, summed. Each worker adds its own in turn, at one instant per worker; then the requesting
 * thread reads them.
 */
public final class ProxyStats {
    private final Map<String, ListenerStats> listeners = new TreeMap<>();
    private final Map<String, Map<String, RouteStats>> routes = new TreeMap<>();
    private final Map<String, Map<String, EndpointStats>> endpoints = new TreeMap<>();
    private final Map<String, PoolView> pools = new TreeMap<>();
    private long connectionErrors;

    /**
     * The state of a pool's balancer.
     *
     * @param workers the number of workers, which all use that balancer
     * @param endpoints one view per endpoint, in the pool's order
     */
    public record PoolView(int workers, boolean inPanic, int available, List<EndpointView> endpoints) {}

    public ListenerStats listener(String name) {
        return listeners.computeIfAbsent(name, _ -> new ListenerStats());
    }

    public RouteStats route(String host, String route) {
        return routes.computeIfAbsent(host, _ -> new TreeMap<>()).computeIfAbsent(route, _ -> new RouteStats());
    }

    public EndpointStats endpoint(String pool, String endpoint) {
        return endpoints
                .computeIfAbsent(pool, _ -> new TreeMap<>())
                .computeIfAbsent(endpoint, _ -> new EndpointStats());
    }

    public void addPool(String name, PoolView view) {
        pools.put(name, view);
    }

    public void addConnectionErrors(long count) {
        connectionErrors += count;
    }

    /** Returns the counters by listener name, including removed listeners that still have connections. */
    public Map<String, ListenerStats> listeners() {
        return listeners;
    }

    /** Returns the counters by host pattern and route name, for configured routes that have received a request. */
    public Map<String, Map<String, RouteStats>> routes() {
        return routes;
    }

    /** Returns the counters by pool name and endpoint id, including removed endpoints that are still in use. */
    public Map<String, Map<String, EndpointStats>> endpoints() {
        return endpoints;
    }

    /** By pool name. */
    public Map<String, PoolView> pools() {
        return pools;
    }

    /** Unexpected errors on connections. */
    public long connectionErrors() {
        return connectionErrors;
    }
}
