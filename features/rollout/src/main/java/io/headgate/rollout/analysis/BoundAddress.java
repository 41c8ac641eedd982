package io.headgate.rollout.analysis;

import io.headgate.base.AddressText;
import io.headgate.configuration.model.ListenerConfig;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * An address at which a listener or the DNS server accepts clients.
 *
 * @param port such as {@code TCP port 443}, or the address of a Unix socket
 * @param ip null for a Unix socket
 */
public record BoundAddress(String port, @Nullable InetAddress ip, boolean isIpv4Only) {
    public static BoundAddress of(ListenerConfig listener) {
        if (listener.socketFile() != null) {
            return new BoundAddress(listener.address(), /* ip= */ null, /* isIpv4Only= */ false);
        }
        String protocol = listener.protocol().equals("udp") ? "UDP" : "TCP";
        return new BoundAddress(
                protocol + " port " + listener.bind().getPort(), listener.bind().getAddress(), listener.isIpv4Only());
    }

    public static BoundAddress ofDns(InetSocketAddress bind) {
        return new BoundAddress("DNS port " + bind.getPort(), bind.getAddress(), /* isIpv4Only= */ false);
    }

    /** Returns what its clients can no longer reach if only {@code next} are bound, or null. */
    public @Nullable String lostIn(Collection<BoundAddress> next) {
        if (next.contains(this) || next.stream().anyMatch(other -> other.covers(this))) {
            return null;
        }
        if (ip == null || next.stream().noneMatch(other -> other.port.equals(port))) {
            return port;
        }
        return port + " on " + (ip.isAnyLocalAddress() ? "some addresses" : AddressText.of(ip));
    }

    private boolean covers(BoundAddress other) {
        return port.equals(other.port) && isWildcard() && !(isIpv4Only && other.acceptsIpv6());
    }

    private boolean isWildcard() {
        return ip != null && ip.isAnyLocalAddress();
    }

    private boolean acceptsIpv6() {
        return ip instanceof Inet6Address || (isWildcard() && !isIpv4Only);
    }
}
