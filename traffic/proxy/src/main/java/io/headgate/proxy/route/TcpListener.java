package io.headgate.proxy.route;

import io.headgate.http.HostTable;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.message.ClientAccess;
import io.headgate.proxy.tls.TcpTermination;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The compiled configuration of a layer 4 listener that relays TCP connections.
 *
 * @param target selects the pool of a connection
 * @param proxyProtocol the peers that begin with a PROXY header, which cannot be optional
 * @param head the timeout for reading a PROXY header and a ClientHello, before an endpoint is chosen
 * @param idle the timeout of a connection without traffic in either direction
 * @param maxConnections the limit of concurrent connections across all workers, {@code 1..}; more are closed on accept
 * @param drain how long connections may stay open after the listener is removed
 * @param tls null if TLS is not terminated
 * @param access null if all clients are allowed
 */
public record TcpListener(
        String name,
        InetSocketAddress bind,
        boolean isIpv4Only,
        @Nullable SocketFile socketFile,
        Target target,
        ProxyHeaderPolicy proxyProtocol,
        Duration head,
        Duration idle,
        int maxConnections,
        Duration drain,
        @Nullable TcpTermination tls,
        @Nullable ClientAccess access)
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

    /** Creates a listener on an IP address, without TLS and for all clients. */
    public TcpListener(
            String name,
            InetSocketAddress bind,
            Target target,
            CidrSet proxyProtocolFrom,
            Duration head,
            Duration idle,
            int maxConnections,
            Duration drain) {
        this(
                name,
                bind,
                /* isIpv4Only= */ false,
                /* socketFile= */ null,
                target,
                ProxyHeaderPolicy.listed(proxyProtocolFrom),
                head,
                idle,
                maxConnections,
                drain,
                /* tls= */ null,
                /* access= */ null);
    }

    /** The rule that selects a connection's pool. */
    public sealed interface Target {
        /** Sends all connections to the same pools. */
        record ToPools(PoolShares pools) implements Target {}

        /**
         * Selects the pools by the SNI name in the ClientHello. A connection without TLS or without SNI is looked up as
         * {@code *}. A connection that matches no pool is closed.
         */
        record ByServerName(HostTable<PoolShares> pools) implements Target {}
    }
}
