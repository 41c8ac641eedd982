package io.headgate.proxy;

import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The upstream connections that are bound to one client connection. Confined to one event loop.
 *
 * <p>NTLM and Negotiate authenticate the connection, not the request (RFC 4559, section 6): the endpoint serves every
 * later request on it as the same user, and a handshake has to stay on one connection. So a request with such
 * credentials gets an {@link Upstream} of its own, which also takes the client's later requests to that pool, and whose
 * connections close with the client's.
 *
 * <p>A binding begins before the credentials are sent, whatever the response: only the endpoint knows whether it has
 * accepted them. A challenge alone authenticates nothing and binds nothing. {@code Proxy-Authorization} is hop-by-hop
 * and never reaches an endpoint.
 */
final class ClientBindings {
    /** Lower-case prefixes of schemes: NTLM, Negotiate and Nego2, and the two others that WinRM uses. */
    private static final byte[][] SCHEMES = {
        RequestHeadWriter.ascii("ntlm"),
        RequestHeadWriter.ascii("nego"),
        RequestHeadWriter.ascii("kerberos"),
        RequestHeadWriter.ascii("credssp")
    };

    /** A trusted proxy carries the requests of many clients on one connection; their addresses tell them apart. */
    private record Key(String pool, ByteBuffer clientAddress) {}

    /** One client's binding to one pool, which need not exist yet. */
    final class Binding {
        private final Key key;

        private Binding(Key key) {
            this.key = key;
        }

        /** Returns the client's own connections to an endpoint of the pool, or null if it has none. */
        @Nullable
        Upstream upstream() {
            return upstreams.get(key);
        }

        /** Binds the client to the endpoint of {@code shared}, in place of any other endpoint of the pool. */
        Upstream bindTo(Upstream shared) {
            Upstream bound = shared.bind(ended -> upstreams.remove(key, ended));
            Upstream replaced = upstreams.put(key, bound);
            if (replaced != null) {
                replaced.unbind();
            }
            return bound;
        }
    }

    /** Each entry has a connection or a pending request, so the pools' limits bound the size. */
    private final Map<Key, Upstream> upstreams = new HashMap<>();

    /** Whether the request has credentials that authenticate the connection it is sent on. */
    static boolean authenticatesConnection(RequestHead request) {
        int first = request.find(HeaderId.AUTHORIZATION);
        for (int i = first; first >= 0 && i < request.headerCount(); i++) {
            if (request.headerId(i) == HeaderId.AUTHORIZATION && hasConnectionScheme(request, i)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasConnectionScheme(RequestHead request, int header) {
        int from = request.valueStart(header);
        for (byte[] scheme : SCHEMES) {
            int to = Math.min(from + scheme.length, request.valueEnd(header));
            if (HeaderEdits.equalsIgnoreCase(scheme, request.bytes(), from, to)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the binding to {@code pool} of the client whose request was read last. */
    Binding binding(Pool pool, Client client) {
        return new Binding(new Key(pool.name(), ByteBuffer.wrap(client.keptAddress())));
    }

    /** Ends every binding, because the client connection has closed. */
    void close() {
        List.copyOf(upstreams.values()).forEach(Upstream::unbind);
    }
}
