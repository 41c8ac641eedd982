package io.headgate.server.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node with little direct memory keeps more stalled downloads than its full-sized buffers would allow. */
@Tag("system-proxy")
final class StalledDownloadsTest {
    private static final int DOWNLOADS = 100;
    private static final int SOCKET_BUFFER_BYTES = 64 << 10;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /** The origin has stalled once it has sent nothing for this long. A shorter stall only weakens the test. */
    private static final Duration QUIET = Duration.ofMillis(500);

    private final List<Socket> clients = new ArrayList<>();
    private final AtomicLong lastWriteNanos = new AtomicLong();

    @AfterEach
    void disconnect() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
    }

    @Test
    void everyDownloadContinuesAfterAllHaveStalled(@TempDir Path directory) throws Exception {
        int port = FreePorts.next();
        try (var origin = new ServerSocket(/* port= */ 0, DOWNLOADS, LOOPBACK)) {
            Path file =
                    Files.writeString(directory.resolve("headgate.yaml"), """
                    listeners: { web: { bind: "127.0.0.1:%d" } }
                    hosts: { "*": { routes: [{ pool: app }] } }
                    pools: { app: { endpoints: ["127.0.0.1:%d"] } }
                    """.formatted(port, origin.getLocalPort()));
            try (var node = new NodeProcess(
                    directory,
                    Map.of("JAVA_TOOL_OPTIONS", "-XX:MaxDirectMemorySize=20m"),
                    List.of("run", file.toString(), "--workers", "1"))) {
                node.await("ready: ");
                origin.setSoTimeout((int) Await.LIMIT.toMillis());
                for (int i = 0; i < DOWNLOADS; i++) {
                    request(port);
                    Socket upstream = origin.accept();
                    lastWriteNanos.set(System.nanoTime());
                    Thread.startVirtualThread(() -> respondEndlessly(upstream));
                }
                Await.until("the origin to stall", () -> System.nanoTime() - lastWriteNanos.get() > QUIET.toNanos());

                for (Socket client : clients) {
                    // More than the kernel's default send buffer can hold.
                    client.getInputStream().skipNBytes(5 << 20);
                    client.close();
                }
                assertThat(node.said()).doesNotContain("direct buffer memory");
            }
        }
    }

    private void request(int port) throws IOException {
        var client = new Socket();
        clients.add(client);
        client.setReceiveBufferSize(SOCKET_BUFFER_BYTES);
        client.setSoTimeout((int) Await.LIMIT.toMillis());
        client.connect(new InetSocketAddress(LOOPBACK, port));
        client.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    }

    private void respondEndlessly(Socket upstream) {
        try (upstream) {
            upstream.setSendBufferSize(SOCKET_BUFFER_BYTES);
            var _ = upstream.getInputStream().read();
            OutputStream out = upstream.getOutputStream();
            out.write("HTTP/1.1 200 OK\r\nContent-Length: 9999999999\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            var part = new byte[SOCKET_BUFFER_BYTES];
            while (true) {
                out.write(part);
                lastWriteNanos.set(System.nanoTime());
            }
        } catch (IOException _) {
            // The client has left.
        }
    }
}
