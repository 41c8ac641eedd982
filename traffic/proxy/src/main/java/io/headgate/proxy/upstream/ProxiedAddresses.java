package io.headgate.proxy.upstream;

import io.headgate.preamble.ProxyProtocolHeader;
import io.headgate.proxy.message.RequestOrigin;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;

/** The addresses of a client's connection, as a PROXY protocol header reports them to an HTTP endpoint. */
public record ProxiedAddresses(InetSocketAddress source, InetSocketAddress destination) {
    private static final InetSocketAddress NO_ADDRESS = new InetSocketAddress(InetAddress.ofLiteral("0.0.0.0"), 0);

    /** Returns those of the request that was read last. A client that a trusted proxy reports has the port 0. */
    public static ProxiedAddresses of(RequestOrigin client, InetSocketAddress peer, InetSocketAddress local) {
        try {
            return new ProxiedAddresses(
                    client.isPeer() ? peer : new InetSocketAddress(InetAddress.getByAddress(client.address()), 0),
                    local);
        } catch (UnknownHostException impossible) {
            throw new AssertionError(impossible);
        }
    }

    byte[] header(ProxyProtocolHeader.Version version) {
        return ProxyProtocolHeader.write(version, source, destination);
    }

    /** Returns the header of a connection that belongs to no client. A Unix socket has placeholders as addresses. */
    public static byte[] ownHeader(ProxyProtocolHeader.Version version, SocketAddress local, SocketAddress remote) {
        return local instanceof InetSocketAddress from && remote instanceof InetSocketAddress to
                ? ProxyProtocolHeader.writeOwn(version, from, to)
                : ProxyProtocolHeader.writeOwn(version, NO_ADDRESS, NO_ADDRESS);
    }
}
