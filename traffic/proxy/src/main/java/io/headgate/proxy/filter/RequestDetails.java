package io.headgate.proxy.filter;

import io.headgate.http.RequestHead;
import io.headgate.proxy.message.RequestOrigin;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The facts about a request that are known before it has a route. */
public interface RequestDetails {
    /**
     * Returns the head as the client sent it, without any edits but with the target of the last internal redirect.
     * Identity headers have been removed. HTTP/2 requests have the same form.
     */
    RequestHead head();

    /** Returns the client's address, scheme and host, as far as trusted proxies report them. */
    RequestOrigin origin();

    /** Returns the address and port of the connection's peer. */
    InetSocketAddress peerAddress();

    /** Returns the address and port on which the listener accepted the connection. */
    InetSocketAddress listenerAddress();

    /** Returns null if the client's connection has no TLS. */
    @Nullable
    SSLSession tlsSession();

    /** Returns the client's verified certificate chain; null if it sent none, or if the host asks for none. */
    @Nullable
    ClientIdentity clientIdentity();

    /** Returns {@code HTTP/1.0}, {@code HTTP/1.1}, {@code HTTP/2} or {@code HTTP/3}. */
    String protocol();

    /** Returns the path and query that the client sent, before any internal redirect. */
    String originalTarget();
}
