package io.headgate.certificates.node;

import io.headgate.apiclient.BlockingHttpClient;
import io.headgate.apiclient.OutboundProxySource;
import io.headgate.base.ErrorText;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.TrustedCas;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** The client of the operator's service that allows or denies on-demand certificates. Thread-safe. */
final class AskEndpoint {
    /** For the whole request. A client's handshake waits meanwhile. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final OutboundProxySource proxy;

    /** Null before the first request, because most nodes have no on-demand host. Guarded by {@code this}. */
    private @Nullable BlockingHttpClient client;

    AskEndpoint(OutboundProxySource proxy) {
        this.proxy = proxy;
    }

    /**
     * Sends {@code GET ask?domain=NAME}. Only a 2xx response allows the name, so a redirect to a login page does not.
     *
     * @param name letters, digits, hyphens and dots
     * @throws IOException if there is no response, or it is a server error
     */
    boolean allows(URI ask, String name) throws IOException {
        String query = ask.getRawQuery() == null ? "" : ask.getRawQuery() + "&";
        URI uri = URI.create(
                ask.getScheme() + "://" + ask.getRawAuthority() + ask.getRawPath() + "?" + query + "domain=" + name);
        int status = client().status(BlockingHttpClient.Request.get(uri), TIMEOUT);
        if (status < 200 || status >= 500) {
            throw new IOException("status " + status);
        }
        return status < 300;
    }

    private synchronized BlockingHttpClient client() {
        if (client == null) {
            client = new BlockingHttpClient(() -> JdkClientTls.trusting(trustedCas()), TIMEOUT, proxy);
        }
        return client;
    }

    /** Returns the CAs of Java's trust store and those of the system's. */
    private static List<X509Certificate> trustedCas() throws IOException {
        List<X509Certificate> trusted = new ArrayList<>();
        try {
            var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509TrustManager x509) {
                    trusted.addAll(List.of(x509.getAcceptedIssuers()));
                }
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot read Java's trust store: " + ErrorText.of(e), e);
        }
        try {
            trusted.addAll(TrustedCas.read(TrustedCas.SYSTEM).certificates());
        } catch (IOException _) {
            // A minimal container image has only Java's.
        }
        return trusted;
    }
}
