package io.headgate.configuration;

import io.headgate.balance.BalancerPlan;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.proxy.resolve.HostNameResolver;
import io.headgate.proxy.resolve.ResolvedService;
import io.headgate.proxy.resolve.ServiceTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Follows the SRV names of pools, and turns their targets into endpoints. Confined to one thread at a time. */
final class SrvEndpoints {
    /** The time that a new configuration waits for its new names, so that their pools do not start empty. */
    private static final Duration FIRST_LOOKUPS = Duration.ofSeconds(1);

    private final HostNameResolver resolver;
    private final Map<String, ResolvedService> services = new HashMap<>();
    /** The targets at the last {@link #poll}, by name. */
    private Map<String, List<ServiceTarget>> polled = Map.of();

    SrvEndpoints(HostNameResolver resolver) {
        this.resolver = resolver;
    }

    private static Set<String> names(Configuration configuration) {
        return configuration.pools().stream()
                .flatMap(pool -> pool.srvNames().stream())
                .map(PoolConfig.SrvName::name)
                .collect(Collectors.toSet());
    }

    /** Looks up the new names of a configuration together, and waits briefly for the results. */
    void discover(Configuration configuration) {
        List<ResolvedService> added = new ArrayList<>();
        for (String name : names(configuration)) {
            if (!services.containsKey(name)) {
                added.add(service(name));
                added.getLast().refreshIfDue();
            }
        }
        long deadlineNanos = System.nanoTime() + FIRST_LOOKUPS.toNanos();
        try {
            for (ResolvedService service : added) {
                service.awaitFirstLookup(deadlineNanos);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private ResolvedService service(String name) {
        return services.computeIfAbsent(name, resolver::service);
    }

    /** Returns {@code others}, followed by those targets of the pool's names that are not among them. */
    List<EndpointConfig> addTo(List<EndpointConfig> others, PoolConfig pool) {
        Map<EndpointAddress, EndpointConfig> all = new LinkedHashMap<>();
        others.forEach(endpoint -> all.put(endpoint.address(), endpoint));
        for (PoolConfig.SrvName srv : pool.srvNames()) {
            for (ServiceTarget target : service(srv.name()).targets()) {
                var address = new EndpointAddress(target.host(), target.port());
                int level = Math.min(srv.backupLevel() + target.rank(), EndpointConfig.BACKUP_LEVEL.max());
                all.putIfAbsent(
                        address,
                        new EndpointConfig(
                                srv.source(),
                                address,
                                srv.site(),
                                target.weight(),
                                srv.drain(),
                                level,
                                srv.healthPort()));
            }
        }
        return all.values().stream().limit(BalancerPlan.MAX_ENDPOINTS).toList();
    }

    /**
     * Starts the lookups that are due, and forgets the names that the active configuration does not have.
     *
     * @return whether any targets have changed since the last call
     */
    boolean poll(Configuration active) {
        services.keySet().retainAll(names(active));
        Map<String, List<ServiceTarget>> before = polled;
        Map<String, List<ServiceTarget>> now = new HashMap<>();
        services.forEach((name, service) -> {
            now.put(name, service.targets());
            service.refreshIfDue();
        });
        polled = now;
        return !now.equals(before);
    }
}
