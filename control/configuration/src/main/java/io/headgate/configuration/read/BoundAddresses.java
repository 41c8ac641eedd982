package io.headgate.configuration.read;

import io.headgate.base.AddressText;
import io.headgate.proxy.route.SocketFile;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects overlaps between the addresses that a configuration binds. A socket on {@code [::]} accepts IPv4 too, so any
 * wildcard address takes its port on all addresses. Constant time per address. Used for one read of a configuration.
 */
public final class BoundAddresses {

    private final Map<InetSocketAddress, String> byAddress = new HashMap<>();
    private final Map<Integer, String> byPort = new HashMap<>();
    private final Map<Integer, String> byWildcardPort = new HashMap<>();

    /** Claims the address. Returns the owner and address of an earlier overlapping claim, or null if there is none. */
    public @Nullable String take(String owner, InetSocketAddress address) {
        if (address.equals(SocketFile.ADDRESS)) {
            return null; // ListenerReader compares the paths of Unix sockets
        }
        boolean wildcard = address.getAddress().isAnyLocalAddress();
        String mine = owner + ", " + shown(address);
        String earlier = byAddress.putIfAbsent(address, mine);
        if (earlier == null) {
            earlier = byWildcardPort.get(address.getPort());
        }
        if (earlier == null && wildcard) {
            earlier = byPort.get(address.getPort());
        }
        byPort.putIfAbsent(address.getPort(), mine);
        if (wildcard) {
            byWildcardPort.putIfAbsent(address.getPort(), mine);
        }
        return earlier;
    }

    /** As configurations write it: {@code 127.0.0.1:80}, {@code [::1]:80}. */
    public static String shown(InetSocketAddress address) {
        return AddressText.of(address);
    }
}
