package io.headgate.dns.rollover;

import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** The network, as {@link DelegationCheck} uses it. */
public interface DnsQuerier {
    enum Mode {
        /** To a resolver: RD and CD are set, so that a zone that fails validation can still be examined. */
        RECURSIVE,
        /** To an authoritative server: DO is set, and RD is not. */
        AUTHORITATIVE
    }

    /**
     * Sends a query, with retries and over TCP if the response is truncated, and returns the response, whatever its
     * response code.
     *
     * @throws IOException if there is none; the message is shown to the operator after the server's name
     */
    DnsMessage query(InetSocketAddress server, DnsName name, int type, Mode mode) throws IOException;

    /** Returns whether this host has a route to an address, as connecting a UDP socket shows. Sends nothing. */
    boolean hasRoute(InetAddress address);
}
