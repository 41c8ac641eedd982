package io.headgate.proxy.tls;

import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.stats.TlsRejection;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslServerSessionContext;
import io.netty.handler.ssl.OpenSslSessionTicketKey;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.SimpleKeyManagerFactory;
import java.net.Socket;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Builds Netty's server contexts. Each has its own session cache, and its own ticket keys until it is given some. */
final class ServerContexts {
    private static final String[] MODERN = {"TLSv1.3"};
    private static final String[] COMPATIBLE = {"TLSv1.3", "TLSv1.2"};

    /** Netty disables TLS 1.3 for a list of suites that has none of these. */
    private static final List<String> TLS_1_3_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private ServerContexts() {}

    static SslContext create(CertifiedKey key, TlsParameters parameters, @Nullable ClientAuthPolicy clientAuth)
            throws SSLException {
        SslProvider provider = TlsLibrary.provider();
        KeyManagerFactory keys = factoryOf(key);
        SslContextBuilder builder = SslContextBuilder.forServer(
                        provider == SslProvider.OPENSSL ? new OpenSslCachingX509KeyManagerFactory(keys) : keys)
                .trustManager(new ClientTrust(clientAuth))
                .sslProvider(provider)
                .sessionTimeout(SessionScope.TLS_1_2_LIFETIME_SECONDS)
                .protocols(parameters.minVersion() == ServerTls.MinVersion.TLS_1_3 ? MODERN : COMPATIBLE);
        if (!parameters.protocols().isEmpty()) {
            builder.applicationProtocolConfig(Alpn.offer(parameters.protocols().toArray(String[]::new)));
        }
        if (!parameters.ciphers().isEmpty()) {
            builder.ciphers(Stream.concat(parameters.ciphers().stream(), TLS_1_3_SUITES.stream())
                    .toList());
        }
        if (!parameters.groups().isEmpty()) {
            if (provider != SslProvider.OPENSSL) {
                throw new SSLException("tls.groups needs BoringSSL, which is not available on this platform");
            }
            builder.option(OpenSslContextOption.GROUPS, parameters.groups().toArray(String[]::new));
        }
        if (clientAuth != null) {
            builder.clientAuth(clientAuth.id().isRequired() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL);
        }
        SslContext context = builder.build();
        if (context.sessionContext() instanceof OpenSslServerSessionContext sessions) {
            // A ticket contains this value, and Netty's default differs in each process.
            sessions.setSessionIdContext(new SessionScope(/* isQuic= */ false, key, parameters, clientAuth).digest());
        }
        return context;
    }

    /** Does nothing with the JDK's TLS, which cannot be given keys. */
    static void useTicketKeys(SslContext context, List<SessionTickets.Key> keys) {
        if (context.sessionContext() instanceof OpenSslServerSessionContext sessions) {
            sessions.setTicketKeys(keys.stream()
                    .map(key -> new OpenSslSessionTicketKey(key.name(), key.hmac(), key.aes()))
                    .toArray(OpenSslSessionTicketKey[]::new));
        }
    }

    static KeyManagerFactory factoryOf(CertifiedKey key) {
        return new SimpleKeyManagerFactory() {
            @Override
            protected void engineInit(KeyStore store, char[] password) {}

            @Override
            protected void engineInit(ManagerFactoryParameters parameters) {}

            @Override
            protected KeyManager[] engineGetKeyManagers() {
                return new KeyManager[] {key};
            }
        };
    }

    /**
     * Also set without a policy: Netty would otherwise read the JDK's trust store for each context, in 10 ms. The JDK
     * would wrap a plain {@code X509TrustManager} in one that rejects chains with Ed25519 signatures.
     */
    static class ClientTrust extends X509ExtendedTrustManager {
        private final @Nullable ClientAuthPolicy policy;

        ClientTrust(@Nullable ClientAuthPolicy policy) {
            this.policy = policy;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (policy == null) {
                throw new CertificateException("the client sent a certificate that was not requested");
            }
            try {
                var _ = policy.verify(List.of(chain), Instant.now());
            } catch (ClientCertificateException e) {
                throw new OpenSslCertificateException(e.getMessage(), e.about(chain[0]), verifyError(e.reason()));
            }
        }

        /** Returns the {@code X509_V_ERR} code from which BoringSSL derives its alert. */
        private static int verifyError(TlsRejection reason) {
            return switch (reason) {
                case CRL_UNAVAILABLE -> 3; // UNABLE_TO_GET_CRL
                case CLIENT_CERTIFICATE_EXPIRED -> 10; // CERT_HAS_EXPIRED
                case CLIENT_CERTIFICATE_REVOKED -> 23; // CERT_REVOKED
                default -> 20; // UNABLE_TO_GET_ISSUER_CERT_LOCALLY
            };
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("a listener does not verify server certificates");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return policy == null
                    ? new X509Certificate[0]
                    : policy.caCertificates().toArray(X509Certificate[]::new);
        }
    }
}
