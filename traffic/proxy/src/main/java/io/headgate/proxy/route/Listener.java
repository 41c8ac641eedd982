package io.headgate.proxy.route;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The compiled configuration of one address that accepts clients. Immutable; shared by all workers. */
public sealed interface Listener permits HttpListener, QuicListener, TcpListener, UdpListener {
    /** Returns the configured name, which is unique in a {@link ProxySnapshot}. */
    String name();

    /** Returns the name under which the configuration has this listener. */
    default String configuredName() {
        return name();
    }

    default boolean isUdp() {
        return this instanceof UdpListener || this instanceof QuicListener;
    }

    /** Returns the bind address. A listener whose address, name or kind changes gets new sockets. */
    InetSocketAddress bind();

    /** Returns whether {@link #bind}, which is then {@code 0.0.0.0}, excludes IPv6. */
    boolean isIpv4Only();

    /** Returns the Unix socket that the listener uses, or null. With one, {@link #bind} is a placeholder. */
    default @Nullable SocketFile socketFile() {
        return null;
    }

    /** Whether {@code other} is served by the same sockets. */
    default boolean sharesSocketsWith(Listener other) {
        return getClass() == other.getClass()
                && name().equals(other.name())
                && bind().equals(other.bind())
                && isIpv4Only() == other.isIpv4Only()
                && Objects.equals(socketPath(this), socketPath(other));
    }

    /** Returns the IP address of the sockets. A wildcard is {@code ::} if it includes IPv6, else {@code 0.0.0.0}. */
    default InetAddress socketAddress() {
        InetAddress address = bind().getAddress();
        boolean isDualStack = address.isAnyLocalAddress() && !isIpv4Only() && !(this instanceof TcpListener);
        return isDualStack ? InetAddress.ofLiteral("::") : address;
    }

    /** Returns whether both listeners have the same port on some IP address. UDP and TCP ports are separate. */
    default boolean overlaps(Listener other) {
        return hasPortOf(other)
                && (covers(socketAddress(), other.socketAddress()) || covers(other.socketAddress(), socketAddress()));
    }

    /** Returns whether both listeners are configured with the same TCP or UDP port, on any addresses. */
    default boolean hasPortOf(Listener other) {
        return socketFile() == null
                && other.socketFile() == null
                && bind().getPort() != 0
                && bind().getPort() == other.bind().getPort()
                && isUdp() == other.isUdp();
    }

    /** Returns whether a socket with this {@link #socketAddress} accepts clients on {@code address}. */
    static boolean covers(InetAddress socketAddress, InetAddress address) {
        return socketAddress.isAnyLocalAddress()
                ? socketAddress instanceof Inet6Address || address instanceof Inet4Address
                : socketAddress.equals(address);
    }

    private static @Nullable Path socketPath(Listener listener) {
        SocketFile file = listener.socketFile();
        return file == null ? null : file.path();
    }

    static void requirePositive(String name, Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw new IllegalArgumentException(name + ": " + duration + " (expected: more than 0)");
        }
    }
}
