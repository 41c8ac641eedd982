package io.headgate.server.pool;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.balance.EndpointHealth;
import io.headgate.balance.EndpointView;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.server.testing.RunningNode;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestWorkers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Objects;

/** A proxy with one listener {@code front} and one pool {@code app}, which is configured in YAML. */
final class ConfiguredProxy implements AutoCloseable {
    /** The schedule of a check that changes an endpoint's status with each result. */
    static final String QUICK = "interval: 100ms, unhealthy: 1, healthy: 1";

    final Proxy proxy;
    final int port = FreePorts.next();

    private final SnapshotCompiler compiler =
            new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]), List.of());
    private long revision;

    ConfiguredProxy() {
        this(IoTransport.AUTO);
    }

    ConfiguredProxy(IoTransport transport) {
        proxy = new Proxy(TestWorkers.orElse(1), transport, _ -> {});
    }

    /** Serves a pool, written as the content of a flow mapping, behind a listener of that protocol. */
    void serve(String protocol, String pool) throws Exception {
        String front = protocol.equals("http")
                ? "listeners: { front: { bind: '127.0.0.1:%d' } }\nhosts: { '*': { routes: [{ pool: app }] } }"
                        .formatted(port)
                : "listeners: { front: { bind: '127.0.0.1:%d', protocol: %s, pool: app } }".formatted(port, protocol);
        apply(front, pool);
    }

    /** Configures a pool that is only checked. */
    void serveUnused(String pool) throws Exception {
        apply("""
                listeners: { front: { bind: '127.0.0.1:%d' } }
                hosts: { '*': { routes: [{ respond: { status: 200 } }] } }""".formatted(port), pool);
    }

    private void apply(String front, String pool) throws Exception {
        String yaml = front + "\npools: { app: { " + pool.replace('\n', ' ') + " } }\n";
        proxy.swap(compiler.compile(RunningNode.read(yaml), ++revision));
    }

    /** Waits until the proxy has these statuses for the pool's endpoints, in the configured order. */
    void awaitHealth(EndpointHealth... expected) throws Exception {
        Await.until(() -> List.of(expected) + ", not " + health(), () -> health().equals(List.of(expected)));
    }

    private List<EndpointHealth> health() {
        return endpoints().stream().map(EndpointView::health).toList();
    }

    private List<EndpointView> endpoints() {
        return Objects.requireNonNull(proxy.stats().pools().get("app")).endpoints();
    }

    EndpointStats stats(int endpoint) {
        return proxy.stats().endpoint("app", endpoints().get(endpoint).spec().id());
    }

    Socket connect() throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) Await.LIMIT.toMillis());
        return socket;
    }

    /** Opens a connection and sends a GET, with further header lines. */
    Socket send(String path, String... headers) throws IOException {
        var head = new StringBuilder("GET " + path + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n");
        for (String header : headers) {
            head.append(header).append("\r\n");
        }
        Socket socket = connect();
        socket.getOutputStream().write((head + "\r\n").getBytes(ISO_8859_1));
        return socket;
    }

    /** Returns the whole response to a GET. */
    String get(String path, String... headers) throws IOException {
        return readAll(send(path, headers));
    }

    /** Reads until the proxy ends the connection, then closes it. */
    static String readAll(Socket socket) throws IOException {
        try (socket) {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    @Override
    public void close() {
        proxy.close();
    }
}
