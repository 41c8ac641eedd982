package io.headgate.configuration.compile;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the announcement of HTTP/3. The plain listener is the endpoint, and sends an Alt-Svc of its own. */
@EnabledOnOs(OS.LINUX)
final class AltSvcTest {
    private static final String HOST = "a.example.com";
    private static final String OURS = "h3=\":443\"; ma=86400";
    private static final String ENDPOINTS = "h2=\":1\"";
    private static final String HOSTS = """
            a.example.com:
              listeners: [secure]
              routes:
                - { match: { path: /proxied }, pool: app, rewrite: { host: endpoint.test } }
                - { match: { path: /local }, respond: {}, headers: { response: { set: { x-a: b } } } }
                - { match: { path: /file }, files: { root: DIR/www } }
                - { match: { path: /set }, respond: {}, headers: { response: { set: { alt-svc: clear } } } }
                - { match: { path: /removed }, respond: {}, headers: { response: { remove: [alt-svc] } } }
            endpoint.test:
              listeners: [plain]
              routes: [{ respond: { body: ok }, headers: { response: { set: { alt-svc: 'h2=":1"' } } } }]
            """;

    private final TlsTestbed testbed;

    AltSvcTest(@TempDir Path directory) throws Exception {
        Files.writeString(Files.createDirectory(directory.resolve("www")).resolve("file"), "content");
        testbed = new TlsTestbed(directory);
        testbed.pools("app: { endpoints: ['127.0.0.1:" + testbed.httpPort() + "'] }");
    }

    @AfterEach
    void stop() {
        testbed.close();
    }

    private void serve(String keys) throws Exception {
        testbed.serve("", "certificates: [{ cert: DIR/file.pem }], " + keys, HOSTS);
    }

    private static List<String> altSvc(TlsTestClient client, String host, String path, String... headers)
            throws Exception {
        assertThat(client.get(host, path, headers)).startsWith(path.equals("/missing") ? "404" : "200");
        return client.altSvc();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http/1.1", "h2"})
    void everyResponseHasItUnlessTheRouteEditsIt(String protocol) throws Exception {
        serve("http3: true");
        try (TlsTestClient client = testbed.connect(HOST, protocol, /* identity= */ null)) {
            for (String path : List.of("/proxied", "/local", "/local", "/file", "/missing")) {
                assertThat(altSvc(client, HOST, path)).as(path).containsExactly(OURS);
            }
            assertThat(altSvc(client, HOST, "/set")).containsExactly("clear");
            assertThat(altSvc(client, HOST, "/removed")).isEmpty();
            assertThat(altSvc(client, HOST + ":8443", "/local")).containsExactly("h3=\":8443\"; ma=86400");
        }
    }

    @Test
    void aReloadSwitchesItOnOpenConnections() throws Exception {
        serve("http3: true");
        try (TlsTestClient client = testbed.connect(HOST)) {
            assertThat(altSvc(client, HOST, "/proxied")).containsExactly(OURS);
            serve("http3: false");
            assertThat(altSvc(client, HOST, "/proxied")).containsExactly(ENDPOINTS);
            assertThat(altSvc(client, HOST, "/local")).isEmpty();
        }
    }

    @Test
    void theClientsOfATrustedProxyDoNotGetIt() throws Exception {
        serve("http3: true, trusted-proxies: [127.0.0.0/8]");
        try (TlsTestClient client = testbed.connect(HOST)) {
            assertThat(altSvc(client, HOST, "/local", "X-Forwarded-For: 192.0.2.1"))
                    .isEmpty();
            assertThat(altSvc(client, HOST, "/local")).containsExactly(OURS);
        }
    }
}
