package io.headgate.pki;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A private key and its certificate chain, for a TLS client or server. Immutable.
 *
 * <p>The usual way, a key store in memory, encrypts the key with a password that protects nothing, through thousands of
 * rounds of a hash: 150 ms of every start.
 */
public final class CertifiedKey extends X509ExtendedKeyManager {
    private static final String ALIAS = "key";

    private final PrivateKey key;
    private final List<X509Certificate> chain;
    private final boolean isFromArchive;

    private CertifiedKey(PrivateKey key, List<X509Certificate> chain, boolean isFromArchive) {
        this.isFromArchive = isFromArchive;
        this.key = key;
        this.chain = List.copyOf(chain);
    }

    /**
     * Reads both from files.
     *
     * @param certificates a PEM file or a PKCS #12 archive
     * @param key the file with the private key or, for an archive, with its password; null if none is needed
     * @throws IOException naming the file that cannot be used
     */
    public static CertifiedKey read(Path certificates, @Nullable Path key) throws IOException {
        PemFile chain = PemFile.read(certificates);
        PemFile its = key == null || key.equals(certificates) ? chain : PemFile.read(key);
        if (chain.isPkcs12()) {
            CertifiedKey opened = Pkcs12File.open(chain, its.equals(chain) ? null : its);
            return new CertifiedKey(opened.key, opened.chain, /* isFromArchive= */ true);
        }
        try {
            return of(its.privateKey(), chain.certificates());
        } catch (InvalidKeyException e) {
            throw new IOException(its.path() + " " + e.getMessage(), e);
        }
    }

    /**
     * Puts both together. The key's own certificate becomes the first of the chain, wherever it was: exports put it
     * last now and then.
     *
     * @param chain at least one
     * @throws InvalidKeyException saying of the key that no certificate is its own
     */
    public static CertifiedKey of(PrivateKey key, List<X509Certificate> chain) throws InvalidKeyException {
        for (X509Certificate certificate : chain) {
            if (belongTogether(key, certificate.getPublicKey())) {
                List<X509Certificate> ordered = new ArrayList<>(chain);
                ordered.remove(certificate);
                ordered.addFirst(certificate);
                return new CertifiedKey(key, ordered, /* isFromArchive= */ false);
            }
        }
        throw new InvalidKeyException("is not the key of " + chain.getFirst().getSubjectX500Principal()
                + ". Use the private key that matches the certificate.");
    }

    /**
     * Combines a key with a chain that is known to start with its certificate. It saves the signature with which {@link
     * #of} may have to find that out, which takes milliseconds.
     */
    public static CertifiedKey ofMatching(PrivateKey key, List<X509Certificate> chain) {
        return new CertifiedKey(key, chain, /* isFromArchive= */ false);
    }

    private static boolean belongTogether(PrivateKey own, PublicKey certified) {
        if (own instanceof RSAKey secret && certified instanceof RSAKey open) {
            return secret.getModulus().equals(open.getModulus());
        }
        if (!own.getAlgorithm().equals(certified.getAlgorithm())) {
            return false;
        }
        // An elliptic key from OpenSSL ends with its public half: a look costs nothing, a signature some milliseconds
        // while code is cold.
        return endsAlike(own.getEncoded(), certified.getEncoded()) || verifies(own, certified);
    }

    /** Whether as many octets are the same at the end as the smallest public key has. */
    private static boolean endsAlike(byte[] own, byte[] certified) {
        int length = 32;
        return own.length > length
                && certified.length > length
                && Arrays.equals(
                        own, own.length - length, own.length, certified, certified.length - length, certified.length);
    }

    /** Whether what one signs the other accepts. */
    private static boolean verifies(PrivateKey own, PublicKey certified) {
        try {
            Signature signature = Signature.getInstance(own.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA");
            byte[] message = {1, 2, 3};
            signature.initSign(own);
            signature.update(message);
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            signature.update(message);
            return signature.verify(signed);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** The key's own certificate. */
    public X509Certificate leaf() {
        return chain.getFirst();
    }

    /** Returns the validity and the defects of the whole chain. */
    public CertificateChain inspectChain() {
        return CertificateChain.of(chain);
    }

    /** Returns whether the key was in the certificates' file as a PKCS #12 archive, which is therefore a secret. */
    public boolean isFromArchive() {
        return isFromArchive;
    }

    /** The secret itself. */
    public PrivateKey privateKey() {
        return key;
    }

    /** The chain as a PEM file has it, the key's own certificate first. */
    public String certificatesPem() throws CertificateEncodingException {
        return pem(chain);
    }

    /** Returns certificates in PEM. */
    public static String pem(List<X509Certificate> chain) throws CertificateEncodingException {
        var text = new StringBuilder();
        for (X509Certificate certificate : chain) {
            text.append(pem("CERTIFICATE", certificate.getEncoded()));
        }
        return text.toString();
    }

    /** The key as a PEM file has it, not encrypted. */
    public String keyPem() {
        return pem("PRIVATE KEY", key.getEncoded());
    }

    static String pem(String what, byte[] der) {
        return "-----BEGIN " + what + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
                + "\n-----END " + what + "-----\n";
    }

    /** By key type, such as {@code EC}, or by key type and what signed it, such as {@code EC_RSA}. */
    private @Nullable String alias(String keyType) {
        String algorithm = key.getAlgorithm();
        return keyType.equals(algorithm) || keyType.startsWith(algorithm + "_") ? ALIAS : null;
    }

    private String @Nullable [] aliases(String keyType) {
        String alias = alias(keyType);
        return alias == null ? null : new String[] {alias};
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return alias(keyType);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return alias(keyType);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return aliases(keyType);
    }

    /**
     * Shown to whoever asks, whichever authorities that names: who refuses it says why, who sees none does not know.
     */
    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return Arrays.stream(keyTypes).anyMatch(keyType -> alias(keyType) != null) ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return chooseEngineClientAlias(keyTypes, issuers, null);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return aliases(keyType);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return alias.equals(ALIAS) ? chain.toArray(X509Certificate[]::new) : null;
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return alias.equals(ALIAS) ? key : null;
    }

    /** Without the key. */
    @Override
    public String toString() {
        return leaf().getSubjectX500Principal() + ", serial number "
                + leaf().getSerialNumber().toString(16);
    }
}
