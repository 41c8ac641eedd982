package io.headgate.admin;

import io.headgate.pki.CertifiedKey;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.TrustedCas;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * The replaceable TLS certificate of the admin endpoint. The JDK's server accepts its TLS context only once, so the
 * certificate is swapped behind that context. Thread-safe.
 */
public final class AdminCertificate extends X509ExtendedKeyManager {
    private volatile Supplier<CertifiedKey> shown;

    public AdminCertificate(Supplier<CertifiedKey> shown) {
        this.shown = shown;
    }

    /** Shows what this gives from now on. */
    void become(Supplier<CertifiedKey> other) {
        shown = other;
    }

    /** TLS that shows whatever this is at the time. */
    public SSLContext context() throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {this}, null, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /**
     * Creates the TLS context for a client of the admin API.
     *
     * @param authority the CA that must have signed the server's certificate; null for the system's trusted CAs
     * @throws IOException if the CA file is unreadable or invalid
     */
    public static SSLContext client(@Nullable Path authority) throws IOException {
        return JdkClientTls.context(TrustedCas.read(authority == null ? TrustedCas.SYSTEM : authority), null);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return shown.get().chooseEngineServerAlias(keyType, issuers, engine);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return shown.get().chooseServerAlias(keyType, issuers, socket);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return shown.get().getServerAliases(keyType, issuers);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }

    /**
     * A handshake that a change falls into may get the one's chain and the other's key, and fails; the next one does
     * not.
     */
    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return shown.get().getCertificateChain(alias);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return shown.get().getPrivateKey(alias);
    }
}
