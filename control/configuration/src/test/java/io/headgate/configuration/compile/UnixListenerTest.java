package io.headgate.configuration.compile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.handover.InheritedSockets;
import io.headgate.handover.UnixListenSocket;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.TestWorkers;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests listeners on Unix sockets, from the configuration to the file. */
@EnabledOnOs(OS.LINUX)
final class UnixListenerTest {
    private static final Path CERTIFICATE = Path.of("src/test/resources/io/headgate/configuration/shop-with-key.pem")
            .toAbsolutePath();
    private static final String WEB = "web: { bind: 'unix:web.sock' }";

    private final Path directory;
    private final Path socket;
    private final Proxy proxy = new Proxy(TestWorkers.orElse(2), IoTransport.EPOLL, _ -> {});
    private long revision;

    UnixListenerTest(@TempDir Path directory) {
        this.directory = directory;
        socket = directory.resolve("web.sock");
    }

    @AfterEach
    void close() {
        proxy.close();
    }

    /** Serves these listeners. A response has the client's address in {@code x-client}. */
    private void serve(Proxy by, String listeners) throws IOException {
        ConfigResult result = ConfigReader.read("front.yaml", """
                listeners: { %s }
                hosts:
                  "*":
                    routes:
                      - respond: { body: ok }
                        headers: { response: { set: { x-client: { template: "${client}" } } } }
                      - { match: { path: /local }, respond: {}, access: { allow: [127.0.0.0/8, "::1/128"] } }
                pools:
                  web: { endpoints: ["unix:web.sock"] }
                """.formatted(listeners), directory, Instant.now());
        if (!(result instanceof ConfigResult.Valid(var valid, var _))) {
            throw new AssertionError(result);
        }
        by.swap(new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32])).compile(valid, ++revision));
    }

    private static String exchange(SocketChannel connection, String request) throws IOException {
        try (connection) {
            connection.write(ByteBuffer.wrap(request.getBytes(ISO_8859_1)));
            return new String(Channels.newInputStream(connection).readAllBytes(), ISO_8859_1);
        }
    }

    private static SocketChannel connect(Path path) throws IOException {
        return SocketChannel.open(UnixDomainSocketAddress.of(path));
    }

    private static String get(Path path, String target) throws IOException {
        return exchange(connect(path), "GET " + target + " HTTP/1.0\r\nX-Forwarded-For: 192.0.2.7\r\n\r\n");
    }

    private String mode() throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(socket));
    }

    private ServerSocketChannel bindAsAnotherServer() throws IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
    }

    @Test
    void clientsAreNotTakenForLoopbackOrTrustedUnlessConfigured() throws IOException {
        serve(proxy, "web: { bind: 'unix:web.sock', trusted-proxies: [127.0.0.0/8] }");
        assertThat(get(socket, "/")).contains("x-client: 0.0.0.0\r\n").endsWith("ok");
        assertThat(get(socket, "/local")).startsWith("HTTP/1.1 403");

        serve(proxy, "web: { bind: 'unix:web.sock', trusted-proxies: [0.0.0.0/32] }");
        assertThat(get(socket, "/")).contains("x-client: 192.0.2.7\r\n");

        serve(proxy, "web: { bind: 'unix:web.sock', trusted-proxies: [0.0.0.0/32], proxy-protocol: true }");
        assertThat(exchange(connect(socket), "PROXY TCP4 192.0.2.9 192.0.2.1 1 2\r\nGET / HTTP/1.0\r\n\r\n"))
                .contains("x-client: 192.0.2.9\r\n");
        assertThat(exchange(connect(socket), "PROXY UNKNOWN\r\nGET / HTTP/1.0\r\n\r\n"))
                .contains("x-client: 0.0.0.0\r\n");
    }

    @Test
    @Tag("slow")
    void tcpAndHttpsListenersServeWithoutTimeouts() throws Exception {
        Counterparts.require("curl");
        serve(proxy, """
                web: { bind: 'unix:web.sock', protocol: https, certificates: [{ cert: '%s' }],
                       timeouts: { head: none, idle: none, body: none } },
                  relay: { bind: 'unix:relay.sock', protocol: tcp, pool: web, timeouts: { head: 24h, idle: none } }\
                """.formatted(CERTIFICATE));
        for (String version : List.of("1.1", "2")) {
            Process curl = new ProcessBuilder(("curl -qsk -m 30 --noproxy * --unix-socket relay.sock --http" + version
                                    + " -w %{http_version} https://localhost/")
                            .split(" ", -1))
                    .directory(directory.toFile())
                    .start();
            assertThat(curl.getInputStream()).hasContent("ok" + version);
        }
    }

    @Test
    @Timeout(30)
    void aTcpClientGetsTheLastBytesOfAnEndpointThatResets() throws IOException {
        serve(proxy, "http: { bind: 'unix:http.sock' }, relay: { bind: 'unix:relay.sock', protocol: tcp, pool: web }");
        try (ServerSocketChannel endpoint = bindAsAnotherServer();
                SocketChannel client = connect(directory.resolve("relay.sock"))) {
            client.write(ByteBuffer.allocate(2));
            // Closing with an unread byte is a reset.
            try (SocketChannel accepted = endpoint.accept()) {
                accepted.read(ByteBuffer.allocate(1));
                accepted.write(ByteBuffer.wrap("bye".getBytes(ISO_8859_1)));
            }
            assertThat(Channels.newInputStream(client)).hasContent("bye");
        }
    }

    @Test
    void theSocketSurvivesReloadsAndIsRemovedWithItsListener() throws IOException {
        serve(proxy, WEB);
        assertThat(mode()).isEqualTo("rw-rw----");
        Object file = Files.getAttribute(socket, "fileKey");

        serve(proxy, "renamed: { bind: 'unix:web.sock', mode: '0606' }");
        assertThat(mode()).isEqualTo("rw----rw-");
        assertThat(Files.getAttribute(socket, "fileKey")).isEqualTo(file);
        assertThat(get(socket, "/")).endsWith("ok");

        serve(proxy, "renamed: { bind: 'unix:moved.sock' }");
        assertThat(socket).doesNotExist();
        assertThat(get(directory.resolve("moved.sock"), "/")).endsWith("ok");
    }

    @Test
    void aFileThatIsNotASocketIsNeverRemoved() throws IOException {
        Files.writeString(socket, "data");
        assertThatIOException()
                .isThrownBy(() -> serve(proxy, "first: { bind: 'unix:first.sock' }, " + WEB))
                .withMessageContaining("listeners.web.bind: unix:" + socket + ": the file exists and is not a socket");
        assertThat(socket).hasContent("data");
        assertThat(directory.resolve("first.sock")).doesNotExist();

        Files.delete(socket);
        serve(proxy, WEB);
        Files.delete(socket);
        Files.writeString(socket, "newer data");
        serve(proxy, "other: { bind: 'unix:other.sock' }");
        assertThat(socket).hasContent("newer data");
    }

    @Test
    void anotherServersSocketIsReplacedOnlyWhenItIsStale() throws IOException {
        try (ServerSocketChannel other = bindAsAnotherServer()) {
            assertThatIOException()
                    .isThrownBy(() -> serve(proxy, WEB))
                    .withMessageContaining("another process uses this socket");
            other.configureBlocking(false);
            assertThat(other.accept()).isNull();
        }
        serve(proxy, WEB);
        assertThat(get(socket, "/")).endsWith("ok");
    }

    @Test
    void theLastProcessOfAHandoverRemovesTheSocket() throws IOException {
        try (var successor = new Proxy(1, IoTransport.EPOLL, _ -> {})) {
            try (var predecessor = new Proxy(2, IoTransport.EPOLL, _ -> {})) {
                try (var shared = UnixListenSocket.open(socket, 0600, 16, InheritedSockets.NONE)) {
                    predecessor.inherit(InheritedSockets.of(List.of(shared.duplicate())), Map.of());
                    successor.inherit(InheritedSockets.of(List.of(shared.duplicate(), shared.duplicate())), Map.of());
                }
                serve(predecessor, WEB);
                predecessor.releaseSockets();
            }
            SocketChannel waiting = connect(socket);
            serve(successor, WEB);
            assertThat(exchange(waiting, "GET / HTTP/1.0\r\n\r\n")).endsWith("ok");
        }
        assertThat(socket).doesNotExist();
    }
}
