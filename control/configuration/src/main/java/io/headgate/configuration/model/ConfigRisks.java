package io.headgate.configuration.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the hosts that a valid configuration leaves without an endpoint or a site for new clients. Stateless. */
public final class ConfigRisks {

    private ConfigRisks() {}

    /**
     * One sentence for each host without an endpoint for new clients or a site to send them to, and one if no site is
     * left at all or nothing accepts clients.
     */
    public static List<String> of(Configuration configuration) {
        List<String> found = new ArrayList<>();
        if (configuration.listeners().isEmpty() && configuration.dns() == null) {
            found.add("no listener and no dns is left: only Kubernetes controllers can serve this configuration");
        }
        List<SiteConfig> sites = configuration.sites();
        Set<String> open = sites.stream()
                .filter(site -> !site.isDrained())
                .map(SiteConfig::name)
                .collect(Collectors.toSet());
        if (!sites.isEmpty() && open.isEmpty()) {
            found.add("every site is drained: DNS has nowhere to send new clients");
        }
        for (HostConfig host : configuration.hosts()) {
            if (!open.isEmpty()
                    && host.dns() != null
                    && Collections.disjoint(open, host.dns().policy().sites())) {
                found.add("host " + host.pattern() + ": all its sites are drained ("
                        + String.join(", ", host.dns().policy().sites()) + "): DNS has nowhere to send new clients");
            }
            Set<String> pools = host.reachablePools();
            // A pool without any is asleep, and wakes for the first client.
            boolean isDead = !pools.isEmpty()
                    && pools.stream()
                            .flatMap(pool -> configuration.pool(pool).stream())
                            .allMatch(pool -> !pool.endpoints().isEmpty()
                                    && pool.srvNames().stream().allMatch(PoolConfig.SrvName::drain)
                                    && pool.endpoints().stream().allMatch(EndpointConfig::drain));
            if (isDead) {
                found.add("host " + host.pattern() + ": no endpoint of " + String.join(", ", pools)
                        + " takes new clients");
            }
        }
        return found;
    }
}
