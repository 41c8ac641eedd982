package io.headgate.proxy.route;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The compiled configuration of one address that accepts clients. Immutable; shared by all workers. */
public sealed interface Listener permits HttpListener, TcpListener, UdpListener {
    /** Returns the configured name, which is unique in a {@link ProxySnapshot}. */
    String name();

    /** Returns the bind address. A listener whose address, name or kind changes is closed and reopened. */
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
