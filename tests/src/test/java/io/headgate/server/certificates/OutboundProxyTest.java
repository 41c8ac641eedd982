package io.headgate.server.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.headgate.pki.PemFile;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.ServedStore;
import io.headgate.testkit.Await;
import io.headgate.testkit.acme.Pebble;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node behind Squid. Only Squid resolves the names of the CA, the identity provider and the allow check. */
@Tag("slow")
class OutboundProxyTest {
    @TempDir
    private Path directory;

    /** The host, path and headers of each request that the origin has received. */
    private final List<String> requests = new CopyOnWriteArrayList<>();

    private CertificateNode node;
    private Pebble pebble;
    private SquidProcess squid;
    private HttpsServer origin;

    @BeforeEach
    void startServers() throws Exception {
        node = new CertificateNode(directory.resolve("node"));
        squid = new SquidProcess(directory, "ca.proxied.test", "sso.proxied.test", "ask.proxied.test");
        pebble =
                Pebble.builder().httpPort(node.httpPort).tlsPort(node.httpsPort).start(directory);
        origin = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        origin.setHttpsConfigurator(new HttpsConfigurator(pebble.directoryTls()));
        origin.createContext("/", this::respond);
        origin.start();
        Files.writeString(directory.resolve("password"), SquidProcess.PASSWORD + "\n");
        Files.writeString(directory.resolve("client-secret"), "the-secret-of-the-client");
    }

    @AfterEach
    void stop() {
        try (var _ = squid;
                var _ = pebble;
                var _ = node) {
            if (origin != null) {
                origin.stop(0);
            }
        }
    }

    private String url(String name) {
        return "https://" + name + ".proxied.test:" + origin.getAddress().getPort();
    }

    /** One body serves as the discovery document and as the key set. */
    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            var headers = exchange.getRequestHeaders();
            requests.add("https://" + headers.getFirst("Host") + exchange.getRequestURI() + " " + headers.entrySet());
            exchange.sendResponseHeaders(200, 0);
            String body = """
                    {"issuer": "%1$s", "jwks_uri": "%1$s/discovered-keys", "keys": [],
                     "authorization_endpoint": "%1$s/login", "token_endpoint": "%1$s/token"}
                    """.formatted(url("sso"));
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }

    private String proxy() {
        return """
                outbound-proxy: { url: "%s", user: %s, password-file: "%s", no-proxy: [direct.proxied.test] }
                """.formatted(squid.url(), SquidProcess.USER, directory.resolve("password"));
    }

    private String services() {
        return node.listeners()
                + """
                issuers:
                  pebble: { acme: "https://ca.proxied.test:%d/dir", ca: "%2$s", challenges: [http-01] }
                authenticators:
                  tokens: { jwt: { issuer: a, audience: any, jwks: "%3$s/keys", ca: "%2$s" } }
                  direct: { jwt: { issuer: b, audience: any, jwks: "%4$s/keys", ca: "%2$s" } }
                  login: { oidc: { issuer: "%3$s", client-id: c, client-secret-file: "%5$s", ca: "%2$s" } }
                hosts:
                  "*":
                    tls: { issuer: pebble, on-demand: { ask: "%6$s/allowed" } }
                    routes: [{ respond: { body: ok } }]
                """.formatted(
                                pebble.directoryUrl().getPort(),
                                pebble.directoryCaFile(),
                                url("sso"),
                                url("direct"),
                                directory.resolve("client-secret"),
                                url("ask"));
    }

    private void start(Path systemCas, String javaOptions) throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost direct.proxied.test\n");
        node.start(Map.of(
                        "SSL_CERT_FILE",
                        systemCas.toString(),
                        "JAVA_TOOL_OPTIONS",
                        "-Djdk.net.hosts.file=" + hosts + " " + javaOptions))
                .await("ready: ");
    }

    private void awaitRequest(String url) throws Exception {
        Await.until(
                () -> url + " in " + node.process().said(),
                () -> requests.stream().anyMatch(request -> request.startsWith(url)));
    }

    private void assertEveryServiceIsReached() throws Exception {
        awaitRequest(url("sso") + "/keys");
        awaitRequest(url("sso") + "/discovered-keys");
        awaitRequest(url("direct") + "/keys");
        Await.until(
                () -> "a certificate in " + node.process().said(),
                () -> node.get("https://shop.example.test/", pebble.rootFile()).exitCode() == 0);
        awaitRequest(url("ask") + "/allowed?domain=shop.example.test");
    }

    /** Only the system's trust store has the CA of the allow check. */
    @Test
    void aStandaloneNodeUsesTheProxyAndRevealsItsPasswordNowhereElse() throws Exception {
        Path classes = directory.resolve("classes");
        node.configure(
                proxy() + node.listeners() + "hosts: { a.test: { tls: local, routes: [{ respond: { body: ok } }] } }");
        start(pebble.directoryCaFile(), "-Xlog:class+load:file=" + classes);
        assertThat(Files.readAllLines(classes))
                .isNotEmpty()
                .filteredOn(line -> line.contains("java.net.http."))
                .isEmpty();

        Files.writeString(directory.resolve("password"), "an-outdated-password");
        node.configure(proxy() + services());
        node.process().await("the outbound proxy " + squid.url() + " requires a valid user and password");
        String failingStatus = node.admin("/status");
        Files.writeString(directory.resolve("password"), SquidProcess.PASSWORD);
        assertEveryServiceIsReached();

        String visible = requests
                + failingStatus
                + node.admin("/status")
                + node.process().said();
        for (String password : List.of(SquidProcess.PASSWORD, "an-outdated-password")) {
            byte[] pair = (SquidProcess.USER + ":" + password).getBytes(StandardCharsets.UTF_8);
            assertThat(visible).doesNotContain(password, Base64.getEncoder().encodeToString(pair));
        }
    }

    /** Only Java's trust store has the CA of the allow check. */
    @Test
    @Tag("exhaustive")
    void aNodeOfAFleetUsesAProxyThatIsAddedToItsNodeFile() throws Exception {
        KeyStore trusted = KeyStore.getInstance("JKS");
        trusted.load(null, null);
        trusted.setCertificateEntry(
                "origin", PemFile.read(pebble.directoryCaFile()).certificates().getFirst());
        try (var out = Files.newOutputStream(directory.resolve("cacerts"))) {
            trusted.store(out, "unused".toCharArray());
        }
        Path keys = directory.resolve("sealing.keys");
        RunningStore.headgate("certs", "sealing-key", keys.toString());
        ServedStore.Place place = ServedStore.Place.free(1, "http").getFirst();
        try (var store =
                ServedStore.start(place, "--data", directory.resolve("store").toString())) {
            store.ready();
            assertThat(apply(proxy() + services(), place).err()).contains("Set it in each node file");
            assertThat(apply(services(), place)).matches(run -> run.exitCode() == 0);
            String nodeFile =
                    """
                    node: { name: edge-1, sealing-keys: "%s", files: ["%s", "%s"] }
                    store: { endpoints: ["%s"] }
                    """.formatted(keys, directory.resolve("client-secret"), pebble.directoryCaFile(), place.endpoint());
            node.configure(nodeFile);
            start(directory.resolve("missing.pem"), "-Djavax.net.ssl.trustStore=" + directory.resolve("cacerts"));
            node.process().await("its host name does not resolve");

            node.configure(nodeFile + proxy());
            assertEveryServiceIsReached();
        }
    }

    private RunningStore.Run apply(String yaml, ServedStore.Place store) throws IOException {
        Path file = Files.writeString(directory.resolve("shared.yaml"), yaml);
        return RunningStore.headgate("apply", file.toString(), "--endpoints", store.endpoint(), "--timeout", "60s");
    }
}
