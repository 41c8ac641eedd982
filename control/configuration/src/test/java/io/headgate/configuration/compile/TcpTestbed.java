package io.headgate.configuration.compile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestWorkers;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A proxy with the layer 4 listener {@code db}, configured in YAML, with clients and endpoints for it. */
final class TcpTestbed implements AutoCloseable {
    static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    /** The keys of a listener that serves {@code server.pem}, a certificate of {@code ca.pem} for *.example.com. */
    static final String TLS = "protocol: tcp, certificates: [{ cert: DIR/server.pem }]";

    final int port = FreePorts.next();
    final Queue<ProxyEvent> events = new ConcurrentLinkedQueue<>();
    final Proxy proxy = new Proxy(TestWorkers.orElse(2), IoTransport.AUTO, events::add);
    final CertifiedKey serverKey;

    private final Path directory;
    private final SnapshotCompiler compiler = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]));
    private final Queue<Closeable> sockets = new ConcurrentLinkedQueue<>();
    private long revision;

    /** An endpoint's side of one connection. */
    interface Service {
        void serve(Socket connection) throws Exception;
    }

    TcpTestbed(Path directory) throws Exception {
        this.directory = directory;
        Instant from = Instant.now().minusSeconds(60);
        CertificateIssuer ca = CertificateIssuer.create("ca", from, Duration.ofDays(90));
        serverKey = ca.issue("server", List.of("*.example.com"), from, Duration.ofDays(90));
        Files.writeString(directory.resolve("ca.pem"), ca.own().certificatesPem());
        Files.writeString(directory.resolve("server.pem"), serverKey.certificatesPem() + serverKey.keyPem());
    }

    /** Loads or reloads the keys of the listener and the pools, in flow style. {@code DIR} is the directory. */
    void serve(String listener, String pools) throws Exception {
        serve(listener, pools, "");
    }

    /** As above, with further top-level keys. */
    void serve(String listener, String pools, String rest) throws Exception {
        String text = "listeners: { db: { bind: '127.0.0.1:%d', %s } }\npools: { %s }\n%s"
                .formatted(port, listener, pools, rest);
        ConfigResult result = ConfigReader.read("front.yaml", text.replace("DIR", directory.toString()));
        if (!(result instanceof ConfigResult.Valid valid)) {
            throw new AssertionError(result);
        }
        proxy.swap(compiler.compile(valid.configuration(), ++revision));
    }

    ListenerStats stats() {
        return proxy.stats().listener("db");
    }

    /** Starts an endpoint, and returns its address in quotes. */
    String endpoint(Service service) throws IOException {
        var server = new ServerSocket(0, 100, LOOPBACK);
        sockets.add(server);
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    Socket accepted = tracked(server.accept());
                    Thread.startVirtualThread(() -> run(service, accepted));
                }
            } catch (IOException _) {
                // The testbed is closed.
            }
        });
        return "'127.0.0.1:" + server.getLocalPort() + "'";
    }

    private static void run(Service service, Socket connection) {
        try (connection) {
            service.serve(connection);
        } catch (Exception _) {
            // The client sees that the connection has ended.
        }
    }

    /** Returns a service that sends a line with its name, and then echoes. */
    static Service greeting(String name) {
        return connection -> {
            send(connection, name + "\n");
            connection.getInputStream().transferTo(connection.getOutputStream());
        };
    }

    /** Returns the service behind TLS. It requires a client certificate if {@code needsCertificate}. */
    static Service overTls(CertifiedKey key, boolean needsCertificate, Service service) throws Exception {
        SSLContext context = TlsTestClient.context(key);
        return connection -> {
            try (var tls = (SSLSocket) context.getSocketFactory().createSocket(connection, null, true)) {
                tls.setNeedClientAuth(needsCertificate);
                tls.startHandshake();
                service.serve(tls);
            }
        };
    }

    Socket connect() throws IOException {
        return tracked(new Socket(LOOPBACK, port));
    }

    SSLSocket connectTls(@Nullable String serverName, String... protocols) throws Exception {
        return startTls(connect(), TlsTestClient.context(/* identity= */ null), serverName, protocols);
    }

    /** Returns a client that accepts any certificate. Its first read or write starts the handshake. */
    SSLSocket startTls(Socket plain, SSLContext context, @Nullable String serverName, String... protocols)
            throws IOException {
        var socket = (SSLSocket) context.getSocketFactory().createSocket(plain, "127.0.0.1", port, true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setServerNames(serverName == null ? List.of() : List.<SNIServerName>of(new SNIHostName(serverName)));
        parameters.setApplicationProtocols(protocols);
        socket.setSSLParameters(parameters);
        return socket;
    }

    private Socket tracked(Socket socket) throws IOException {
        sockets.add(socket);
        socket.setSoTimeout((int) Await.LIMIT.toMillis());
        socket.setTcpNoDelay(true);
        return socket;
    }

    static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    /** Reads a line without its end. It is empty if the connection has ended. */
    static String line(Socket socket) throws IOException {
        var line = new StringBuilder();
        for (int next = socket.getInputStream().read();
                next >= 0 && next != '\n';
                next = socket.getInputStream().read()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        proxy.close();
        for (Closeable socket : sockets) {
            socket.close();
        }
    }
}
