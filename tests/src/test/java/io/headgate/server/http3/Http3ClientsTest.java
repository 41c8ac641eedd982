package io.headgate.server.http3;

import static io.headgate.server.http3.ContentBackend.CONTENT;
import static io.headgate.server.http3.ContentBackend.TEXT;
import static io.headgate.server.http3.Http3Node.gatewayTo;
import static io.headgate.server.http3.Http3Node.url;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.http3.ContentBackend.PacedDownload;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.OpenSslCa;
import io.headgate.testkit.UdpForwarder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests curl, whose QUIC is OpenSSL's, and ngtcp2's client against one node with four workers. */
@Tag("system-proxy")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class Http3ClientsTest {
    private static final String CONFIGURATION = """
              php: { protocol: fastcgi, endpoints: ["unix:php.sock"] }
            access-log: { path: access.log, format: { template: "${client} ${protocol} ${status} ${path}" } }
            authenticators: { staff: { basic: { file: users } } }
            limits:
              once: { rate: 1/d, burst: 1 }
            hosts:
              h3.test:
                routes:
                  - { match: { path: /client }, respond: { body: { template: "${client} ${protocol}" } } }
                  - { match: { path: /version }, respond: { body: %s } }
                  - { match: { path: /inside }, access: { allow: [127.0.0.1/32] }, pool: app }
                  - { match: { path: /limited }, limits: [once], pool: app }
                  - { match: { path: /staff }, auth: staff, pool: app }
                  - { match: { path: /cached }, cache: true, pool: app }
                  - { match: { path: /compressed }, compress: true, pool: app }
                  - { match: { path: /file }, files: public }
                  - { match: { path: /protocol.php }, cgi: { root: public }, pool: php }
                  - pool: app
              mtls.test:
                tls: { client-auth: { ca: ca.pem } }
                routes: [{ respond: { body: { template: "${client-certificate.subject}" } } }]
              edwards.test:
                routes: [{ respond: { body: edwards } }]
              managed.test:
                tls: local
                routes: [{ respond: { body: managed } }]
            """;

    private final Http3Node node;

    Http3ClientsTest(@TempDir Path directory) throws IOException {
        Counterparts.require("curl-http3", "gtlsclient");
        node = new Http3Node(directory);
    }

    @BeforeAll
    void start() throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-1").digest("secret".getBytes(UTF_8));
        Files.writeString(
                node.directory.resolve("users"),
                "ada:{SHA}" + Base64.getEncoder().encodeToString(hash));
        Files.write(Files.createDirectory(node.directory.resolve("public")).resolve("file"), CONTENT);
        node.configure(CONFIGURATION.formatted("first"));
        node.start();
    }

    @AfterAll
    void stop() {
        try (node) {
            assertThat(node.process().said()).doesNotContain("Exception");
        }
    }

    private String curl(String... arguments) throws Exception {
        return node.curl(node.port, arguments).awaitSuccess();
    }

    private void transferWithCurl(int port) throws Exception {
        node.curl(port, "-o", "saved/content", url("/content")).awaitSuccess();
        node.assertSavedContent("content");
        node.curl(port, "-o", "saved/echo", "--data-binary", "@content", url("/echo"))
                .awaitSuccess();
        node.assertSavedContent("echo");
    }

    private void transferWithNgtcp2(int port) throws Exception {
        node.gtlsclient(port, "-q", url("/content")).awaitSuccess();
        node.assertSavedContent("content");
        node.gtlsclient(port, "-q", "--http-method=POST", "--data=content", url("/echo"))
                .awaitSuccess();
        node.assertSavedContent("echo");
    }

    @Test
    void curlDownloadsAndUploads() throws Exception {
        transferWithCurl(node.port);
    }

    @Test
    void aCertificateMayHaveAnEd25519Key() throws Exception {
        assertThat(curl("https://edwards.test/")).isEqualTo("edwards");
    }

    @Test
    @Tag("exhaustive")
    void ngtcp2DownloadsAndUploads() throws Exception {
        transferWithNgtcp2(node.port);
    }

    @Test
    @Tag("exhaustive")
    void curlRecoversFromTwoPercentLoss() throws Exception {
        try (UdpForwarder path = gatewayTo(node.port, /* loss= */ 0.02)) {
            transferWithCurl(path.port());
            assertThat(path.lostPackets()).isPositive();
        }
    }

    @Test
    void ngtcp2RecoversFromTwoPercentLoss() throws Exception {
        try (UdpForwarder path = gatewayTo(node.port, /* loss= */ 0.02)) {
            transferWithNgtcp2(path.port());
            assertThat(path.lostPackets()).isPositive();
        }
    }

    @Test
    @Tag("exhaustive")
    void anUploadOfUnknownLengthArrivesUnchanged() throws Exception {
        curl("-o", "saved/echo", "-T", "content", "-H", "Transfer-Encoding: chunked", url("/echo"));
        node.assertSavedContent("echo");
    }

    @Test
    @Tag("exhaustive")
    void oneConnectionCarriesManyMoreRequestsThanItsStreamLimit() throws Exception {
        String log =
                node.gtlsclient(node.port, "--nstreams=500", url("/version")).awaitSuccess();
        assertThat(log.lines().filter(line -> line.contains("[:status: 200]"))).hasSize(500);
    }

    @Test
    @Tag("exhaustive")
    void aDownloadContinuesAfterNgtcp2MigratesToAnotherPort() throws Exception {
        PacedDownload download = node.backend.newDownload();
        try (UdpForwarder path = gatewayTo(node.port, /* loss= */ 0)) {
            ClientProgram client = node.gtlsclient(path.port(), "-q", "--change-local-addr=200ms", url(download.path));
            Await.until(client::toString, () -> {
                download.step();
                return path.clientPorts() == 2;
            });
            download.finish();
            client.awaitSuccess();
            node.assertSavedContent(download.name);
        }
    }

    @Test
    @Tag("exhaustive")
    void anIdleClientChangesItsPortUnannounced() throws Exception {
        try (UdpForwarder path = gatewayTo(node.port, /* loss= */ 0)) {
            node.gtlsclient(
                            path.port(),
                            "-q",
                            "--change-local-addr=200ms",
                            "--nat-rebinding",
                            "--delay-stream=400ms",
                            url("/content"))
                    .awaitSuccess();
            node.assertSavedContent("content");
            assertThat(path.clientPorts()).isEqualTo(2);
        }
    }

    /** The packets in flight to the old port are lost. */
    @Test
    @Tag("exhaustive")
    void ngtcp2ContinuesADownloadAfterAGatewayChangesItsPort() throws Exception {
        try (UdpForwarder path = gatewayTo(node.port, /* loss= */ 0)) {
            long before = node.migrations();
            path.rebindAfter(CONTENT.length / 3, "127.0.0.1");
            node.gtlsclient(path.port(), "-q", url("/content")).awaitSuccess();
            node.assertSavedContent("content");
            node.awaitMigrationAfter(before);
        }
    }

    @Test
    @Tag("exhaustive")
    void curlContinuesTransfersAfterAGatewayChangesItsPort() throws Exception {
        try (UdpForwarder path = gatewayTo(node.port, /* loss= */ 0)) {
            long before = node.migrations();
            path.rebindAfter(CONTENT.length / 3, "127.0.0.1");
            node.curl(path.port(), "-o", "saved/content", url("/content")).awaitSuccess();
            node.assertSavedContent("content");
            node.awaitMigrationAfter(before);

            path.rebindAfter(CONTENT.length / 3, "127.0.0.1");
            node.curl(path.port(), "-o", "saved/echo", "--data-binary", "@content", url("/echo"))
                    .awaitSuccess();
            node.assertSavedContent("echo");
            node.awaitMigrationAfter(before + 1);
        }
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @ValueSource(ints = {0, 1, 2, 3})
    void curlRepeatsALostPartOfItsHello(int position) throws Exception {
        for (int port : new int[] {node.port, node.retryPort}) {
            try (UdpForwarder path = gatewayTo(port, /* loss= */ 0)) {
                path.loseFromClients(Set.of(position));
                assertThat(node.curl(path.port(), url("/")).awaitSuccess()).isEqualTo(TEXT);
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void accessRulesLimitsAndTheLogSeeAClientsNewAddress() throws Exception {
        try (UdpForwarder path = gatewayTo(node.port, /* loss= */ 0)) {
            path.rebindAfter(CONTENT.length / 3, "127.0.0.2");
            String urls = url("/{inside,limited,limited/again,content,inside/moved,limited/moved,client}");

            String results = node.curl(path.port(), "-o", "saved/last", "-w", "%{http_code}/%{num_connects} ", urls)
                    .awaitSuccess();

            assertThat(results).isEqualTo("200/1 200/0 429/0 200/0 403/0 200/0 200/0 ");
            assertThat(node.saved("last")).asString(UTF_8).isEqualTo("127.0.0.2 HTTP/3");
        }
        Path log = node.directory.resolve("access.log");
        Await.until("the last line", () -> Files.readString(log).contains("127.0.0.2 HTTP/3 200 /client"));
        assertThat(Files.readAllLines(log))
                .contains("127.0.0.1 HTTP/3 200 /inside", "127.0.0.2 HTTP/3 403 /inside/moved");
    }

    @Test
    @Tag("exhaustive")
    void clientsFollowARetryPacket() throws Exception {
        try (UdpForwarder path = gatewayTo(node.retryPort, /* loss= */ 0)) {
            assertThat(node.curl(path.port(), url("/")).awaitSuccess()).isEqualTo(TEXT);
            assertThat(path.retryPackets()).isPositive();
        }
        assertThat(node.gtlsclient(node.retryPort, url("/")).awaitSuccess()).contains("type=Retry", "[:status: 200]");
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @ValueSource(strings = {"0x1a2a3a4a", "v2"})
    void aClientOfAnotherVersionNegotiatesVersionOne(String version) throws Exception {
        String preferred = version.equals("v2") ? "v2,v1" : "v1";
        ClientProgram client =
                node.gtlsclient(node.port, "--version=" + version, "--preferred-versions=" + preferred, url("/"));
        assertThat(client.awaitSuccess()).contains("type=VN", "[:status: 200]");
    }

    @Test
    @Tag("exhaustive")
    void postQuantumAndClassicalKeyExchangesWork() throws Exception {
        assertThat(curl("--curves", "X25519MLKEM768", url("/"))).isEqualTo(TEXT);
        assertThat(curl("--curves", "P-256", url("/"))).isEqualTo(TEXT);
    }

    @Test
    @Tag("exhaustive")
    void aClientWithoutAnAcceptableKeyShareRepeatsItsHello() throws Exception {
        assertThat(curl("--curves", "X448:X25519", url("/"))).isEqualTo(TEXT);
    }

    @Test
    @Tag("exhaustive")
    void basicAuthenticationApplies() throws Exception {
        assertThat(curl("-i", url("/staff"))).startsWith("HTTP/3 401").contains("www-authenticate: Basic");
        assertThat(curl("-u", "ada:secret", url("/staff"))).isEqualTo(TEXT);
    }

    @Test
    @Tag("exhaustive")
    void responsesAreCached() throws Exception {
        assertThat(curl("-i", url("/cached"), url("/cached")))
                .containsSubsequence("fwd=uri-miss", TEXT, "cache-status: headgate; hit", TEXT);
    }

    @Test
    @Tag("exhaustive")
    void responsesAreCompressed() throws Exception {
        assertThat(curl("-i", "--compressed", url("/compressed")))
                .contains("content-encoding: ")
                .endsWith(TEXT);
    }

    @Test
    @Tag("exhaustive")
    void filesAreServedWholeAndInRanges() throws Exception {
        curl("-o", "saved/file", url("/file"));
        node.assertSavedContent("file");
        curl("-o", "saved/range", "-r", "1000-99999", url("/file"));
        assertThat(node.saved("range")).isEqualTo(Arrays.copyOfRange(CONTENT, 1000, 100_000));
        assertThat(curl("-I", url("/file"))).contains("content-length: " + CONTENT.length);
    }

    @Test
    @Tag("exhaustive")
    void phpSeesTheProtocol() throws Exception {
        Counterparts.require("php-fpm");
        Files.writeString(
                node.directory.resolve("public/protocol.php"),
                "<?php echo $_SERVER['SERVER_PROTOCOL'], ' ', $_SERVER['HTTPS'], ' ', $_POST['word'];");
        Path settings = Files.writeString(node.directory.resolve("fpm.conf"), """
                [global]
                error_log = %1$s/fpm.log
                [app]
                listen = %1$s/php.sock
                pm = static
                pm.max_children = 1
                """.formatted(node.directory));
        try (var php = new ClientProgram(node.directory, List.of("php-fpm", "-n", "-F", "-R", "-y", "" + settings))) {
            Await.until(php::toString, () -> Files.exists(node.directory.resolve("php.sock")));
            assertThat(curl("-d", "word=posted", url("/protocol.php"))).isEqualTo("HTTP/3.0 on posted");
        }
    }

    @Test
    @Tag("exhaustive")
    void aManagedCertificateIsPresented() throws Exception {
        Await.until(
                node.process()::said,
                () -> node.curl(node.port, "--cacert", "data/local-ca.pem", "https://managed.test")
                                .awaitExit()
                        == 0);
        assertThat(curl("--cacert", "data/local-ca.pem", "https://managed.test"))
                .isEqualTo("managed");
    }

    @Test
    @Tag("exhaustive")
    void aHostRequiresAClientCertificateOfItsCa() throws Exception {
        node.ca.issue("ada", "extendedKeyUsage=clientAuth");
        OpenSslCa.selfSigned(node.directory, "eve", "extendedKeyUsage=clientAuth");
        String host = "https://mtls.test";

        assertThat(curl("--cert", "ada.pem", "--key", "ada.key", host)).isEqualTo("CN=ada");
        ClientProgram untrusted = node.curl(node.port, "--cert", "eve.pem", "--key", "eve.key", host);
        assertThat(untrusted.awaitExit()).as(untrusted::toString).isNotZero();
        ClientProgram anonymous = node.curl(node.port, host);
        assertThat(anonymous.awaitExit()).as(anonymous::toString).isNotZero();
        assertThat(curl("-i", "-H", "Host: mtls.test", url("/"))).startsWith("HTTP/3 421");
    }

    @Test
    @Tag("exhaustive")
    void aReloadKeepsTheConnection() throws Exception {
        PacedDownload download = node.backend.newDownload();
        String version = url("/version");
        ClientProgram client = node.curl(
                node.port,
                "-w",
                "/%{num_connects} ",
                "-o",
                "-",
                version,
                "-o",
                "saved/paced",
                url(download.path),
                version);
        Http3Node.awaitStart(download, client);

        node.configure(CONFIGURATION.formatted("second"));
        Await.until(node.process()::said, () -> curl(version).equals("second"));
        node.process().await("applied: revision 2");
        download.finish();

        assertThat(client.awaitSuccess()).isEqualTo("first/1 /0 second/0 ");
        node.assertSavedContent("paced");
    }
}
