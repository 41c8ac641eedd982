package io.headgate.configuration.compile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestWorkers;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import org.junit.jupiter.api.Test;

/** Tests {@code tunnel-timeout} from the configuration to the wire. */
final class TunnelTimeoutTest {
    private static final String UPGRADE = "Connection: upgrade\r\nUpgrade: echo\r\n\r\n";
    private static final int GIVE_UP_MILLIS = 30_000;

    @Test
    void anIdleTunnelIsClosedOnBothSides() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        int port = FreePorts.next();
        try (var proxy = new Proxy(TestWorkers.orElse(1), IoTransport.NIO, _ -> {});
                var listening = new ServerSocket(0, 1, loopback)) {
            Configuration configuration = TestConfigurations.valid("""
                    listeners: { web: { bind: "127.0.0.1:%d" } }
                    hosts: { "*": { routes: [{ pool: app, tunnel-timeout: 50ms }] } }
                    pools: { app: { endpoints: ["127.0.0.1:%d"] } }
                    """.formatted(port, listening.getLocalPort()))
                    .configuration();
            proxy.swap(
                    new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32])).compile(configuration, 1));

            try (var client = new Socket(loopback, port)) {
                send(client, "GET / HTTP/1.1\r\nHost: a\r\n" + UPGRADE);
                try (Socket endpoint = listening.accept()) {
                    endpoint.setSoTimeout(GIVE_UP_MILLIS);
                    assertThat(endpoint.getInputStream().read()).isEqualTo('G');
                    send(endpoint, "HTTP/1.1 101 Switching Protocols\r\n" + UPGRADE);

                    assertThat(readUntilClosed(client)).startsWith("HTTP/1.1 101");
                    assertThat(readUntilClosed(endpoint)).endsWith("\r\n\r\n");
                }
            }
        }
    }

    private static void send(Socket socket, String text) throws Exception {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    /** Returns what arrives before the peer closes or resets the connection. */
    private static String readUntilClosed(Socket socket) throws Exception {
        socket.setSoTimeout(GIVE_UP_MILLIS);
        var received = new ByteArrayOutputStream();
        try {
            socket.getInputStream().transferTo(received);
        } catch (SocketException _) {
            // A reset ends the tunnel as well. A timeout is not a SocketException.
        }
        return received.toString(ISO_8859_1);
    }
}
