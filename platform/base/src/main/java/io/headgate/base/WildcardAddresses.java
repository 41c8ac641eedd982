package io.headgate.base;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Makes a wildcard address usable as a destination: {@code 0.0.0.0} means {@code 127.0.0.1}, and {@code ::} means
 * {@code ::1}, as in Linux. Java programs must not leave that to their sockets: Netty's native transport connects to
 * {@code ::1} for both, and the JDK to the address of the machine's host name. Stateless.
 */
public final class WildcardAddresses {
    private WildcardAddresses() {}

    /** Returns the loopback address of a wildcard's family, and any other address unchanged. */
    public static InetAddress toLoopback(InetAddress address) {
        return address.isAnyLocalAddress()
                ? InetAddress.ofLiteral(address instanceof Inet4Address ? "127.0.0.1" : "::1")
                : address;
    }

    /** Like {@link #toLoopback(InetAddress)}, with the port. An unresolved address is returned unchanged. */
    public static InetSocketAddress toLoopback(InetSocketAddress address) {
        return address.isUnresolved() || !address.getAddress().isAnyLocalAddress()
                ? address
                : new InetSocketAddress(toLoopback(address.getAddress()), address.getPort());
    }
}
