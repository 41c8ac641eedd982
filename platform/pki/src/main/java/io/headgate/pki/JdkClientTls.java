package io.headgate.pki;

import io.headgate.base.ErrorText;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Builds an {@code SSLContext} for clients that use the JDK's TLS implementation. */
public final class JdkClientTls {
    /** Of a store that never leaves this memory. */
    private static final char[] PASSWORD = new char[0];

    private JdkClientTls() {}

    /**
     * Trusts whoever has a certificate of these authorities.
     *
     * @param shown null: nothing is shown to a server that asks for a certificate
     * @throws IOException naming the file that is not what it should be
     */
    public static SSLContext context(PemFile authorities, @Nullable CertifiedKey shown) throws IOException {
        try {
            return build(authorities.certificates(), shown);
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities.path() + ": " + ErrorText.of(e) + " (expected: PEM certificates)", e);
        }
    }

    /** Returns a context that trusts these CAs, and presents no client certificate. */
    public static SSLContext trusting(List<X509Certificate> authorities) throws IOException {
        return trusting(authorities, /* shown= */ null);
    }

    /** Returns a context that trusts these CAs, and presents {@code shown} unless that is null. */
    public static SSLContext trusting(List<X509Certificate> authorities, @Nullable CertifiedKey shown)
            throws IOException {
        try {
            return build(authorities, shown);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use the trusted CAs: " + ErrorText.of(e), e);
        }
    }

    private static SSLContext build(List<X509Certificate> authorities, @Nullable CertifiedKey shown)
            throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, PASSWORD);
        for (X509Certificate certificate : authorities) {
            trusted.setCertificateEntry("authority-" + trusted.size(), certificate);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(shown == null ? null : new KeyManager[] {shown}, trust.getTrustManagers(), null);
        return context;
    }
}
