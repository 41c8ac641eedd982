package io.headgate.replica;

import io.netty.handler.ssl.SslContext;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The client and server TLS contexts for connections between members.
 *
 * @param client for outbound connections; null for plain text
 * @param server for inbound connections; null for plain text
 * @param admission decides which trusted certificates may be a peer's, without blocking; null for all
 */
public record PeerTls(
        @Nullable SslContext client,
        @Nullable SslContext server,
        @Nullable Predicate<X509Certificate> admission) {
    /** Plain text. */
    public static final PeerTls NONE = new PeerTls(null, null, null);
}
