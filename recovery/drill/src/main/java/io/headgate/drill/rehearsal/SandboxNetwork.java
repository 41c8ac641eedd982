package io.headgate.drill.rehearsal;

import io.headgate.base.IpNetwork;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.stores.DataStores;
import io.headgate.sandbox.model.SandboxSettings;
import io.headgate.store.Store;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The names and addresses in a rehearsal's sandbox: those that the target site has in production.
 *
 * @param store keeps the epochs of data stores
 */
record SandboxNetwork(DrillPlan plan, ProxyConfigSnapshot doors, Store store) {
    SandboxSettings settings(Path folder, Path copies) {
        Map<String, List<InetAddress>> names =
                new HashMap<>(plan.site(plan.to()).names());
        List<InetAddress> clients = doors.addresses(plan.to());
        plan.services().forEach(service -> service.hosts().forEach(host -> names.put(host, clients)));
        return new SandboxSettings(
                folder, names, List.copyOf(addresses()), Map.of(plan.from(), gone()), plan.answers(), List.of(copies));
    }

    /** Returns the addresses that are gone after a failover. */
    private List<IpNetwork> gone() {
        Set<InetAddress> there = new LinkedHashSet<>(doors.addresses(plan.from()));
        endpoints(plan.from(), there);
        Set<InetAddress> remaining = addresses();
        // Loopback addresses need not be created, and those that the target site uses too are not gone.
        remaining.addAll(doors.addresses(plan.to()));
        endpoints(plan.to(), remaining);
        there.removeAll(remaining);
        List<IpNetwork> all = new ArrayList<>(plan.site(plan.from()).networks());
        there.forEach(address -> all.add(IpNetwork.of(address)));
        return all;
    }

    private void endpoints(String site, Set<InetAddress> all) {
        for (PoolConfig pool : doors.configuration().pools()) {
            for (EndpointConfig endpoint : pool.endpoints()) {
                if (Objects.equals(endpoint.site(), site) && !endpoint.address().isSocket()) {
                    add(endpoint.address().host(), all);
                }
            }
        }
    }

    /** Returns every address that the target site listens on in production. */
    private Set<InetAddress> addresses() {
        Set<InetAddress> all = new LinkedHashSet<>(doors.addresses(plan.to()));
        for (ListenerConfig listener : doors.configuration().listeners()) {
            all.add(listener.bind().getAddress());
        }
        DnsConfig dns = doors.configuration().dns();
        if (dns != null) {
            dns.bind().forEach(bind -> all.add(bind.getAddress()));
        }
        endpoints(plan.to(), all);
        plan.stores().keySet().forEach(name -> add(place(name).getHostString(), all));
        all.removeIf(address -> address.isAnyLocalAddress() || address.isLoopbackAddress());
        return all;
    }

    static void add(String host, Set<InetAddress> all) {
        try {
            all.add(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException _) {
            // A host name, whose address is in the plan.
        }
    }

    /** Returns the address at which the target site's applications reach a data store. */
    InetSocketAddress place(String name) {
        DataStoreSpec spec = Objects.requireNonNull(plan.stores().get(name));
        return switch (spec) {
            case DataStoreSpec.Postgres _, DataStoreSpec.Patroni _ -> {
                try (DataStore data = DataStores.open(name, spec, store)) {
                    yield data.clientAddress(plan.to())
                            .map(address -> numeric(address.getHostString(), address.getPort()))
                            .orElse(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                }
            }
            case DataStoreSpec.Headgate headgate -> {
                List<URI> there = headgate.endpoints().getOrDefault(plan.to(), List.of());
                yield there.isEmpty()
                        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)
                        : numeric(there.getFirst().getHost(), there.getFirst().getPort());
            }
            case DataStoreSpec.Commands _ -> new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        };
    }

    private InetSocketAddress numeric(String host, int port) {
        List<InetAddress> named = plan.site(plan.to()).names().get(host);
        if (named != null && !named.isEmpty()) {
            return new InetSocketAddress(named.getFirst(), port);
        }
        try {
            return new InetSocketAddress(InetAddress.ofLiteral(host), port);
        } catch (IllegalArgumentException _) {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        }
    }

    /** Returns the proxy's first HTTP listener; null if it has none. */
    @Nullable
    InetSocketAddress door() {
        return doors.configuration().listeners().stream()
                .filter(listener -> listener instanceof ListenerConfig.Http && listener.socketFile() == null)
                .map(listener -> at(listener.bind().getPort()))
                .findFirst()
                .orElse(null);
    }

    /** Returns the proxy's address as clients of the target site see it. */
    InetSocketAddress at(int port) {
        List<InetAddress> there = doors.addresses(plan.to());
        return new InetSocketAddress(there.isEmpty() ? InetAddress.getLoopbackAddress() : there.getFirst(), port);
    }
}
