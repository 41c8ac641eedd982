package io.headgate.rollout.impact;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.HealthCheckConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.PoolConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the endpoints that a change adds, and the clients that it takes away from their endpoints. */
final class PoolComparison {
    /**
     * An endpoint to probe.
     *
     * @param site null if it is equally near to all nodes
     * @param address as in a configuration; null if only the nodes can resolve it
     */
    record Target(
            String pool, @Nullable String site, @Nullable String address) {}

    /**
     * Clients that go to other endpoints.
     *
     * @param subject the start of a sentence about the new endpoints
     * @param before empty if the clients were served by something that cannot be probed
     */
    record Switch(String subject, List<Target> before, List<Target> after) {}

    private final List<Target> added = new ArrayList<>();
    private final List<Switch> switches = new ArrayList<>();

    PoolComparison(ComparedConfig stable, ComparedConfig next, List<HostComparison.Move> moves) {
        Map<String, PoolConfig> before = probeable(stable.configuration());
        Map<String, PoolConfig> after = probeable(next.configuration());
        Map<String, Set<String>> known = new HashMap<>();
        stable.configuration().pools().forEach(pool -> known.put(pool.name(), ids(pool)));
        for (PoolConfig pool : next.configuration().pools()) {
            if (after.containsKey(pool.name())) {
                Set<String> had = known.getOrDefault(pool.name(), Set.of());
                pool.endpoints().stream()
                        .filter(endpoint -> !endpoint.drain() && !had.contains(endpoint.id()))
                        .forEach(endpoint -> added.add(target(pool, endpoint, next)));
                if (isStatic(pool) && !ids(pool).containsAll(had)) {
                    switches.add(new Switch(
                            "pool " + pool.name() + " would have",
                            targets(before.get(pool.name()), stable),
                            targets(pool, next)));
                }
            }
        }
        for (HostComparison.Move move : moves) {
            PoolConfig pool = after.get(move.to());
            if (pool != null && isStatic(pool)) {
                boolean isKnown = move.from().stream().allMatch(name -> isStatic(before.get(name)));
                switches.add(new Switch(
                        move.subject() + " would move to pool " + move.to() + ", which has",
                        move.from().stream()
                                .filter(_ -> isKnown)
                                .flatMap(name -> targets(before.get(name), stable).stream())
                                .toList(),
                        targets(pool, next)));
            }
        }
    }

    List<Target> added() {
        return added;
    }

    List<Switch> switches() {
        return switches;
    }

    private static Set<String> ids(PoolConfig pool) {
        return pool.endpoints().stream().map(EndpointConfig::id).collect(Collectors.toSet());
    }

    private static boolean isStatic(@Nullable PoolConfig pool) {
        return pool != null && pool.srvNames().isEmpty();
    }

    private static List<Target> targets(@Nullable PoolConfig pool, ComparedConfig side) {
        return pool == null || !isStatic(pool)
                ? List.of()
                : pool.endpoints().stream()
                        .filter(endpoint -> !endpoint.drain())
                        .map(endpoint -> target(pool, endpoint, side))
                        .toList();
    }

    private static Target target(PoolConfig pool, EndpointConfig endpoint, ComparedConfig side) {
        Path socket = endpoint.address().socket();
        return new Target(
                pool.name(),
                socket == null ? endpoint.site() : null,
                socket == null || side.isSocketOfNodes().test(socket)
                        ? endpoint.address().toString()
                        : null);
    }

    /** Returns the pools whose endpoints must accept a TCP connection from a node at all times, by name. */
    private static Map<String, PoolConfig> probeable(Configuration configuration) {
        Set<String> excluded = new HashSet<>();
        configuration.all(ObjectKind.SCALING).forEach(scaling -> excluded.add(scaling.pool()));
        for (ListenerConfig listener : configuration.listeners()) {
            boolean isDirect = listener instanceof ListenerConfig.Kernel kernel
                    && kernel.dataPlane() == ListenerConfig.DataPlane.DIRECT;
            if (listener instanceof ListenerConfig.Layer4 layer4
                    && (isDirect || layer4.protocol().equals("udp"))) {
                excluded.addAll(layer4.pools());
            }
        }
        return configuration.pools().stream()
                .filter(pool -> !excluded.contains(pool.name())
                        && !(pool.health() instanceof HealthCheckConfig.Udp)
                        && !(pool.health() instanceof HealthCheckConfig.Dns)
                        && pool.endpoints().stream().noneMatch(EndpointConfig::isUntrusted))
                .collect(Collectors.toMap(PoolConfig::name, pool -> pool));
    }
}
