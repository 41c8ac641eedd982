package io.headgate.server.pool;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/** A blocking server on a TCP port or a Unix socket, which runs a script for each connection. */
final class StubEndpoint implements AutoCloseable {
    /** Serves one connection, which is closed afterwards. */
    @FunctionalInterface
    interface Script {
        void serve(InputStream in, OutputStream out) throws Exception;
    }

    /** Returns the response to a request head. */
    @FunctionalInterface
    interface Responder {
        String respond(String head) throws Exception;
    }

    private record Connection(Closeable socket, InputStream in, OutputStream out) {}

    /** The address as a configuration writes it. */
    final String address;

    private final Closeable server;
    private final Thread acceptor;
    private final List<Closeable> sockets = new CopyOnWriteArrayList<>();

    private StubEndpoint(String address, Closeable server, Callable<Connection> accept, Script script) {
        this.address = address;
        this.server = server;
        acceptor = Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    Connection connection = accept.call();
                    sockets.add(connection.socket());
                    Thread.ofVirtual().start(() -> serve(connection, script));
                }
            } catch (Exception _) {
                // The stub was closed.
            }
        });
    }

    private static void serve(Connection connection, Script script) {
        try (var _ = connection.socket()) {
            script.serve(connection.in(), connection.out());
        } catch (Exception _) {
            // The proxy has closed the connection, which tests observe at the client.
        }
    }

    static StubEndpoint tcp(Script script) throws IOException {
        return on(new ServerSocket(0, 128, InetAddress.getLoopbackAddress()), script);
    }

    /** Starts a TLS server whose certificate no client trusts. */
    static StubEndpoint tls(Script script) throws IOException, GeneralSecurityException {
        Instant since = Instant.now().minus(Duration.ofDays(1));
        CertifiedKey key = CertificateIssuer.create("stub", since, Duration.ofDays(2))
                .issue("stub", List.of("127.0.0.1"), since, Duration.ofDays(2));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {key}, null, null);
        return on(context.getServerSocketFactory().createServerSocket(0, 50, InetAddress.getLoopbackAddress()), script);
    }

    private static StubEndpoint on(ServerSocket server, Script script) {
        Callable<Connection> accept = () -> {
            Socket socket = server.accept();
            return new Connection(socket, socket.getInputStream(), socket.getOutputStream());
        };
        return new StubEndpoint("127.0.0.1:" + server.getLocalPort(), server, accept, script);
    }

    static StubEndpoint unix(Path path, Script script) throws IOException {
        return on(bind(path, /* backlog= */ 50), script);
    }

    static ServerSocketChannel bind(Path path, int backlog) throws IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(path), backlog);
    }

    /** Starts to accept connections on a Unix socket. */
    static StubEndpoint on(ServerSocketChannel server, Script script) throws IOException {
        Callable<Connection> accept = () -> {
            SocketChannel socket = server.accept();
            return new Connection(socket, Channels.newInputStream(socket), Channels.newOutputStream(socket));
        };
        return new StubEndpoint("unix:" + server.getLocalAddress(), server, accept, script);
    }

    /** Returns a script that serves one HTTP request without a body. */
    static Script http(Responder responder) {
        return (in, out) -> out.write(responder.respond(readHead(in)).getBytes(ISO_8859_1));
    }

    static Script saying(String body) {
        return http(_ -> response(200, body));
    }

    static String response(int status, String body) {
        return "HTTP/1.1 " + status + " X\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    static String readHead(InputStream in) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("closed after: " + head);
            }
            head.append((char) next);
        }
        return head.toString();
    }

    int port() {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    @Override
    public void close() throws IOException {
        server.close();
        // A thread that is inside accept can still take one more connection.
        try {
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while closing " + address, e);
        }
        for (Closeable socket : sockets) {
            socket.close();
        }
    }
}
