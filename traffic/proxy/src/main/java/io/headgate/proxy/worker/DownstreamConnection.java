package io.headgate.proxy.worker;

import io.headgate.balance.KeyHash;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestPath;
import io.headgate.proxy.accesslog.LoggedConnection;
import io.headgate.proxy.filter.ClientIdentity;
import io.headgate.proxy.io.SocketRoundTrip;
import io.headgate.proxy.memory.ConnectionMemory;
import io.headgate.proxy.message.ConnectionAuth;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.RequestOrigin;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.route.VirtualHost;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.proxy.tls.ClientAuthPolicy;
import io.headgate.proxy.tls.DownstreamTls;
import io.headgate.proxy.upstream.ClientBindings;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.ProxiedAddresses;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.upstream.WorkerPools;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The state of one client connection that its requests share: peer address, TLS state and bound upstream
 * connections. Confined to one event loop.
 */
public final class DownstreamConnection implements LoggedConnection {
    private final RequestOrigin client;
    private final InetSocketAddress peer;
    private final InetSocketAddress local;
    /** The path of the request whose head is being handled. All connections of an event loop share this instance. */
    private final RequestPath path;
    /** Null for a plaintext connection. */
    private final @Nullable DownstreamTls tls;

    private final HttpWorkerListener listener;
    private final ConnectionMemory memory;
    /** Null behind the PROXY protocol, where the socket leads to another proxy. */
    private final @Nullable Channel directChannel;

    private Pool.HashKey.@Nullable Source hashedAs;
    private long hash;
    /** Null until a request needs an upstream connection of its own. */
    private @Nullable ClientBindings bindings;

    private boolean wasAuthenticated;

    /** Null unless the client has sent plain HTTP to an HTTPS listener. */
    private RouteAction.@Nullable Redirect forcedRedirect;

    public DownstreamConnection(
            HttpWorkerListener listener,
            Channel channel,
            InetSocketAddress peer,
            @Nullable InetSocketAddress proxySource,
            InetSocketAddress local,
            @Nullable DownstreamTls tls,
            RequestPath path) {
        this.peer = peer;
        directChannel = proxySource == null ? channel : null;
        int externalPort = listener.listener().externalPort();
        this.local = externalPort == 0 ? local : new InetSocketAddress(local.getAddress(), externalPort);
        this.path = path;
        this.listener = listener;
        memory = channel.attr(ConnectionMemory.OF_CHANNEL).get();
        this.tls = tls;
        client = listener.listener().origin(peer.getAddress(), /* isSecure= */ tls != null);
        client.proxySource(proxySource);
    }

    /** Returns the origin of the most recently read request, or the peer before the first request. */
    @Override
    public RequestOrigin client() {
        return client;
    }

    @Override
    public InetSocketAddress peer() {
        return peer;
    }

    @Override
    public InetSocketAddress local() {
        return local;
    }

    @Override
    public @Nullable SSLSession tlsSession() {
        return tls == null ? null : tls.session();
    }

    /** See {@code FilterContext.roundTripMicros}. */
    int roundTripMicros() {
        return directChannel == null || client.isPeerTrusted()
                ? SocketRoundTrip.UNKNOWN
                : SocketRoundTrip.minMicros(directChannel);
    }

    /** See {@code FilterContext.excludeFromDemand}. */
    void excludeFromDemand() {
        if (directChannel != null) {
            HandshakeSample.discard(directChannel);
        }
    }

    /** Gives every request this response, whatever its forwarding headers and any later configuration. */
    public void redirectAll(RouteAction.Redirect redirect) {
        forcedRedirect = redirect;
    }

    /** Returns the listener's redirect to HTTPS if it applies to the most recently read request, or null. */
    public RouteAction.@Nullable Redirect httpsRedirect(HttpListener configured) {
        return forcedRedirect != null || configured.tls() != null || client.isSecure()
                ? forcedRedirect
                : configured.redirect();
    }

    public ConnectionMemory memory() {
        return memory;
    }

    public RequestPath path() {
        return path;
    }

    /** Returns the request's binding to {@code pool}, or null if this connection has never needed one. */
    public ClientBindings.@Nullable Binding binding(Pool pool, HeaderEdits edits, RequestHead request) {
        boolean hasClientCredentials = ConnectionAuth.isForwarded(request, edits);
        wasAuthenticated |= hasClientCredentials;
        ProxiedAddresses addresses = pool.proxyHeader() == null ? null : ProxiedAddresses.of(client, peer, local);
        if (bindings == null
                && (hasClientCredentials
                        || addresses != null
                        || !edits.connectionCredentials().isEmpty())) {
            bindings = new ClientBindings();
        }
        return bindings == null ? null : bindings.binding(pool, client, edits, hasClientCredentials, addresses);
    }

    /** Returns whether a request of this connection has been forwarded with NTLM or Negotiate credentials. */
    boolean wasAuthenticated() {
        return wasAuthenticated;
    }

    /** Returns the pool of {@code split} that the request is bound to and that still has a weight, or null. */
    public @Nullable String boundPool(WorkerPools pools, RouteAction.Split split, Route route, RequestHead request) {
        for (int i = 0; bindings != null && i < split.pools().size(); i++) {
            WorkerPool pool = pools.find(split.pools().get(i));
            ClientBindings.Binding binding = pool == null ? null : binding(pool.pool(), route.requestEdits(), request);
            if (split.weights().get(i) > 0 && binding != null && binding.upstream() != null) {
                return split.pools().get(i);
            }
        }
        return null;
    }

    /** Closes the upstream connections that are bound to this connection, which has closed. */
    public void closed() {
        if (bindings != null) {
            bindings.close();
        }
    }

    /** The hash of the client's address. The peer's is computed once per connection. */
    public long sourceHash(Pool.HashKey.Source source) {
        if (!client.isPeer()) {
            return hashOf(client.address(), source);
        }
        if (!source.equals(hashedAs)) {
            hash = hashOf(client.address(), source);
            hashedAs = source;
        }
        return hash;
    }

    public static long hashOf(byte[] address, Pool.HashKey.Source source) {
        return KeyHash.ofNetwork(address, address.length == 4 ? source.prefix4() : source.prefix6());
    }

    /**
     * Returns false if the client has seen the certificate of another host. An HTTP/2 client that reuses a connection
     * for a second host must then open a new one (421, RFC 9110 section 15.5.20).
     */
    public boolean servesHost(RequestHead request) {
        return tls == null || tls.servesHost(request.bytes(), request.hostStart(), request.hostEnd());
    }

    /** Returns why a request to a host with that policy must be rejected, or null if it may be served. */
    public @Nullable TlsRejection checkClientAuth(ClientAuthPolicy policy) {
        if (tls == null) {
            return policy.id().isRequired() ? TlsRejection.CLIENT_CERTIFICATE_REQUIRED : null;
        }
        return tls.check(policy, System.currentTimeMillis());
    }

    /**
     * Returns the client's certificate chain if the current policy of the request's host accepts it, or null. A host
     * without a policy sees no identity, even if the client has presented one for another host.
     */
    @Override
    public @Nullable ClientIdentity clientIdentity(RequestHead request) {
        if (tls == null || !tls.hasClientCertificate()) {
            return null;
        }
        VirtualHost host = listener.listener().hosts().find(request.bytes(), request.hostStart(), request.hostEnd());
        ClientAuthPolicy policy = host == null ? null : host.tls().clientAuth();
        return policy == null ? null : tls.identity(policy, System.currentTimeMillis());
    }
}
