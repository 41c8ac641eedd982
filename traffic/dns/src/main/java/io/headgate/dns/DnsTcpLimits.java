package io.headgate.dns;

import java.time.Duration;

/**
 * The connection limits and timeouts of DNS over TCP (RFC 7766, section 6.2), for all listen addresses together.
 *
 * @param connections open at one time, {@code 1..1_000_000}; for one more another one is closed
 * @param connectionsPerClient of these from one IPv4 address or one IPv6 /64, {@code 1..1_000_000}
 * @param idle how long a connection may stay between two queries
 * @param read how long a query may take from its first octet to its last
 * @param write how long a client may take to make room for more responses
 */
public record DnsTcpLimits(int connections, int connectionsPerClient, Duration idle, Duration read, Duration write) {
    /**
     * 10,000 connections, 1,000 from one client, 10 s, 5 s, 10 s. A resolver that serves a whole network opens hundreds
     * at once when it is told to ask over TCP.
     */
    public static final DnsTcpLimits DEFAULT = of(10_000, 1_000);

    /** The most that either limit can be. */
    public static final int MOST_CONNECTIONS = 1_000_000;

    /** Checks ranges. */
    public DnsTcpLimits {
        within("connections", connections);
        within("connections per client", connectionsPerClient);
        positive("idle", idle);
        positive("read", read);
        positive("write", write);
    }

    /** These limits, with the times that clients are given by default. */
    public static DnsTcpLimits of(int connections, int connectionsPerClient) {
        return new DnsTcpLimits(
                connections,
                connectionsPerClient,
                Duration.ofSeconds(10),
                Duration.ofSeconds(5),
                Duration.ofSeconds(10));
    }

    private static void within(String what, int value) {
        if (value < 1 || value > MOST_CONNECTIONS) {
            throw new IllegalArgumentException(what + ": " + value + " (expected: 1.." + MOST_CONNECTIONS + ")");
        }
    }

    private static void positive(String what, Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(what + ": " + value + " (expected: more than 0)");
        }
    }
}
