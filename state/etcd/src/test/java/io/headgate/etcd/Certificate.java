package io.headgate.etcd;

import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A self-signed loopback certificate that both client and server use and trust.
 *
 * @param certificate in PEM
 * @param key its private key, in PKCS #8 and PEM
 */
record Certificate(Path certificate, Path key) {
    static Certificate make(Path folder) throws Exception {
        CertifiedKey made = CertificateIssuer.selfSigned(
                "localhost", List.of("localhost", "127.0.0.1"), Instant.now(), Duration.ofDays(2));
        return new Certificate(
                Files.writeString(folder.resolve("CERTIFICATE.pem"), made.certificatesPem()),
                Files.writeString(folder.resolve("PRIVATE-KEY.pem"), made.keyPem()));
    }
}
