package io.headgate.failover;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;

/**
 * The directory, network namespace and listen address for a copy of a data store.
 *
 * @param folder for its files; the copy makes a folder of its own there
 * @param within words before a command that run it in a network namespace, such as {@code ip netns exec drill}; none
 *     for this machine's own network, where only loopback is listened on
 * @param address what it listens on, a numeric address
 * @param port 0 for one that is free; the store's usual one in a namespace, where applications expect it
 */
public record CopyPlacement(Path folder, List<String> within, String address, int port) {
    private static final int MOST_PORT = 65_535;

    public CopyPlacement {
        within = List.copyOf(within);
        if (port < 0 || port > MOST_PORT) {
            throw new IllegalArgumentException("port: " + port + " (expected: 0.." + MOST_PORT + ")");
        }
        InetAddress numeric = InetAddress.ofLiteral(address);
        if (within.isEmpty() && !numeric.isLoopbackAddress()) {
            throw new IllegalArgumentException("the copy cannot listen on " + address
                    + ": it holds production data, so outside a sandbox it must use a loopback address");
        }
    }

    /** On loopback, at a port that is free. */
    public static CopyPlacement onLoopback(Path folder) {
        return new CopyPlacement(folder, List.of(), "127.0.0.1", 0);
    }
}
