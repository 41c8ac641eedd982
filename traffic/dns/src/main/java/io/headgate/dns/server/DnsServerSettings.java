package io.headgate.dns.server;

import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.DnsTcpLimits;
import io.headgate.dns.ResponderSettings;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;

/**
 * The listen addresses, limits and zone data with which a {@link DnsServer} is configured.
 *
 * @param addresses each is bound for UDP and for TCP; none twice, none of them the wildcard: a response has to leave
 *     from the address that was asked, and a socket on the wildcard does not tell which one that was
 * @param responder how queries are answered; its rate limit holds for all workers together
 * @param tcp what clients may take up
 * @param snapshot what is answered from
 */
public record DnsServerSettings(
        List<InetSocketAddress> addresses, ResponderSettings responder, DnsTcpLimits tcp, DnsSnapshot snapshot) {
    /** Checks addresses. */
    public DnsServerSettings {
        addresses = List.copyOf(addresses);
        for (InetSocketAddress address : addresses) {
            if (address.isUnresolved() || address.getAddress().isAnyLocalAddress()) {
                throw new IllegalArgumentException("cannot listen on " + address
                        + ". Use a specific address of this machine, because responses must come from the"
                        + " queried address.");
            }
        }
        if (new HashSet<>(addresses).size() != addresses.size()) {
            throw new IllegalArgumentException("duplicate listen address in " + addresses);
        }
    }
}
