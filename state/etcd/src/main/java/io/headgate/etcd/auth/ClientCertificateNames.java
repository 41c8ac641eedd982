package io.headgate.etcd.auth;

import io.headgate.store.auth.AuthPrincipal;
import io.headgate.store.auth.AuthState;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the common name of a call's client certificate. Thread-safe.
 *
 * <p>TLS ends before gRPC's handlers, so a call has no TLS session, only its connection's remote address. Connections
 * are found by the identity of that object: two connections can have equal addresses.
 */
public final class ClientCertificateNames {
    private final Map<AddressIdentity, TlsConnection> connections = new ConcurrentHashMap<>();

    private record AddressIdentity(SocketAddress address) {
        @Override
        @SuppressWarnings("ReferenceEquality") // see the class comment
        public boolean equals(Object other) {
            return other instanceof AddressIdentity identity && identity.address == address;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(address);
        }
    }

    /** Confined to the connection's event loop. */
    private static final class TlsConnection {
        private final SslHandler tls;

        /** Null before the first call, which follows the handshake. */
        private @Nullable AuthPrincipal principal;

        TlsConnection(SslHandler tls) {
            this.tls = tls;
        }

        AuthPrincipal principal() {
            if (principal == null) {
                try {
                    var certificate =
                            (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
                    principal =
                            principalOf(certificate.getSubjectX500Principal().getName());
                } catch (SSLPeerUnverifiedException _) {
                    principal = AuthPrincipal.ANONYMOUS;
                }
            }
            return principal;
        }
    }

    /** Tracks a connection until it is closed. Its certificate must be verified against a CA that may name users. */
    public void track(Channel connection, SslHandler tls) {
        var address = new AddressIdentity(connection.remoteAddress());
        connections.put(address, new TlsConnection(tls));
        connection.closeFuture().addListener(_ -> connections.remove(address));
    }

    /** Returns the holder of the connection's certificate, or the anonymous principal. Called on its event loop. */
    public AuthPrincipal principal(@Nullable SocketAddress remote) {
        TlsConnection connection =
                remote == null || connections.isEmpty() ? null : connections.get(new AddressIdentity(remote));
        return connection == null ? AuthPrincipal.ANONYMOUS : connection.principal();
    }

    /** Of several common names, the last one in the certificate counts, as in etcd. */
    static AuthPrincipal principalOf(String subject) {
        try {
            for (Rdn part : new LdapName(subject).getRdns().reversed()) {
                Attribute commonName = part.toAttributes().get("CN");
                if (commonName != null) {
                    return commonName.get() instanceof String name && !name.isEmpty() && AuthState.isShortEnough(name)
                            ? new AuthPrincipal.CertificateHolder(name)
                            : AuthPrincipal.ANONYMOUS;
                }
            }
            return AuthPrincipal.ANONYMOUS;
        } catch (NamingException _) {
            return AuthPrincipal.ANONYMOUS;
        }
    }
}
