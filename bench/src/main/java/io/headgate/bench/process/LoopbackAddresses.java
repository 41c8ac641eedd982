package io.headgate.bench.process;

import java.net.InetAddress;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Provides additional loopback addresses for more connections than one address has ports: Linux allows about 28,000
 * between two addresses for one destination port. Stateless.
 */
public final class LoopbackAddresses {
    private static final int CONNECTIONS_OF_ONE = 20_000;

    private LoopbackAddresses() {}

    /** Where the client's connection of that number, from 0 on, comes from. */
    public static InetAddress client(int connection) {
        return InetAddress.ofLiteral("127.0.1." + (1 + connection / CONNECTIONS_OF_ONE));
    }

    /**
     * Servers that can take so many connections from one address.
     *
     * @param format of one, with {@code %s} for address and port
     */
    public static String list(int connections, int port, String format, String separator) {
        return IntStream.rangeClosed(0, (connections - 1) / CONNECTIONS_OF_ONE)
                .mapToObj(server -> format.formatted("127.0.0." + (1 + server) + ":" + port))
                .collect(Collectors.joining(separator));
    }
}
