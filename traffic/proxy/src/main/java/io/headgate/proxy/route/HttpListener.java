package io.headgate.proxy.route;

import io.headgate.http.HeadLimits;
import io.headgate.http.HostTable;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.message.ForwardingTrust;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestOrigin;
import io.headgate.proxy.tls.HostTls;
import io.headgate.proxy.tls.ServerNameTable;
import io.headgate.proxy.tls.ServerTls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The compiled configuration of an HTTP or HTTPS listener, with its virtual hosts and their routes.
 *
 * @param tls certificates, or null for clear text
 * @param headLimits the size limits of a request head
 * @param maxConnections the limit of concurrent connections across all workers, {@code 1..}; more are closed on accept
 * @param http2Streams the limit of concurrent streams on one HTTP/2 connection, {@code 1..}; 0 disables HTTP/2
 * @param http3Streams the same for HTTP/3, which needs {@code tls} and an IP address
 * @param timeouts see {@link Timeouts}
 * @param trusted peers whose {@code X-Forwarded-*}, {@code Forwarded} and {@code X-Request-Id} are accepted
 * @param proxyProtocol the peers that begin with a PROXY header
 * @param redirect the response to requests that did not arrive over HTTPS; null to route them or, with
 *     {@code tls}, to close their connection
 * @param hosts the virtual hosts by name
 * @param externalPort the port that clients connect to, if it is translated to that of {@code bind}; else 0
 * @param passthrough relays the connections for the SNI names that {@code tls} passes through; null if there are none
 * @param dropsUnderscores whether only request headers whose names are letters, digits and hyphens are kept
 * @param forwarding the headers of trusted peers that are used, and not only passed on
 * @param errorPages by status, the bodies of errors for requests that have no route or cannot be read
 */
public record HttpListener(
        String name,
        InetSocketAddress bind,
        boolean isIpv4Only,
        @Nullable SocketFile socketFile,
        @Nullable ServerTls tls,
        HeadLimits headLimits,
        int maxConnections,
        int http2Streams,
        int http3Streams,
        Timeouts timeouts,
        CidrSet trusted,
        ProxyHeaderPolicy proxyProtocol,
        RouteAction.@Nullable Redirect redirect,
        HostTable<VirtualHost> hosts,
        int externalPort,
        @Nullable TcpListener passthrough,
        boolean dropsUnderscores,
        ForwardingTrust forwarding,
        Map<Integer, RouteAction.Respond> errorPages)
        implements Listener {

    public HttpListener {
        Objects.requireNonNull(name);
        Objects.requireNonNull(bind);
        Objects.requireNonNull(hosts);
        errorPages = Map.copyOf(errorPages);
        if (maxConnections < 1) {
            throw new IllegalArgumentException("maxConnections: " + maxConnections + " (expected: 1..)");
        }
        if (http2Streams < 0) {
            throw new IllegalArgumentException("http2Streams: " + http2Streams + " (expected: 0..)");
        }
        if (http3Streams < 0 || (http3Streams > 0 && (tls == null || socketFile != null))) {
            throw new IllegalArgumentException(
                    "http3Streams: " + http3Streams + " (expected: 0, or more with TLS on an IP address)");
        }
    }

    /** Creates a listener on an IP address. */
    public HttpListener(
            String name,
            InetSocketAddress bind,
            @Nullable ServerTls tls,
            HeadLimits headLimits,
            int maxConnections,
            int http2Streams,
            Timeouts timeouts,
            CidrSet trusted,
            boolean proxyProtocol,
            RouteAction.@Nullable Redirect redirect,
            HostTable<VirtualHost> hosts) {
        this(
                name,
                bind,
                /* isIpv4Only= */ false,
                /* socketFile= */ null,
                tls,
                headLimits,
                maxConnections,
                http2Streams,
                /* http3Streams= */ 0,
                timeouts,
                trusted,
                proxyProtocol ? ProxyHeaderPolicy.listed(trusted) : ProxyHeaderPolicy.OFF,
                redirect,
                hosts,
                /* externalPort= */ 0,
                /* passthrough= */ null,
                /* dropsUnderscores= */ false,
                ForwardingTrust.DEFAULT,
                /* errorPages= */ Map.of());
    }

    /** Returns the response to a request that has no route or cannot be read, with the page for its status, if any. */
    public LocalResponse withErrorPage(LocalResponse response) {
        RouteAction.Respond page = errorPages.isEmpty() ? null : errorPages.get(response.status());
        return page == null ? response : response.withBody(page.contentType(), page.body());
    }

    /** Returns the UDP side of this listener, or null without HTTP/3. */
    public @Nullable QuicListener quic() {
        return http3Streams == 0 ? null : new QuicListener(name, bind, isIpv4Only);
    }

    /** Returns the origin for the requests of one connection. */
    public RequestOrigin origin(InetAddress peer, boolean isSecure) {
        return new RequestOrigin(peer, isSecure, trusted, externalPort, forwarding);
    }

    /** Returns the settings for individual SNI names. */
    public ServerNameTable serverNames() {
        return tls == null ? ServerNameTable.EMPTY : tls.names();
    }

    /** Returns the TLS settings of the host that an SNI name selects, or null if it selects none. */
    public @Nullable HostTls hostTls(String serverName) {
        byte[] bytes = serverName.getBytes(StandardCharsets.US_ASCII);
        VirtualHost host = hosts.find(bytes, 0, bytes.length);
        return host == null ? null : host.tls();
    }

    /** Returns {@code http} or {@code https}, as in {@code X-Forwarded-Proto}. */
    public String scheme() {
        return tls == null ? "http" : "https";
    }

    /**
     * The timeouts of client connections.
     *
     * @param head from a head's first byte to its last; also for a TLS handshake
     * @param idle between two requests on a kept-alive connection
     * @param body longest gap between two reads of a request body; a client that does not read its response is given
     *     ten times as long, because a receiver's window opens in large steps
     */
    public record Timeouts(Duration head, Duration idle, Duration body) {
        public static final Timeouts DEFAULT =
                new Timeouts(Duration.ofSeconds(10), Duration.ofSeconds(60), Duration.ofSeconds(30));

        public Timeouts {
            Listener.requirePositive("head", head);
            Listener.requirePositive("idle", idle);
            Listener.requirePositive("body", body);
        }
    }
}
