package io.headgate.server;

import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Generates a self-signed certificate, valid for one day, with which to exercise TLS. */
public final class SelfSignedCertificate {
    private SelfSignedCertificate() {}

    /**
     * Writes a new ECDSA P-256 certificate and its key as PEM files.
     *
     * @param names DNS names and IP addresses it is for, at least one
     */
    public static X509Certificate write(Path cert, Path key, String... names)
            throws IOException, GeneralSecurityException {
        CertifiedKey made = CertificateIssuer.selfSigned(names[0], List.of(names), Instant.now(), Duration.ofDays(1));
        Files.writeString(cert, made.certificatesPem());
        Files.writeString(key, made.keyPem());
        return made.leaf();
    }
}
