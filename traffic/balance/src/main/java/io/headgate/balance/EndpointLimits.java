package io.headgate.balance;

/**
 * The limits on connections and requests from one node to one endpoint.
 *
 * @param connections open connections, at least 1; for the owner of the connections, the balancer does not count them
 * @param pending requests waiting for a connection, 0 or more; likewise for the owner of the connections
 * @param requests requests in flight, at least 1; an endpoint that has as many is passed over by {@link Balancer#pick}
 * @param exempt tunnels, TCP connections and slow clients that count towards none of the other limits, 0 or more
 */
public record EndpointLimits(int connections, int pending, int requests, int exempt) {
    private static final ValidRange AT_LEAST_ONE = new ValidRange(1, Integer.MAX_VALUE);
    private static final ValidRange AT_LEAST_ZERO = new ValidRange(0, Integer.MAX_VALUE);

    /** As good as no limits. */
    public static final EndpointLimits UNLIMITED =
            new EndpointLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

    public EndpointLimits {
        AT_LEAST_ONE.check("connections", connections);
        AT_LEAST_ZERO.check("pending", pending);
        AT_LEAST_ONE.check("requests", requests);
        AT_LEAST_ZERO.check("exempt", exempt);
    }

    /** Creates limits towards which everything counts. */
    public EndpointLimits(int connections, int pending, int requests) {
        this(connections, pending, requests, /* exempt= */ 0);
    }
}
