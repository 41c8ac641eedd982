package io.headgate.configuration.read;

import io.headgate.base.AddressText;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.proxy.route.SocketFile;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects overlaps between the addresses that a configuration binds. A socket on {@code [::]} accepts IPv4 too, so any
 * wildcard address but {@code ipv4:PORT} takes its port on all addresses. Constant time per address. Used for one read
 * of a configuration.
 */
public final class BoundAddresses {

    private final Map<InetSocketAddress, String> byAddress = new HashMap<>();

    private record Port(int number, boolean isIpv6) {}

    private final Map<Port, String> byPort = new HashMap<>();
    private final Map<Port, String> byWildcardPort = new HashMap<>();

    /** Claims the address. Returns the owner and address of an earlier overlapping claim, or null if there is none. */
    public @Nullable String take(String owner, InetSocketAddress address) {
        return take(owner + ", " + shown(address), address, /* isIpv4Only= */ false);
    }

    /** Like {@link #take(String, InetSocketAddress)}, for a listener. */
    public @Nullable String take(ListenerConfig listener) {
        return take("listeners." + listener.name() + ", " + listener.address(), listener.bind(), listener.isIpv4Only());
    }

    /** Like {@link #take(ListenerConfig)}, for the UDP port of a listener with HTTP/3. */
    public @Nullable String takeForHttp3(ListenerConfig listener) {
        String claim = "listeners." + listener.name() + ".http3, " + listener.address();
        return take(claim, listener.bind(), listener.isIpv4Only());
    }

    private @Nullable String take(String claim, InetSocketAddress address, boolean isIpv4Only) {
        if (address.equals(SocketFile.ADDRESS)) {
            return null; // ListenerReader compares the paths of Unix sockets
        }
        boolean wildcard = address.getAddress().isAnyLocalAddress();
        boolean isIpv6 = address.getAddress() instanceof Inet6Address;
        var own = new Port(address.getPort(), isIpv6);
        List<Port> ports = wildcard && !isIpv4Only ? List.of(own, new Port(own.number(), !isIpv6)) : List.of(own);
        String earlier = byAddress.putIfAbsent(address, claim);
        for (Port port : ports) {
            if (earlier == null) {
                earlier = byWildcardPort.get(port);
            }
            if (earlier == null && wildcard) {
                earlier = byPort.get(port);
            }
            byPort.putIfAbsent(port, claim);
            if (wildcard) {
                byWildcardPort.putIfAbsent(port, claim);
            }
        }
        return earlier;
    }

    /** As configurations write it: {@code 127.0.0.1:80}, {@code [::1]:80}. */
    public static String shown(InetSocketAddress address) {
        return AddressText.of(address);
    }
}
