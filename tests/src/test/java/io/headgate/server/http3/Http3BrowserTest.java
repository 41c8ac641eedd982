package io.headgate.server.http3;

import static io.headgate.server.http3.Http3Node.gatewayTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.HeadlessChromium;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.UdpForwarder;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests Chromium against a node with four workers. Its ClientHello spans several packets, in shuffled pieces. */
@Tag("system-proxy")
@Tag("exhaustive")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class Http3BrowserTest {
    private static final String HOSTS = """
            hosts:
              "*":
                routes:
                  - { match: { path: /protocol }, respond: { body: { template: "${protocol}" } } }
                  - pool: app
            """;

    private static final String PROTOCOL = "fetch('/protocol', { cache: 'no-store' }).then(it => it.text())";

    /** Downloads the content, uploads it, and yields the hash of its echo. */
    private static final String TRANSFER = """
            fetch('/content').then(it => it.arrayBuffer())
              .then(body => fetch('/echo', { method: 'POST', body })).then(it => it.arrayBuffer())
              .then(echo => crypto.subtle.digest('SHA-256', echo))
              .then(hash => btoa(String.fromCharCode(...new Uint8Array(hash))))
            """;

    private final Http3Node node;
    private final UdpForwarder lossy;
    private final UdpForwarder rebinding;
    private final UdpForwarder retrying;
    private final HeadlessChromium chromium;

    Http3BrowserTest(@TempDir Path directory) throws Exception {
        Counterparts.require("chromium");
        node = new Http3Node(directory);
        lossy = gatewayTo(node.port, /* loss= */ 0.02);
        rebinding = gatewayTo(node.port, /* loss= */ 0);
        retrying = gatewayTo(node.retryPort, /* loss= */ 0);
        // Chromium uses QUIC with a private CA only for a host that this list names, but then on any of its ports.
        String forced = String.join(",", origin(lossy.port()), origin(rebinding.port()), origin(retrying.port()));
        try (InputStream certificate = Files.newInputStream(node.identity.certificate())) {
            byte[] key = CertificateFactory.getInstance("X.509")
                    .generateCertificate(certificate)
                    .getPublicKey()
                    .getEncoded();
            chromium = new HeadlessChromium(
                    directory.resolve("chromium"),
                    Http3Node.HOST,
                    "--origin-to-force-quic-on=" + forced,
                    "--explicitly-allowed-ports=" + node.port,
                    "--ignore-certificate-errors-spki-list=" + hash(key));
        }
    }

    @BeforeAll
    void start() throws Exception {
        node.configure(HOSTS);
        node.start();
    }

    @AfterAll
    void stop() throws Exception {
        try (node;
                lossy;
                rebinding;
                retrying;
                chromium) {
            assertThat(node.process().said()).doesNotContain("Exception");
        }
    }

    private static String hash(byte[] bytes) throws Exception {
        return Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("SHA-256").digest(bytes));
    }

    private static String origin(int port) {
        return Http3Node.HOST + ":" + port;
    }

    private HeadlessChromium.Tab open(int port) throws Exception {
        HeadlessChromium.Tab tab = chromium.open("https://" + origin(port) + "/protocol");
        tab.await("/protocol HTTP/");
        return tab;
    }

    private static void assertTransfers(HeadlessChromium.Tab tab) throws Exception {
        assertThat(tab.evaluate(TRANSFER)).isEqualTo(hash(ContentBackend.CONTENT));
        assertThat(tab.evaluate(PROTOCOL)).isEqualTo("HTTP/3");
    }

    @Test
    void upgradesThroughAltSvc() throws Exception {
        try (HeadlessChromium.Tab tab = open(node.port)) {
            assertThat(tab.text()).isEqualTo("HTTP/2");
            Await.until("HTTP/3", () -> tab.evaluate(PROTOCOL).equals("HTTP/3"));
            assertTransfers(tab);
        }
    }

    @Test
    void recoversFromTwoPercentLoss() throws Exception {
        try (HeadlessChromium.Tab tab = open(lossy.port())) {
            assertTransfers(tab);
            assertThat(lossy.lostPackets()).isPositive();
        }
    }

    @Test
    void aDownloadContinuesAfterAGatewayChangesItsPort() throws Exception {
        try (HeadlessChromium.Tab tab = open(rebinding.port())) {
            long before = node.migrations();
            rebinding.rebindAfter(ContentBackend.CONTENT.length / 3, "127.0.0.1");
            assertTransfers(tab);
            node.awaitMigrationAfter(before);
        }
    }

    @Test
    void followsARetryPacket() throws Exception {
        try (HeadlessChromium.Tab tab = open(retrying.port())) {
            assertTransfers(tab);
            assertThat(retrying.retryPackets()).isPositive();
        }
    }
}
