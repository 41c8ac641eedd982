package io.headgate.proxy.route;

import io.headgate.http.HostTable;
import io.headgate.proxy.message.CidrSet;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The compiled configuration of a layer 4 listener that relays TCP connections unchanged.
 *
 * @param target where they go
 * @param proxyProtocolFrom peers that begin with a PROXY header, which names the client
 * @param head time for what is read before an endpoint is chosen: a PROXY header, a ClientHello
 * @param idle longest silence in both directions
 * @param maxConnections open at one time over all workers, {@code 1..}; more are closed on accept
 * @param drain how long connections may go on when the listener is no longer configured
 */
public record TcpListener(
        String name,
        InetSocketAddress bind,
        @Nullable SocketFile socketFile,
        Target target,
        CidrSet proxyProtocolFrom,
        Duration head,
        Duration idle,
        int maxConnections,
        Duration drain)
        implements Listener {

    public TcpListener {
        Objects.requireNonNull(name);
        Objects.requireNonNull(bind);
        Listener.requirePositive("head", head);
        Listener.requirePositive("idle", idle);
        if (maxConnections < 1) {
            throw new IllegalArgumentException("maxConnections: " + maxConnections + " (expected: 1..)");
        }
    }

    /** Creates a listener on an IP address. */
    public TcpListener(
            String name,
            InetSocketAddress bind,
            Target target,
            CidrSet proxyProtocolFrom,
            Duration head,
            Duration idle,
            int maxConnections,
            Duration drain) {
        this(name, bind, /* socketFile= */ null, target, proxyProtocolFrom, head, idle, maxConnections, drain);
    }

    /** How a connection finds its pool. */
    public sealed interface Target {
        /** All go to the same pools. */
        record ToPools(PoolShares pools) implements Target {}

        /**
         * The name in the ClientHello decides; what is not TLS and who names nobody count as the name {@code *}.
         * Whoever finds no pool is disconnected.
         */
        record ByServerName(HostTable<PoolShares> pools) implements Target {}
    }
}
