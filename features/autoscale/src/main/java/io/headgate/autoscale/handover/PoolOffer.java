package io.headgate.autoscale.handover;

import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.PoolConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints that the newest process of a node serves, for a replaced one.
 *
 * @param pools by name. A pool that is missing gets no more replicas
 * @param paused the activation queues whose requests can wake no target
 */
public record PoolOffer(Map<String, List<Endpoint>> pools, Set<String> paused) {
    static final PoolOffer NONE = new PoolOffer(Map.of(), Set.of());

    public PoolOffer {
        pools = Map.copyOf(pools);
        paused = Set.copyOf(paused);
    }

    /** The stored form of an {@link EndpointConfig}. */
    public record Endpoint(
            String host,
            int port,
            @Nullable String socket,
            @Nullable String site,
            int weight,
            boolean drain,
            int backupLevel,
            @Nullable Integer healthPort,
            boolean untrusted) {
        static Endpoint of(EndpointConfig config) {
            Path socket = config.address().socket();
            return new Endpoint(
                    config.address().host(),
                    config.address().port(),
                    socket == null ? null : socket.toString(),
                    config.site(),
                    config.weight(),
                    config.drain(),
                    config.backupLevel(),
                    config.healthPort(),
                    config.isUntrusted());
        }

        /** Returns it as an endpoint of a pool. */
        public EndpointConfig in(PoolConfig pool) {
            return new EndpointConfig(
                    pool.source(), address(), site, weight, drain, backupLevel, healthPort, untrusted);
        }

        private EndpointAddress address() {
            return new EndpointAddress(host, port, socket == null ? null : Path.of(socket));
        }
    }

    /** Offers the endpoints that these pools have. */
    public static PoolOffer of(List<PoolConfig> served, Set<String> paused) {
        return new PoolOffer(
                served.stream()
                        .collect(Collectors.toMap(
                                PoolConfig::name,
                                pool -> pool.endpoints().stream()
                                        .map(Endpoint::of)
                                        .toList())),
                paused);
    }

    Set<String> addresses() {
        return pools.values().stream()
                .flatMap(List::stream)
                .map(endpoint -> EndpointConfig.id(endpoint.address(), /* site= */ null))
                .collect(Collectors.toSet());
    }
}
