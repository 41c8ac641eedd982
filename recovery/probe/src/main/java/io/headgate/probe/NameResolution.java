package io.headgate.probe;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * Selects how probes resolve host names: with the system resolver, with specific name servers, or to one fixed address.
 */
public sealed interface NameResolution {
    /** This machine's hosts file and name servers. */
    record OfMachine() implements NameResolution {}

    /**
     * These name servers and nobody else: the ones that the zone's owner runs, say, so that no resolver's cache is in
     * between.
     *
     * @param servers at least one; whoever answered last is asked first
     */
    record NameServers(List<InetSocketAddress> servers) implements NameResolution {
        public NameServers {
            servers = List.copyOf(servers);
            if (servers.isEmpty()) {
                throw new IllegalArgumentException("servers: none (expected: at least one)");
            }
        }
    }

    /** Every name is here, at every port: a front door that is rehearsed, or that is looked at past DNS. */
    record At(InetSocketAddress address) implements NameResolution {}
}
