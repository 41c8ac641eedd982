package io.headgate.server.pool;

import static io.headgate.balance.EndpointHealth.HEALTHY;
import static io.headgate.balance.EndpointHealth.UNHEALTHY;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests backup endpoints and {@code close-when-down} with HTTP requests, tunnels and UDP sessions. */
@Tag("slow")
final class EndpointFailoverTest {
    private final AtomicBoolean isUp = new AtomicBoolean(true);

    @TempDir
    private Path directory;

    @AutoClose
    private final ConfiguredProxy proxy = new ConfiguredProxy();

    /** Reports {@link #isUp} on a port of its own. */
    @AutoClose
    private final StubEndpoint checked =
            StubEndpoint.tcp(StubEndpoint.http(_ -> StubEndpoint.response(isUp.get() ? 200 : 503, "")));

    EndpointFailoverTest() throws IOException {}

    private String pool(String settings, String primary, String... others) {
        String rest = String.join(", ", others);
        return """
                %s, health: { http: /, interval: 200ms, unhealthy: 2, healthy: 1 },
                endpoints: [{ address: '%s', health-port: %d }, %s]
                """.formatted(settings, primary, checked.port(), rest).strip();
    }

    private static String backup(StubEndpoint endpoint) {
        return "{ address: '" + endpoint.address + "', backup: true }";
    }

    @Test
    void aStickySessionReturnsFromTheBackupWhenThePrimaryRecovers() throws Exception {
        isUp.set(false);
        try (var primary = StubEndpoint.tcp(StubEndpoint.saying("primary"));
                var backup = StubEndpoint.tcp(StubEndpoint.saying("backup"))) {
            proxy.serve("http", pool("persistence: { cookie: at }", primary.address, backup(backup)));
            proxy.awaitHealth(UNHEALTHY, HEALTHY);
            String response = proxy.get("/");
            assertThat(response).endsWith("backup").contains("at=");
            String cookie = "Cookie: " + response.replaceFirst("(?s).*(at=[^;]*);.*", "$1");

            isUp.set(true);
            proxy.awaitHealth(HEALTHY, HEALTHY);

            assertThat(proxy.get("/", cookie)).endsWith("primary").contains("at=");
        }
    }

    @Test
    void aPrimaryThatIsDownAtTheStartMakesWayAfterOneCheck() throws Exception {
        isUp.set(false);
        try (var backup = StubEndpoint.tcp(StubEndpoint.saying("backup"))) {
            proxy.serve(
                    "http",
                    "when-all-down: refuse, health: { http: /, interval: 1h }, endpoints: ['%s', %s]"
                            .formatted(checked.address, backup(backup)));
            proxy.awaitHealth(UNHEALTHY, HEALTHY);

            assertThat(proxy.get("/")).endsWith("backup");
        }
    }

    @Test
    void aRequestIsRetriedOnABackupWithoutHealthChecks() throws Exception {
        try (var backup = StubEndpoint.tcp(StubEndpoint.saying("backup"))) {
            proxy.serve(
                    "http",
                    "when-all-down: refuse, endpoints: ['127.0.0.1:%d', %s]"
                            .formatted(FreePorts.next(), backup(backup)));

            assertThat(proxy.get("/")).endsWith("backup");
        }
    }

    @Test
    void aRequestInFlightMovesToAnotherEndpoint() throws Exception {
        try (var hanging = StubEndpoint.tcp((in, _) -> in.readAllBytes());
                var backup = StubEndpoint.tcp(StubEndpoint.saying("backup"))) {
            proxy.serve("http", pool("close-when-down: true", hanging.address, backup(backup)));
            proxy.awaitHealth(HEALTHY, HEALTHY);
            Socket client = proxy.send("/");
            Await.until("the request to be sent", () -> proxy.stats(0).requests() == 1);

            isUp.set(false);

            assertThat(ConfiguredProxy.readAll(client)).endsWith("backup");
            assertThat(proxy.stats(0).closedWhenDown).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http1", "http2"})
    void aRequestThatCannotBeRetriedIsLoggedAsEndpointDown(String protocol) throws Exception {
        byte[] settings = {0, 0, 0, 4, 0, 0, 0, 0, 0};
        Path up = Files.createFile(directory.resolve("up"));
        var reason = new CompletableFuture<String>();
        proxy.proxy.observeExchanges(exchange -> reason.complete(String.valueOf(exchange.reason())));
        try (var hanging = StubEndpoint.tcp((in, out) -> {
            out.write(settings, 0, protocol.equals("http2") ? settings.length : 0);
            in.readAllBytes();
        })) {
            proxy.serve("http", """
                    close-when-down: true, protocol: %s, endpoints: ['%s'],
                    health: { command: [test, -e, '%s'], interval: 200ms, unhealthy: 2 }
                    """.formatted(protocol, hanging.address, up));
            proxy.awaitHealth(HEALTHY);
            Socket client = proxy.connect();
            client.getOutputStream().write("POST / HTTP/1.0\r\nContent-Length: 1\r\n\r\nx".getBytes(ISO_8859_1));
            Await.until("the request to be sent", () -> proxy.stats(0).requests() == 1);

            Files.delete(up);

            assertThat(ConfiguredProxy.readAll(client)).startsWith("HTTP/1.1 502");
            assertThat(reason).succeedsWithin(Await.LIMIT).isEqualTo("endpoint-down");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTunnelIsClosedOnlyIfThePoolIsConfiguredSo(boolean closes) throws Exception {
        try (var echo = StubEndpoint.tcp((in, out) -> {
            StubEndpoint.http(_ -> "HTTP/1.1 101 X\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n")
                    .serve(in, out);
            in.transferTo(out);
        })) {
            proxy.serve("http", pool("close-when-down: " + closes, echo.address));
            proxy.awaitHealth(HEALTHY);
            try (Socket client = proxy.connect()) {
                client.getOutputStream()
                        .write("GET / HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n"
                                .getBytes(ISO_8859_1));
                assertThat(StubEndpoint.readHead(client.getInputStream())).startsWith("HTTP/1.1 101");

                isUp.set(false);
                proxy.awaitHealth(UNHEALTHY);

                if (closes) {
                    Await.until("the tunnel to close", () -> proxy.proxy.stats().listener("front").open == 0);
                } else {
                    client.getOutputStream().write(7);
                    assertThat(client.getInputStream().read()).isEqualTo(7);
                }
            }
        }
    }

    @Test
    void aUdpSessionIsClosed() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var endpoint = new DatagramSocket(0, loopback);
                var client = new DatagramSocket(0, loopback)) {
            proxy.serve("udp", pool("close-when-down: true", "127.0.0.1:" + endpoint.getLocalPort()));
            proxy.awaitHealth(HEALTHY);
            client.send(new DatagramPacket(new byte[1], 1, loopback, proxy.port));
            Await.until("a session", () -> proxy.stats(0).openConnections() == 1);

            isUp.set(false);
            proxy.awaitHealth(UNHEALTHY);

            assertThat(proxy.stats(0).openConnections()).isZero();
            assertThat(proxy.proxy.stats().listener("front").disconnects())
                    .containsEntry(DisconnectReason.ENDPOINT_DOWN, 1L);
        }
    }
}
