package io.headgate.server.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.Json;
import io.headgate.cli.node.StatusText;
import io.headgate.server.testing.FakeServiceManager;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.ProxyClients;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TrustingTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests handovers between processes while clients send requests. */
@Tag("system-node")
class HandoverTest {
    @AutoClose
    private final HttpClient client = HttpClient.newHttpClient();

    @AutoClose
    private final HandoverProxy front;

    @AutoClose
    private final FakeServiceManager systemd;

    HandoverTest(@TempDir Path folder) throws Exception {
        front = HandoverProxy.start(folder);
        systemd = new FakeServiceManager(folder);
    }

    private HttpResponse<String> admin(String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + front.admin() + path));
        return client.send(request.build(), BodyHandlers.ofString());
    }

    @Test
    void noClientNoticesThatProcessesTakeOverFromOneAnother() throws Exception {
        try (NodeProcess node = front.run(systemd.environmentWithWatchdog(), "--workers", "2");
                var clients = new ProxyClients(front.ports())) {
            clients.awaitMore(5);
            for (int i = 0; i < 2; i++) {
                long before = node.now().pid();
                NodeProcess.Answer answer = node.handOver();
                assertThat(answer.exitCode()).as(answer.err() + node.said()).isZero();
                assertThat(answer.out())
                        .contains("process " + node.now().pid() + " serves; process " + before + " ends");
                assertThat(node.now().parent().map(ProcessHandle::pid))
                        .as("systemd supervises only its own children")
                        .isNotEqualTo(Optional.of(before));
                byte[] status = admin("/status").body().getBytes(StandardCharsets.UTF_8);
                assertThat(StatusText.render(Json.read(status, Map.class)))
                        .contains("took over from process " + before + " at ");
                clients.awaitMore(5);
            }
            node.awaitEndOfThoseBefore();
            assertThat(clients.lost()).as(node.said()).isEmpty();

            // systemd listens to the main process only, so that the order says who may have spoken.
            Await.until(
                    () -> "a last word in " + systemd.heardWithoutPings(),
                    () -> systemd.heardWithoutPings().size() == 7);
            String newest = "MAINPID=" + node.now().pid() + "\nREADY=1\nWATCHDOG_USEC=0\n";
            String ready = "READY=1\nWATCHDOG_USEC=400000\n";
            assertThat(systemd.heardWithoutPings())
                    .satisfiesExactly(
                            first -> assertThat(first).startsWith(ready + "STATUS=4 listeners"),
                            begun -> assertThat(begun).matches("RELOADING=1\nMONOTONIC_USEC=[0-9]+\nSTATUS=.*"),
                            named -> assertThat(named).startsWith("MAINPID="),
                            itself -> assertThat(itself).startsWith(ready),
                            begun -> assertThat(begun).startsWith("RELOADING=1\n"),
                            named -> assertThat(named).startsWith(newest),
                            itself -> assertThat(itself).startsWith(ready));
            systemd.awaitPing();
        }
    }

    @Test
    @Tag("exhaustive")
    void theCommandPrintsWhyTheNewProcessCannotStart() throws Exception {
        Path temporary = Files.createDirectory(front.folder().resolve("tmp"));
        try (NodeProcess node = front.run(Map.of("JAVA_TOOL_OPTIONS", "-Dio.netty.native.workdir=" + temporary))) {
            // Netty creates a missing directory, but cannot unpack its libraries into a file.
            Files.move(temporary, front.folder().resolve("moved"));
            Files.createFile(temporary);

            NodeProcess.Answer answer = node.handOver();

            assertThat(answer.exitCode()).isOne();
            assertThat(answer.err()).contains("epoll is unavailable", "Not a directory");
            assertThat(node.said()).doesNotContain("internal error");

            Files.writeString(front.folder().resolve("front.yaml"), "store: { endpoint: nowhere }");
            assertThat(node.handOver().err()).contains("store.endpoint: unknown key");
        }
    }

    @Test
    @Tag("exhaustive")
    void aTcpListenerKeepsItsTlsConnectionsAndTerminatesNewOnes() throws Exception {
        int port = FreePorts.next();
        Path file = front.folder().resolve("front.yaml");
        Files.writeString(file, """
                drain: 10m
                listeners:
                  db:
                    bind: "127.0.0.1:%d"
                    protocol: tcp
                    pool: db
                    certificates: [{ cert: cert.pem, key: key.pem }]
                    timeouts: { head: 10m }
                pools: { db: { endpoints: ["127.0.0.1:%d"] } }
                """.formatted(port, front.endpoint().port()));
        try (NodeProcess node = front.run(Map.of(), "--workers", "2")) {
            try (Socket beforeHandshake = connect(port);
                    Socket established = startTls(connect(port))) {
                assertServes(established);

                NodeProcess.Answer answer = node.handOver();

                assertThat(answer.exitCode()).as(answer.err() + node.said()).isZero();
                assertServes(established);
                try (Socket late = startTls(beforeHandshake)) {
                    assertServes(late);
                }
            }
            node.awaitEndOfThoseBefore();
            try (Socket fresh = startTls(connect(port))) {
                assertServes(fresh);
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void aTcpConnectionOutlastsTheDefaultDrainUntilTheNextHandoverUnlessItMayHaveToMove() throws Exception {
        int port = FreePorts.next();
        int tiedPort = FreePorts.next();
        int checkedPort = FreePorts.next();
        var primary = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress());
        Files.writeString(front.folder().resolve("front.yaml"), """
                data-stores: { orders: { initial-writer: east } }
                sites: { east: {} }
                listeners:
                  db: { bind: "127.0.0.1:%d", protocol: tcp, pool: db }
                  tied: { bind: "127.0.0.1:%d", protocol: tcp, pool: tied }
                  checked: { bind: "127.0.0.1:%d", protocol: tcp, pool: checked }
                pools:
                  db: { endpoints: { east: ["127.0.0.1:%4$d"] } }
                  tied: { follows: orders, endpoints: { east: ["127.0.0.1:%4$d"] } }
                  checked:
                    endpoints: { east: ["127.0.0.1:%4$d"] }
                    health: { tcp: true, port: %5$d, interval: 1s }
                    close-when-down: true
                """.formatted(
                        port, tiedPort, checkedPort, front.endpoint().port(), primary.getLocalPort()));
        try (NodeProcess node = front.run(Map.of(), "--workers", "1", "--site", "east");
                Socket connection = connect(port);
                Socket tied = connect(tiedPort);
                Socket checked = connect(checkedPort);
                primary) {
            assertServes(connection);
            assertServes(tied);
            ProcessHandle first = node.now();
            assertThat(node.handOver().exitCode()).as(node.said()).isZero();
            Await.until(Duration.ofMinutes(2), node::said, () -> {
                assertServes(connection);
                assertServes(checked);
                return node.said().contains("waiting up to an hour");
            });

            assertThat(isClosed(tied)).isTrue();
            assertServes(checked);
            primary.close();
            assertThat(isClosed(checked)).isTrue();
            assertServes(connection);
            assertThat(node.handOver().exitCode()).as(node.said()).isZero();
            Await.until(node::said, () -> !first.isAlive());
            assertThat(node.said()).contains("because the next handover has begun");
        }
    }

    private static boolean isClosed(Socket connection) throws IOException {
        try {
            return connection.getInputStream().read() < 0;
        } catch (SocketException _) {
            return true;
        }
    }

    private static Socket connect(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) Await.LIMIT.toMillis());
        return socket;
    }

    private static Socket startTls(Socket plain) throws Exception {
        return TrustingTls.context()
                .getSocketFactory()
                .createSocket(plain, "localhost", plain.getPort(), /* autoClose= */ true);
    }

    private static void assertServes(Socket connection) throws IOException {
        connection.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        var response = new StringBuilder();
        while (response.indexOf(HandoverProxy.BODY) < 0) {
            int next = connection.getInputStream().read();
            assertThat(next).as(response.toString()).isNotNegative();
            response.append((char) next);
        }
    }

    @Test
    void aNewProcessThatDoesNotComeToServeChangesNothing() throws Exception {
        try (NodeProcess node = front.run(systemd.environment(), "--workers", "1")) {
            try (var clients = new ProxyClients(front.ports())) {
                front.write("hosts: { nonsense");
                NodeProcess.Answer answer = node.handOver();
                assertThat(answer.exitCode()).isEqualTo(1);
                assertThat(answer.err()).contains("the new process refused to take over: ", "front.yaml:");
                assertThat(node.now().descendants()).isEmpty();
                clients.awaitMore(5);
                assertThat(clients.lost()).isEmpty();
            }
            assertThat(admin("/status").statusCode()).isEqualTo(200);
        }
    }
}
