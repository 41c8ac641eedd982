package io.headgate.rollout.analysis;

import io.headgate.base.AddressText;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.proxy.route.Listener;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * An address at which a listener or the DNS server accepts clients.
 *
 * @param port such as {@code TCP port 443}, or the address of a Unix socket
 * @param ip as in {@link Listener#socketAddress}; null for a Unix socket
 */
public record BoundAddress(String port, @Nullable InetAddress ip) {
    private static final InetAddress ALL_ADDRESSES = InetAddress.ofLiteral("::");

    public static BoundAddress of(ListenerConfig listener) {
        if (listener.socketFile() != null) {
            return new BoundAddress(listener.address(), /* ip= */ null);
        }
        String protocol = listener.protocol().equals("udp") ? "UDP" : "TCP";
        InetAddress ip = listener.bind().getAddress();
        boolean isDualStack =
                ip.isAnyLocalAddress() && !listener.isIpv4Only() && !(listener instanceof ListenerConfig.Tcp);
        return new BoundAddress(protocol + " port " + listener.bind().getPort(), isDualStack ? ALL_ADDRESSES : ip);
    }

    public static BoundAddress ofDns(InetSocketAddress bind) {
        InetAddress ip = bind.getAddress();
        return new BoundAddress("DNS port " + bind.getPort(), ip.isAnyLocalAddress() ? ALL_ADDRESSES : ip);
    }

    /** Returns what its clients can no longer reach if only {@code next} are bound, or null. */
    public @Nullable String lostIn(Collection<BoundAddress> next) {
        if (next.stream().anyMatch(other -> other.covers(this))) {
            return null;
        }
        if (ip == null || next.stream().noneMatch(other -> other.port.equals(port))) {
            return port;
        }
        return port + " on " + (ip.isAnyLocalAddress() ? "some addresses" : AddressText.of(ip));
    }

    private boolean covers(BoundAddress other) {
        return port.equals(other.port) && (ip == null || other.ip == null || Listener.covers(ip, other.ip));
    }
}
