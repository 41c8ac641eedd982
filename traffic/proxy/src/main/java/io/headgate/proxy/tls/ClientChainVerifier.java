package io.headgate.proxy.tls;

import io.headgate.base.ErrorText;
import io.headgate.pki.CertificateText;
import io.headgate.pki.DerValue;
import io.headgate.proxy.filter.ClientIdentity;
import io.headgate.proxy.stats.TlsRejection;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CRL;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a client's certificate chain against fixed CAs and CRLs, without I/O. Thread-safe.
 *
 * <p>The JDK validates the path. It is built here because the JDK's builder can be configured to download issuers, and
 * because it stops at the first trusted certificate: if a root and its intermediate are both trusted, the root's CRL
 * must still be able to revoke the intermediate.
 */
final class ClientChainVerifier {
    /** Bounds the signatures that one handshake can make an event loop verify. */
    private static final int MAX_PRESENTED = 8;

    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_PURPOSE = "2.5.29.37.0";
    private static final String NAME_CONSTRAINTS = "2.5.29.30";
    private static final int DIGITAL_SIGNATURE = 0;

    private final List<X509Certificate> caCertificates;
    private final @Nullable RevocationLists revocations;
    private final int verifyDepth;

    /**
     * A chain that has passed.
     *
     * @param untilMillis the first expiry of a certificate or CRL on which the result depends, in epoch milliseconds
     */
    record Verified(ClientIdentity identity, long untilMillis) {}

    /** @param crls null to check no revocation */
    ClientChainVerifier(List<X509Certificate> caCertificates, @Nullable List<X509CRL> crls, int verifyDepth) {
        this.caCertificates = caCertificates;
        this.verifyDepth = verifyDepth;
        revocations = crls == null ? null : new RevocationLists(crls, caCertificates);
    }

    /** @param presented the client's certificate, then any others in any order */
    Verified verify(List<? extends Certificate> presented, Instant now) throws ClientCertificateException {
        List<X509Certificate> path = validPath(presented, Date.from(now));
        long untilMillis = Long.MAX_VALUE;
        for (int i = 0; i < path.size(); i++) {
            untilMillis = Math.min(untilMillis, expiry(path.get(i)).toEpochMilli());
            if (revocations != null && i > 0) {
                untilMillis =
                        Math.min(untilMillis, revocations.check(path.get(i - 1), path.get(i), now.toEpochMilli()));
            }
        }
        boolean endsWithRoot = path.size() > 1 && isSelfIssued(path.getLast());
        return new Verified(new ClientIdentity(endsWithRoot ? path.subList(0, path.size() - 1) : path), untilMillis);
    }

    /** Returns the path from the client's certificate to the highest trusted one. */
    private List<X509Certificate> validPath(List<? extends Certificate> presented, Date now)
            throws ClientCertificateException {
        try {
            require(!presented.isEmpty() && presented.size() <= MAX_PRESENTED, "the chain is empty or too long");
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            List<X509Certificate> parsed = new ArrayList<>();
            // The JDK caches what it parses and verifies, so checking a chain again after the handshake is cheap.
            for (Certificate certificate : presented) {
                parsed.add((X509Certificate)
                        factory.generateCertificate(new ByteArrayInputStream(certificate.getEncoded())));
            }
            List<X509Certificate> path = buildPath(parsed);
            require(path.size() - 2 <= verifyDepth, "the chain has more intermediate CAs than verify-depth allows");
            for (X509Certificate certificate : path) {
                requireCurrent(certificate, now);
                List<String> purposes = certificate.getExtendedKeyUsage();
                require(
                        purposes == null || purposes.contains(CLIENT_AUTH) || purposes.contains(ANY_PURPOSE),
                        "an extended key usage in the chain lacks clientAuth");
            }
            boolean[] usage = path.getFirst().getKeyUsage();
            require(usage == null || usage[DIGITAL_SIGNATURE], "its key usage lacks digitalSignature");
            if (path.size() > 1) {
                validate(factory, path.subList(0, path.size() - 1), path.getLast(), now);
            }
            return path;
        } catch (ClientCertificateException e) {
            throw e;
        } catch (GeneralSecurityException | IOException e) {
            throw new ClientCertificateException(TlsRejection.CLIENT_CERTIFICATE_UNTRUSTED, ErrorText.of(e));
        }
    }

    private static void requireCurrent(X509Certificate certificate, Date now) throws ClientCertificateException {
        try {
            certificate.checkValidity(now);
        } catch (CertificateExpiredException | CertificateNotYetValidException _) {
            throw new ClientCertificateException(
                    TlsRejection.CLIENT_CERTIFICATE_EXPIRED,
                    new CertificateText(certificate).subject() + " is valid only from "
                            + certificate.getNotBefore().toInstant() + " to " + expiry(certificate));
        }
    }

    private List<X509Certificate> buildPath(List<X509Certificate> presented) throws CertificateException {
        List<X509Certificate> path = new ArrayList<>(List.of(presented.getFirst()));
        while (true) {
            boolean isTrusted = caCertificates.contains(path.getLast());
            X509Certificate issuer =
                    isTrusted && isSelfIssued(path.getLast()) ? null : nextIssuer(path, caCertificates);
            if (issuer == null && isTrusted) {
                return path;
            }
            issuer = issuer == null ? nextIssuer(path, presented) : issuer;
            if (issuer == null) {
                throw new CertificateException("the issuer " + new CertificateText(path.getLast()).issuer()
                        + " is not trusted, or the client did not send its certificate");
            }
            path.add(issuer);
        }
    }

    /** Of a CA that was renewed with the same key, returns the certificate that expires last. */
    private static @Nullable X509Certificate nextIssuer(List<X509Certificate> path, List<X509Certificate> candidates) {
        return candidates.stream()
                .filter(candidate -> !path.contains(candidate) && hasIssued(candidate, path.getLast()))
                .max(Comparator.comparing(ClientChainVerifier::expiry))
                .orElse(null);
    }

    private static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    private static void validate(
            CertificateFactory factory, List<X509Certificate> path, X509Certificate anchor, Date now)
            throws GeneralSecurityException, IOException {
        // The JDK ignores the constraints of an anchor, so it would let a trusted client certificate issue others.
        boolean isVersion1Root = anchor.getVersion() == 1 && isSelfIssued(anchor);
        require(
                isVersion1Root || anchor.getBasicConstraints() >= path.size() - 1,
                "the trusted CA may not issue this chain");
        byte[] nameConstraints = anchor.getExtensionValue(NAME_CONSTRAINTS);
        if (nameConstraints != null) {
            var permitted = new X509CertSelector();
            permitted.setNameConstraints(DerValue.parse(nameConstraints).content());
            require(path.stream().allMatch(permitted::match), "a name violates the trusted CA's name constraints");
        }
        var parameters = new PKIXParameters(Set.of(new TrustAnchor(anchor, /* nameConstraints= */ null)));
        parameters.setDate(now);
        parameters.setRevocationEnabled(false);
        parameters.setPolicyQualifiersRejected(false);
        CertPathValidator.getInstance("PKIX").validate(factory.generateCertPath(path), parameters);
    }

    private static Instant expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    private static boolean isSelfIssued(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    private static void require(boolean condition, String otherwise) throws CertificateException {
        if (!condition) {
            throw new CertificateException(otherwise);
        }
    }
}
