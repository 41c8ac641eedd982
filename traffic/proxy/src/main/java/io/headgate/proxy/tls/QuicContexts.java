package io.headgate.proxy.tls;

import io.headgate.pki.CertifiedKey;
import io.netty.handler.codec.quic.BoringSSLContextOption;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.SslSessionTicketKey;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SessionIdContextBuilder;
import io.netty.handler.ssl.SslContext;
import java.lang.invoke.MethodHandles;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Builds the server contexts of QUIC, which has a copy of BoringSSL of its own. */
final class QuicContexts {
    static final String PROTOCOL = "h3";

    /** The session value with the exception that rejected a client's chain. QUIC reports only the alert. */
    static final String REJECTION = "rejection";

    /** The defaults of TLS over TCP. Netty's for QUIC lack the first. */
    private static final List<String> GROUPS =
            List.of("X25519MLKEM768", "x25519", "secp256r1", "secp384r1", "secp521r1");

    private QuicContexts() {}

    static SslContext create(CertifiedKey key, TlsParameters parameters, @Nullable ClientAuthPolicy clientAuth) {
        List<String> groups = parameters.groups().isEmpty() ? GROUPS : parameters.groups();
        QuicSslContextBuilder builder = QuicSslContextBuilder.forServer(
                        ServerContexts.factoryOf(key), /* password= */ null)
                .trustManager(new RecordingTrust(clientAuth))
                .applicationProtocols(PROTOCOL)
                .earlyData(false)
                .option(BoringSSLContextOption.GROUPS, groups.toArray(String[]::new))
                .option(BoringSSLContextOption.SERVER_KEY_TYPES, keyTypes(key));
        if (clientAuth != null) {
            builder.clientAuth(clientAuth.id().isRequired() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL);
        }
        setSessionIdContext(builder, new SessionScope(/* isQuic= */ true, key, parameters, clientAuth));
        return builder.build();
    }

    /** Netty picks a key by the authentication methods of TLS 1.2, and would never ask for one of Ed25519. */
    private static Map<String, String> keyTypes(CertifiedKey key) {
        String type = key.privateKey().getAlgorithm();
        return Map.of("RSA", type, "ECDHE_RSA", type, "ECDHE_ECDSA", type);
    }

    /** A ticket contains this value. Netty's default differs in each process, and its QUIC builder has no setter. */
    private static void setSessionIdContext(QuicSslContextBuilder builder, SessionScope scope) {
        try {
            var context = (SessionIdContextBuilder) MethodHandles.privateLookupIn(
                            QuicSslContextBuilder.class, MethodHandles.lookup())
                    .findVarHandle(
                            QuicSslContextBuilder.class, "sessionIdContextBuilder", SessionIdContextBuilder.class)
                    .get(builder);
            context.setSessionIdContextOverride(scope.digest());
        } catch (ReflectiveOperationException _) {
            // The field is inaccessible on the module path. Sessions then resume only with this context.
        }
    }

    static void useTicketKeys(SslContext context, List<SessionTickets.Key> keys) {
        ((QuicSslContext) context)
                .sessionContext()
                .setTicketKeys(keys.stream()
                        .map(key -> new SslSessionTicketKey(key.name(), key.hmac(), key.aes()))
                        .toArray(SslSessionTicketKey[]::new));
    }

    private static final class RecordingTrust extends ServerContexts.ClientTrust {
        RecordingTrust(@Nullable ClientAuthPolicy policy) {
            super(policy);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            try {
                checkClientTrusted(chain, authType);
            } catch (CertificateException e) {
                engine.getSession().putValue(REJECTION, e);
                throw e;
            }
        }
    }
}
