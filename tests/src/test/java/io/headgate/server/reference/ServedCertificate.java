package io.headgate.server.reference;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The chain that a machine presented in one TLS handshake.
 *
 * @param time the true time, which no fault changes
 */
record ServedCertificate(String machine, String host, Instant time, List<X509Certificate> chain) {
    /** The tag of a DNS name among the subject alternative names. */
    private static final int DNS_NAME = 2;

    ServedCertificate {
        chain = List.copyOf(chain);
    }

    /** Returns the reason why a client that trusts only {@code root} rejects this chain, if it does. */
    Optional<String> problem(X509Certificate root) {
        try {
            var parameters = new PKIXParameters(Set.of(new TrustAnchor(root, null)));
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(time));
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(chain), parameters);
            Collection<List<?>> names = chain.getFirst().getSubjectAlternativeNames();
            return names != null && names.contains(List.of(DNS_NAME, host))
                    ? Optional.empty()
                    : Optional.of("issued for another name");
        } catch (GeneralSecurityException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
