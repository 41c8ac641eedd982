package io.headgate.proxy.tls;

import io.headgate.pki.CertifiedKey;
import io.netty.handler.codec.quic.BoringSSLContextOption;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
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
                .option(BoringSSLContextOption.GROUPS, groups.toArray(String[]::new));
        if (clientAuth != null) {
            builder.clientAuth(clientAuth.id().isRequired() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL);
        }
        return builder.build();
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
