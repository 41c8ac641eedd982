package io.headgate.proxy.worker;

import io.headgate.http.RequestHead;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.RequestOrigin;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * The {@code Alt-Svc} header (RFC 7838) that announces HTTP/3 on one port. It is a response edit, so it replaces the
 * endpoint's header, a route's edits can override it, and the cache never stores it. Confined to one event loop.
 */
public final class AltSvc {
    private static final int HTTPS_PORT = 443;
    private static final int MAX_AGE_SECONDS = 86_400;

    private final int port;
    private final HeaderEdits edits;

    /** The results of {@link #before}. It has at most one entry for each route of a configuration. */
    private final IdentityHashMap<HeaderEdits, HeaderEdits> combined = new IdentityHashMap<>();

    AltSvc(int port) {
        this.port = port;
        edits = HeaderEdits.replacing("alt-svc", List.of("h3=\":" + port + "\"; ma=" + MAX_AGE_SECONDS));
    }

    /**
     * Returns whether the client has itself connected to the listener with TLS. A proxy or CDN in front of the listener
     * has its own ports and protocols.
     */
    static boolean appliesTo(RequestOrigin client) {
        return client.isPeerSecure()
                && client.proxySource() == null
                && client.headerStyle() == RequestOrigin.HeaderStyle.NONE;
    }

    /**
     * Returns the port to which the client has connected. Unless the listener is configured with it, that is the port
     * of the request's URL, which differs from the bound port behind NAT or a container's port mapping.
     */
    static int portOf(RequestHead request, DownstreamConnection connection) {
        if (connection.client().externalPort() > 0 || request.authorityEnd() == request.authorityStart()) {
            return connection.local().getPort();
        }
        return request.port(HTTPS_PORT);
    }

    int port() {
        return port;
    }

    public HeaderEdits edits() {
        return edits;
    }

    /** Returns {@link #edits} followed by the response edits of a route. */
    public HeaderEdits before(HeaderEdits ofRoute) {
        if (ofRoute.isEmpty()) {
            return edits;
        }
        HeaderEdits both = combined.get(ofRoute);
        if (both == null) {
            both = edits.then(ofRoute);
            combined.put(ofRoute, both);
        }
        return both;
    }
}
