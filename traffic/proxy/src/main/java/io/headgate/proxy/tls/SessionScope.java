package io.headgate.proxy.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.pki.CertifiedKey;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Identifies everything that must be the same for a TLS session to resume: the transport, the certificate, the
 * parameters and the client certificate policy. It covers contents and no paths, so it is equal on all nodes and
 * changes with a CRL. Releases that encode it differently do not resume each other's sessions. Immutable.
 */
final class SessionScope {
    /** The lifetime of a TLS 1.2 session. A renewed ticket carries the same master secret, but does not extend it. */
    static final int TLS_1_2_LIFETIME_SECONDS = 3600;

    private final boolean isQuic;
    private final byte[] digest;

    SessionScope(boolean isQuic, CertifiedKey key, TlsParameters parameters, @Nullable ClientAuthPolicy clientAuth) {
        this.isQuic = isQuic;
        try {
            MessageDigest hash = start("headgate session " + (isQuic ? "quic " : "tcp ") + parameters.minVersion()
                    + parameters.protocols() + parameters.ciphers() + parameters.groups());
            hash.update(key.leaf().getEncoded());
            digest = hash.digest(clientAuth == null ? new byte[0] : clientAuth.digest());
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("cannot encode the certificate", e);
        }
    }

    /** Returns the digest of one version of a policy. DER values carry their lengths, so they need no separator. */
    static byte[] digestOf(ClientAuthPolicy.Id id, List<X509Certificate> caCertificates, List<X509CRL> crls) {
        try {
            MessageDigest hash = start(
                    id.isRequired() + " " + id.verifyDepth() + " " + (id.crl() != null) + " " + caCertificates.size());
            for (X509Certificate certificate : caCertificates) {
                hash.update(certificate.getEncoded());
            }
            for (X509CRL crl : crls) {
                hash.update(crl.getEncoded());
            }
            return hash.digest();
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("cannot encode a CA certificate or a CRL", e);
        }
    }

    private static MessageDigest start(String settings) throws GeneralSecurityException {
        MessageDigest hash = MessageDigest.getInstance("SHA-256");
        hash.update((settings + "\n").getBytes(UTF_8));
        return hash;
    }

    boolean isQuic() {
        return isQuic;
    }

    /** Returns 32 bytes, which is also the longest session ID context. */
    byte[] digest() {
        return digest.clone();
    }
}
