package io.headgate.node.dnssec;

import io.headgate.base.ErrorText;
import io.headgate.dns.rollover.DnsQuerier;
import io.headgate.dns.server.DnsClient;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.OutgoingQuery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;

/** Sends the queries of a delegation check. Blocks; stateless. */
final class NetworkQuerier implements DnsQuerier {
    private static final int DNS_PORT = 53;

    @Override
    public DnsMessage query(InetSocketAddress server, DnsName name, int type, Mode mode) throws IOException {
        OutgoingQuery plain = OutgoingQuery.of(name, type);
        OutgoingQuery query = switch (mode) {
            case RECURSIVE -> plain.withRecursion().withoutValidation();
            case AUTHORITATIVE -> plain.withDnssec();
        };
        try {
            return DnsClient.DEFAULT.query(server, query);
        } catch (PortUnreachableException e) {
            throw new IOException("no server listens there", e);
        } catch (IOException e) {
            throw new IOException(ErrorText.of(e), e);
        }
    }

    @Override
    public boolean hasRoute(InetAddress address) {
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.connect(new InetSocketAddress(address, DNS_PORT));
            return true;
        } catch (IOException | UnsupportedAddressTypeException _) {
            return false;
        }
    }
}
