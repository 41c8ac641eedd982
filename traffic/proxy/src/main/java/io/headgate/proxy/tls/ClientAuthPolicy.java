package io.headgate.proxy.tls;

import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One version of a policy for client certificates. The {@link Id} identifies the policy across reloads; an instance
 * represents one version of its CA and CRL files, and is compared by reference. Immutable.
 */
public final class ClientAuthPolicy {
    private final Id id;
    private final List<X509Certificate> caCertificates;
    private final List<X509CRL> crls;
    private final ClientChainVerifier verifier;
    private final byte[] digest;

    /**
     * The settings of a policy. Hosts with equal settings can share a connection.
     *
     * @param crl null to check no revocation
     * @param verifyDepth the most intermediate CAs in a chain
     */
    public record Id(Path ca, @Nullable Path crl, boolean isRequired, int verifyDepth) {}

    private ClientAuthPolicy(Id id, List<X509Certificate> caCertificates, List<X509CRL> crls) {
        this.id = id;
        this.caCertificates = List.copyOf(caCertificates);
        this.crls = List.copyOf(crls);
        verifier = new ClientChainVerifier(this.caCertificates, id.crl() == null ? null : this.crls, id.verifyDepth());
        digest = SessionScope.digestOf(id, this.caCertificates, this.crls);
    }

    /** Returns {@code before} if nothing has changed, so that sessions and verified connections stay valid. */
    public static ClientAuthPolicy of(
            Id id, List<X509Certificate> caCertificates, List<X509CRL> crls, @Nullable ClientAuthPolicy before) {
        if (before != null
                && before.id.equals(id)
                && before.caCertificates.equals(caCertificates)
                && before.crls.equals(crls)) {
            return before;
        }
        return new ClientAuthPolicy(id, caCertificates, crls);
    }

    public Id id() {
        return id;
    }

    /** Returns a digest of the settings and of the files' contents. */
    byte[] digest() {
        return digest.clone();
    }

    List<X509Certificate> caCertificates() {
        return caCertificates;
    }

    ClientChainVerifier.Verified verify(List<? extends Certificate> presented, Instant now)
            throws ClientCertificateException {
        return verifier.verify(presented, now);
    }
}
