package io.headgate.proxy.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import io.headgate.pki.CertificateHostMatcher;
import io.headgate.pki.SanType;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts an endpoint's certificate if a trusted CA has issued it and it has one of the expected subject alternative
 * names, whichever name was sent by SNI. A {@code DNS:} name may be covered by a wildcard; a {@code URI:} name, such as
 * a SPIFFE ID, must be equal. Immutable.
 */
final class SanTrustManager extends X509ExtendedTrustManager {
    private static final String DNS = "DNS:";
    private static final String URI = "URI:";

    private final X509ExtendedTrustManager chains;
    private final List<String> sans;

    private SanTrustManager(X509ExtendedTrustManager chains, List<String> sans) {
        this.chains = chains;
        this.sans = sans;
    }

    static SanTrustManager of(List<X509Certificate> caCertificates, List<String> sans) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(/* stream= */ null, /* password= */ null);
            for (int i = 0; i < caCertificates.size(); i++) {
                store.setCertificateEntry(Integer.toString(i), caCertificates.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return new SanTrustManager((X509ExtendedTrustManager) factory.getTrustManagers()[0], sans);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use the CA certificates: " + ErrorText.of(e), e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        chains.checkServerTrusted(chain, authType, engine);
        checkNames(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        chains.checkServerTrusted(chain, authType);
        checkNames(chain[0]);
    }

    private void checkNames(X509Certificate leaf) throws CertificateException {
        if (sans.stream().noneMatch(san -> has(leaf, san))) {
            throw new CertificateException("the certificate has none of the names " + String.join(", ", sans));
        }
    }

    private static boolean has(X509Certificate leaf, String san) {
        if (san.startsWith(URI)) {
            return SanType.URI
                    .namesIn(leaf)
                    .contains(SanType.URI.escape(san.substring(URI.length()).getBytes(UTF_8)));
        }
        // Without a DNS name, the matcher would fall back to the subject's common name.
        return !SanType.DNS.namesIn(leaf).isEmpty()
                && CertificateHostMatcher.include(leaf, san.substring(DNS.length()));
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
        throw new CertificateException("a pool does not verify client certificates");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return chains.getAcceptedIssuers();
    }
}
