package io.headgate.proxy.upstream;

import io.headgate.http.ResponseHead;
import io.headgate.proxy.message.ConnectionAuth;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.RequestOrigin;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The upstream connections that NTLM or Negotiate authentication, or a PROXY protocol header, has bound to one client
 * connection. Confined to one event loop.
 *
 * <p>NTLM and Negotiate authenticate the connection, not the request (RFC 4559, section 6): the endpoint serves every
 * later request on it as the same user, and a handshake has to stay on one connection. So a request with such
 * credentials gets a {@link ConnectionPool} of its own, which also takes the client's later requests to that pool, and
 * whose connections close with the client's.
 *
 * <p>A binding begins before the credentials are sent, whatever the response: only the endpoint knows whether it has
 * accepted them. A challenge alone authenticates nothing and binds nothing. {@code Proxy-Authorization} is hop-by-hop
 * and never reaches an endpoint.
 *
 * <p>A trusted proxy may carry the requests of many clients on one connection. If it sends no client address, its next
 * request may be another user's, so a binding lasts for one handshake only: it takes one request at a time, none
 * without credentials, and ends with the first response that does not continue the handshake. Rejecting the request
 * instead would lock out proxies that have a connection for each client, and nothing tells the two kinds apart.
 *
 * <p>A PROXY header names one client for the whole connection, so each client address gets connections of its own too.
 * Unlike credentials, they do not keep the client at an endpoint: the pool's policy still selects one for each request.
 */
public final class ClientBindings {
    /**
     * The requests that may use the same authenticated connection.
     *
     * @param routeCredentials those that the route sets; the client must not inherit that identity on other routes
     * @param isHandshakeOnly whether the credentials are those of an unidentified client of a trusted proxy
     */
    private record Key(
            String pool, ByteBuffer clientAddress, List<HeaderEdits.Field> routeCredentials, boolean isHandshakeOnly) {}

    /** The requests that may use a connection that began with the same PROXY header. */
    private record ProxiedKey(ConnectionPool shared, ProxiedAddresses addresses) {}

    /** One request's view of its binding to one pool, which need not exist yet. */
    public final class Binding {
        private final Key key;
        private final boolean hasCredentials;
        /** Null unless the pool sends PROXY headers. */
        private final @Nullable ProxiedAddresses addresses;
        /** Whether the response to the current attempt asks for another message of the handshake. */
        private boolean isChallenged;

        private Binding(Key key, boolean hasCredentials, @Nullable ProxiedAddresses addresses) {
            this.addresses = addresses;
            this.key = key;
            this.hasCredentials = hasCredentials;
        }

        /** Returns the client's authenticated connections to an endpoint of the pool, or null if it has none. */
        public @Nullable ConnectionPool upstream() {
            ConnectionPool own = upstreams.get(key);
            boolean isUsable = own != null && !own.retired() && (!key.isHandshakeOnly() || challenged.contains(own));
            return isUsable ? own : null;
        }

        /**
         * Begins an attempt at the endpoint of {@code shared}, and returns the connection pool for it. Credentials bind
         * the client to that endpoint, in place of any other endpoint of the pool.
         */
        public ConnectionPool beginAttempt(ConnectionPool shared) {
            isChallenged = false;
            ConnectionPool own = upstream();
            if (own != null && own.endpoint().equals(shared.endpoint())) {
                challenged.remove(own);
                return own;
            }
            if (hasCredentials) {
                return bindTo(shared);
            }
            return addresses == null ? shared : proxied(new ProxiedKey(shared, addresses));
        }

        private ConnectionPool bindTo(ConnectionPool shared) {
            ConnectionPool bound = shared.bind(addresses, this::forget);
            ConnectionPool replaced = upstreams.put(key, bound);
            if (replaced != null) {
                replaced.unbind();
            }
            return bound;
        }

        private void forget(ConnectionPool bound) {
            upstreams.remove(key, bound);
            challenged.remove(bound);
        }

        public void responded(ResponseHead response) {
            isChallenged = key.isHandshakeOnly() && ConnectionAuth.continuesHandshake(response);
        }

        /** Ends the attempt for which {@link #beginAttempt} returned {@code used}. */
        public void endAttempt(ConnectionPool used) {
            if (isChallenged && used.equals(upstreams.get(key))) {
                challenged.add(used);
            } else if (key.isHandshakeOnly()) {
                forget(used);
                used.unbind();
            }
        }
    }

    /** Each entry has a connection or a pending request, so the pools' limits bound the size. */
    private final Map<Key, ConnectionPool> upstreams = new HashMap<>();
    /** The handshake-only upstreams that await the next message of their handshake. */
    private final Set<ConnectionPool> challenged = new HashSet<>();

    /** Bounded like {@link #upstreams}. */
    private final Map<ProxiedKey, ConnectionPool> proxied = new HashMap<>();

    private ConnectionPool proxied(ProxiedKey key) {
        return proxied.computeIfAbsent(
                key, _ -> key.shared().bind(key.addresses(), ended -> proxied.remove(key, ended)));
    }

    /**
     * Returns the binding to {@code pool} of the client whose request was read last.
     *
     * @param edits the route's rules for request headers
     * @param hasClientCredentials see {@link ConnectionAuth#isForwarded}
     * @param addresses null unless the pool sends PROXY headers
     */
    public Binding binding(
            Pool pool,
            RequestOrigin client,
            HeaderEdits edits,
            boolean hasClientCredentials,
            @Nullable ProxiedAddresses addresses) {
        Key key = new Key(
                pool.name(),
                ByteBuffer.wrap(client.retainableAddress()),
                edits.connectionCredentials(),
                hasClientCredentials && client.isTrustedProxy());
        return new Binding(key, hasClientCredentials || !key.routeCredentials().isEmpty(), addresses);
    }

    /** Ends every binding, because the client connection has closed. */
    public void close() {
        List.copyOf(upstreams.values()).forEach(ConnectionPool::unbind);
        List.copyOf(proxied.values()).forEach(ConnectionPool::unbind);
    }
}
