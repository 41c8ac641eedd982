package io.headgate.pki;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks issued certificates with Java's PKIX validator and with OpenSSL's strict verification. */
class CertificateIssuerTest {
    private static final Instant NOW = Instant.parse("2031-05-06T07:08:09Z");

    @HegelTest(testCases = 30)
    void whatItIssuesIsTrustedByWhoTrustsItForTheTimeAndTheNamesThatWereAskedFor(TestCase tc) throws Exception {
        int days = tc.draw(integers(1, 10_000), "days");
        List<String> hosts = tc.draw(
                lists(sampledFrom("a.example", "*.b.example", "192.0.2.1", "2001:db8:0:0:0:0:0:1"))
                        .minSize(1)
                        .maxSize(30),
                "hosts");
        CertificateIssuer issuer = CertificateIssuer.create("authority", NOW, Duration.ofDays(20_000));
        X509Certificate issued =
                issuer.issue("someone", hosts, NOW, Duration.ofDays(days)).leaf();

        var trust = new PKIXParameters(Set.of(new TrustAnchor(issuer.own().leaf(), null)));
        trust.setRevocationEnabled(false);
        trust.setDate(Date.from(NOW.plusSeconds(1)));
        CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(issued)), trust);
        assertThat(issued.getNotAfter().toInstant()).isEqualTo(NOW.plus(Duration.ofDays(days)));
        assertThat(issued.getSubjectAlternativeNames())
                .extracting(name -> name.get(1))
                .isEqualTo(List.copyOf(hosts));
    }

    @Test
    @Tag("slow")
    void opensslTakesItStrictly(@TempDir Path folder) throws Exception {
        CertificateIssuer issuer = CertificateIssuer.create("authority", Instant.now(), Duration.ofDays(2));
        CertifiedKey key = issuer.issue("someone", List.of("a.example"), Instant.now(), Duration.ofDays(1));
        Path authority =
                Files.writeString(folder.resolve("ca.pem"), issuer.own().certificatesPem());
        Path issued = Files.writeString(folder.resolve("key.pem"), key.certificatesPem() + key.keyPem());

        assertThat(new OpenSsl(folder)
                        .run("verify -x509_strict -purpose sslserver -verify_hostname a.example -CAfile " + authority
                                + " " + issued))
                .isEqualTo(issued + ": OK\n");
        assertThat(CertifiedKey.read(issued, /* key= */ null).leaf()).isEqualTo(key.leaf());
    }

    @Test
    @Tag("slow")
    void aCaThatAnotherProgramCreatedCanSign(@TempDir Path folder) throws Exception {
        var openssl = new OpenSsl(folder);
        Path ca = folder.resolve("ca.pem");
        Path key = folder.resolve("ca.key");
        openssl.run("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=old -keyout " + key
                + " -out " + ca);
        CertifiedKey made = CertificateIssuer.of(CertifiedKey.read(ca, key))
                .issue("someone", List.of("a.example"), Instant.now(), Duration.ofDays(1));
        Path issued = Files.writeString(folder.resolve("issued.pem"), made.certificatesPem());

        assertThat(openssl.run("verify -CAfile " + ca + " " + issued)).isEqualTo(issued + ": OK\n");
    }

    @Test
    void aCertificateOfOnesOwnIsItsOwnAuthority() throws Exception {
        X509Certificate own = CertificateIssuer.selfSigned(
                        "front", List.of("localhost"), Instant.now(), Duration.ofDays(1))
                .leaf();
        own.verify(own.getPublicKey());
        own.checkValidity();
        assertThat(own.getIssuerX500Principal()).isEqualTo(own.getSubjectX500Principal());
    }
}
