package io.headgate.proxy.upstream;

import io.headgate.balance.WriterTie;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The compiled ties of a configuration. Immutable; shared by all workers.
 *
 * @param initialWriters by data store, the writer's site while none is recorded
 * @param byRoute for requests that began before a reload tied their route
 */
public record TieTable(
        Map<String, String> initialWriters, Map<String, WriterTie> byPool, Map<RouteToPool, WriterTie> byRoute) {
    public static final TieTable NONE = new TieTable(Map.of(), Map.of(), Map.of());

    /** The names of a route and of one of its pools. */
    public record RouteToPool(String host, String route, String pool) {}

    public TieTable {
        initialWriters = Map.copyOf(initialWriters);
        byPool = Map.copyOf(byPool);
        byRoute = Map.copyOf(byRoute);
    }

    /** Returns the names of the pools that get any tied traffic. */
    public Set<String> pools() {
        Set<String> names = new HashSet<>(byPool.keySet());
        for (RouteToPool route : byRoute.keySet()) {
            names.add(route.pool());
        }
        return names;
    }
}
