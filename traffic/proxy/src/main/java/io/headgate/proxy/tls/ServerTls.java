package io.headgate.proxy.tls;

import io.headgate.pki.CertifiedKey;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.SimpleKeyManagerFactory;
import java.io.IOException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS configuration of a listener, with certificates selected by SNI. Shared by all workers; immutable except for
 * the contexts, which are created lazily.
 */
public final class ServerTls {
    /** The oldest protocol version that is spoken. */
    public enum MinVersion {
        TLS_1_2,
        TLS_1_3
    }

    private static final String[] MODERN = {"TLSv1.3"};
    private static final String[] COMPATIBLE = {"TLSv1.3", "TLSv1.2"};

    private static final List<String> WITH_HTTP2 =
            List.of(ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1);
    private static final List<String> HTTP1_ONLY = List.of(ApplicationProtocolNames.HTTP_1_1);

    /** Clients show no certificate. Without this, each context reads all authorities that the JDK knows, for 10 ms. */
    private static final X509TrustManager ASKS_NOBODY = new X509TrustManager() {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("the client sent a certificate that was not requested");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("a listener does not verify server certificates");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    };

    private final List<CertifiedKey> keys;
    private final MinVersion minVersion;
    private final List<String> protocols;
    private final CertificateSelector certificates;

    /**
     * One for each of {@link #keys}, null until a client is shown it: hosters have thousands of certificates, and few
     * of them are asked for in an hour. Written by any worker.
     */
    private final AtomicReferenceArray<@Nullable SslContext> contexts;

    private ServerTls(
            List<CertifiedKey> keys, MinVersion minVersion, List<String> protocols, CertificateSelector certificates) {
        this.keys = List.copyOf(keys);
        this.minVersion = minVersion;
        this.protocols = protocols;
        this.certificates = certificates;
        contexts = new AtomicReferenceArray<>(keys.size());
    }

    /**
     * Prepares what clients are shown.
     *
     * @param keys at least one, in the order of preference; see {@link CertificateSelector}
     * @param http2 whether HTTP/2 is agreed on with clients that know it
     * @param before what the listener showed until now; what is the same goes on, and so do the sessions of clients who
     *     come back
     * @throws IOException if TLS cannot be spoken, or the names in a certificate not be read
     */
    public static ServerTls of(
            List<CertifiedKey> keys, MinVersion minVersion, boolean http2, @Nullable ServerTls before)
            throws IOException {
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("certificates: none (expected: at least one)");
        }
        List<String> protocols = http2 ? WITH_HTTP2 : HTTP1_ONLY;
        boolean isAlike = before != null && before.minVersion == minVersion && before.protocols.equals(protocols);
        if (before != null && isAlike && before.keys.equals(keys)) {
            return before;
        }
        try {
            var choice =
                    CertificateSelector.of(keys.stream().map(CertifiedKey::leaf).toList());
            var tls = new ServerTls(keys, minVersion, protocols, choice);
            if (before != null && isAlike) {
                tls.keepContexts(before);
            }
            // Whatever keeps this machine from speaking TLS is found now.
            tls.context(0);
            return tls;
        } catch (CertificateParsingException e) {
            throw new IOException("cannot read the names in a certificate: " + e.getMessage(), e);
        }
    }

    private void keepContexts(ServerTls before) {
        var known = new IdentityHashMap<CertifiedKey, SslContext>();
        for (int i = 0; i < before.keys.size(); i++) {
            SslContext context = before.contexts.get(i);
            if (context != null) {
                known.put(before.keys.get(i), context);
            }
        }
        for (int i = 0; i < keys.size(); i++) {
            contexts.set(i, known.get(keys.get(i)));
        }
    }

    public CertificateSelector certificates() {
        return certificates;
    }

    /** What is spoken inside, the most wanted first. */
    List<String> protocols() {
        return protocols;
    }

    /** For clients that are shown that certificate. */
    SslContext context(int certificate) throws SSLException {
        SslContext known = contexts.get(certificate);
        if (known != null) {
            return known;
        }
        SslContext made = context(keys.get(certificate));
        // Two workers may need the first one at the same time.
        SslContext first = contexts.compareAndExchange(certificate, null, made);
        return first == null ? made : first;
    }

    private SslContext context(CertifiedKey key) throws SSLException {
        SslProvider provider = TlsLibrary.provider();
        KeyManagerFactory factory = giving(key);
        return SslContextBuilder.forServer(
                        provider == SslProvider.OPENSSL ? new OpenSslCachingX509KeyManagerFactory(factory) : factory)
                .trustManager(ASKS_NOBODY)
                .sslProvider(provider)
                .protocols(minVersion == MinVersion.TLS_1_3 ? MODERN : COMPATIBLE)
                .applicationProtocolConfig(Alpn.offer(protocols.toArray(String[]::new)))
                .build();
    }

    /** Gives that key, whatever it is initialised with. */
    private static KeyManagerFactory giving(CertifiedKey key) {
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
}
