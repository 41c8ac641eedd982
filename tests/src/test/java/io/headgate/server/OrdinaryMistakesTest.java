package io.headgate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.pki.CertificateIssuer;
import io.headgate.server.testing.RunningNode;
import io.headgate.server.testing.RunningStore;
import io.headgate.testkit.Await;
import io.headgate.testkit.StubBackend;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Makes ordinary mistakes with real commands and a real node, and expects plain words without Java's names. */
@Tag("slow")
final class OrdinaryMistakesTest {
    private static final Pattern JAVA =
            Pattern.compile("\\w(Exception|Error)\\b|\\b(javax?|sun)\\.[a-z]+\\.|PKIX|: null\\b");
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    /** The values of the tables' placeholders. Every address is a socket of this test. */
    private static final Map<String, String> PLACES = new LinkedHashMap<>();

    private static final List<AutoCloseable> SOCKETS = new ArrayList<>();

    @TempDir
    private static Path directory;

    @BeforeAll
    static void startPeers() throws Exception {
        PLACES.put("$DIR", directory.toString());
        var down = new Socket();
        SOCKETS.add(down);
        down.bind(new InetSocketAddress(LOOPBACK, 0));
        PLACES.put("$DOWN", "127.0.0.1:" + down.getLocalPort());
        serve("$SSH", new ServerSocket(0, 0, LOOPBACK), "SSH-2.0-OpenSSH_9.6\r\n\r\n");
        StubBackend web = StubBackend.start(_ -> StubBackend.Reply.of(200, "<html>"));
        SOCKETS.add(web);
        PLACES.put("$WEB", "127.0.0.1:" + web.port());
        StubBackend api = StubBackend.start(_ -> StubBackend.Reply.json(200, "{\"ok\":true}"));
        SOCKETS.add(api);
        PLACES.put("$API", "127.0.0.1:" + api.port());
        StubBackend missing = StubBackend.start(_ -> StubBackend.Reply.of(404));
        SOCKETS.add(missing);
        PLACES.put("$MISSING", "127.0.0.1:" + missing.port());

        Instant now = Instant.now();
        var ca = CertificateIssuer.create("ca", now.minus(Duration.ofDays(9)), Duration.ofDays(30));
        Files.writeString(directory.resolve("ca.pem"), ca.own().certificatesPem());
        serveTls("$TLS", ca, "other.example", now.minus(Duration.ofHours(1)));
        serveTls("$EXPIRED", ca, "127.0.0.1", now.minus(Duration.ofDays(5)));
        Files.writeString(directory.resolve("junk"), "a: [");
        Files.writeString(
                directory.resolve("bad.pem"), "-----BEGIN CERTIFICATE-----\nMAMCAQE=\n-----END CERTIFICATE-----\n");
    }

    private static void serveTls(String place, CertificateIssuer ca, String host, Instant from) throws Exception {
        var issued = ca.issue("server", List.of(host), from, Duration.ofDays(1));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {issued}, null, null);
        serve(place, context.getServerSocketFactory().createServerSocket(0, 0, LOOPBACK), "");
    }

    /** Sends {@code greeting} to each client, and reads until the client closes. */
    private static void serve(String place, ServerSocket server, String greeting) {
        SOCKETS.add(server);
        PLACES.put(place, "127.0.0.1:" + server.getLocalPort());
        inBackground(() -> {
            while (true) {
                Socket client = server.accept();
                inBackground(() -> {
                    try (client) {
                        client.getOutputStream().write(greeting.getBytes(StandardCharsets.US_ASCII));
                        return client.getInputStream().readAllBytes();
                    }
                });
            }
        });
    }

    /** Runs work that ends with an exception when its socket closes. */
    private static void inBackground(Callable<?> work) {
        Thread.ofVirtual().start(new FutureTask<>(work));
    }

    @AfterAll
    static void stopPeers() throws Exception {
        for (AutoCloseable socket : SOCKETS) {
            socket.close();
        }
    }

    private static String filled(String text) {
        String result = text;
        for (var place : PLACES.entrySet()) {
            result = result.replace(place.getKey(), place.getValue());
        }
        return result;
    }

    private static void assertFails(String command, String words) {
        var run = RunningStore.headgate(Pattern.compile(" ")
                .splitAsStream(command)
                .map(OrdinaryMistakesTest::filled)
                .toArray(String[]::new));
        assertThat(run.out() + run.err()).contains(filled(words)).doesNotContainPattern(JAVA);
        assertThat(run.exitCode()).isNotZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            check $DIR                                            | cannot read the file: Is a directory
            check $DIR/junk                                       | junk:1:
            coordination check $DIR/gone                          | gone: cannot be read: No such file or directory
            drill check $DIR/gone                                 | cannot read the plan: No such file or directory
            canary report $DIR/gone                               | gone: No such file or directory
            certs init $DIR/junk/ca                               | Not a directory
            status --admin $DOWN                                  | cannot connect to $DOWN
            status --admin $SSH                                   | the response is not HTTP
            status --admin $WEB                                   | the response is not from a Headgate node
            tail --admin $DOWN --token-file $DIR/ca.pem           | ca.pem must hold one token on one line
            sql --endpoints $DOWN --token-file $DIR/ca.pem        | ca.pem must hold one token on one line
            status --admin $DOWN --token-file $DIR                | cannot read $DIR: Is a directory
            status --admin $DOWN --cacert $DIR                    | $DIR
            tail --admin $MISSING                                 | Check that this is a node's admin address
            rollout status --admin $API                           | the response is not from a Headgate node
            sql --endpoints $DOWN -c select                       | $DOWN: Connection refused
            status --admin https://$SSH                           | the peer does not speak TLS
            status --admin https://$TLS                           | the certificate is not signed by a trusted CA
            status --admin https://$TLS --cacert $DIR/ca.pem      | the certificate is not valid for 127.0.0.1
            status --admin https://$EXPIRED --cacert $DIR/ca.pem  | a certificate has expired
            status --admin https://$TLS --cacert $DIR/bad.pem     | bad.pem contains an invalid certificate
            store status --endpoints $DOWN                        | $DOWN: Connection refused
            store status --endpoints $SSH                         | the peer does not speak HTTP/2
            store status --endpoints https://$SSH                 | the peer does not speak TLS
            store status --endpoints https://$TLS                 | the certificate is not signed by a trusted CA
            store status --endpoints $DOWN --timeout soon         | 'soon'
            store get a --endpoints $DOWN --limit ten             | 'ten' is not a whole number
            store serve --data $DIR/junk/a --listen-client ::%    | '::%' is invalid: Expected scheme name
            store serve --data $DIR/a --listen-client http://$WEB --listen-peer http://$SSH | Address already in use
            drill new --postgres postgres://me@$DOWN/a --file $DIR/plan --endpoints $DOWN   | Connection refused
            """)
    void aCommandExplainsTheMistake(String command, String words) {
        assertFails(command, words);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            hosts: { a: { routes: [{ match: { path: { regex: '(' } }, respond: { status: 200 } }] } } | regex
            dns: { bind: ['$DOWN'], zones: { a.example: { file: ca.pem/zone } } }                     | ca.pem/zone
            admin: { bind: '$DOWN', cert: bad.pem, key: bad.pem }                  | contains an invalid certificate
            issuers: { a: { acme: 'https://[' } }                                  | issuers.a.acme
            drain: soon                                                            | drain: soon
            """)
    void checkExplainsTheMistake(String yaml, String words, @TempDir Path own) throws IOException {
        Files.copy(directory.resolve("bad.pem"), own.resolve("bad.pem"));
        Files.copy(directory.resolve("ca.pem"), own.resolve("ca.pem"));
        assertFails("check " + Files.writeString(own.resolve("front.yaml"), filled(yaml)), words);
    }

    @Test
    void aNodeExplainsWhyItsPeersFail() throws Exception {
        try (var node = new RunningNode()) {
            node.apply(filled("""
                    listeners: { web: { bind: "127.0.0.1:8080" } }
                    hosts: { "*": { routes: [{ pool: down, auth: { any: [ssh, untrusted] } }] } }
                    authenticators:
                      ssh: { jwt: { issuer: a, audience: [a], jwks: "http://$SSH/keys" } }
                      untrusted: { jwt: { issuer: a, audience: [a], jwks: "https://$TLS/keys" } }
                    pools:
                      down:
                        endpoints: ["$DOWN"]
                        health: &check { http: /, unhealthy: 1, timeout: 20s, interval: 20s }
                      plain: { endpoints: ["$SSH"], health: *check, tls: { ca: system } }
                      expired: { endpoints: ["$EXPIRED"], health: *check, tls: { ca: "$DIR/ca.pem" } }
                      other: { endpoints: ["$TLS"], health: *check, tls: { ca: "$DIR/ca.pem", server-name: a.example } }
                      program: { endpoints: ["$DOWN"], health: { command: [headgate-no-such-program], unhealthy: 1 } }
                    """), RunningNode.ANY_PORT);
            for (String words : List.of(
                    "Connection refused",
                    "the peer does not speak TLS",
                    "a certificate has expired",
                    "the certificate is not valid for a.example",
                    "cannot run headgate-no-such-program",
                    "/keys: the response is not HTTP",
                    "/keys: the certificate is not signed by a trusted CA")) {
                Await.until(
                        () -> words + " in " + events(node), () -> events(node).contains(words));
            }
            assertThat(events(node) + node.ask("/status").body().replaceAll("\"\\w+\" ?: ?(null)?", ""))
                    .doesNotContainPattern(JAVA);
        }
    }

    private static String events(RunningNode node) {
        node.maintain();
        return node.log.since(0).stream().map(event -> event.message()).toList().toString();
    }

    @Test
    void onlyABugThatACommandDoesNotHandleHasAStackTrace() {
        assertThat(unhandled(new UncheckedIOException(new IOException("No space left on device"))))
                .isEqualToIgnoringNewLines("No space left on device");
        assertThat(unhandled(new NullPointerException("pool")))
                .startsWith("internal error: java.lang.NullPointerException: pool")
                .contains("\tat io.headgate.server.OrdinaryMistakesTest");
    }

    private static String unhandled(RuntimeException failure) {
        Runnable failing = () -> {
            throw failure;
        };
        var err = new StringWriter();
        int exitCode = new CommandLine(CommandLine.Model.CommandSpec.wrapWithoutInspection(failing))
                .setExecutionExceptionHandler(
                        Main.commandLine(new String[] {"version"}).getExecutionExceptionHandler())
                .setErr(new PrintWriter(err))
                .execute();
        assertThat(exitCode).isOne();
        return err.toString();
    }
}
