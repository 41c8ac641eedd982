package io.headgate.server.tracing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;

/** A forward proxy that tunnels every {@code CONNECT} to one loopback port. Thread-safe. */
final class ConnectProxy implements AutoCloseable {
    /** The heads of the requests so far. */
    final List<String> heads = new CopyOnWriteArrayList<>();

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

    ConnectProxy(int targetPort) throws IOException {
        start(() -> {
            while (true) {
                Socket client = server.accept();
                start(() -> tunnel(client, targetPort));
            }
        });
    }

    private long tunnel(Socket client, int targetPort) throws IOException {
        try (client;
                var target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
            var head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0) {
                head.append((char) new DataInputStream(client.getInputStream()).readUnsignedByte());
            }
            heads.add(head.toString());
            client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(ISO_8859_1));
            start(() -> target.getInputStream().transferTo(client.getOutputStream()));
            return client.getInputStream().transferTo(target.getOutputStream());
        }
    }

    /** Runs work that ends with the exception of a closed socket. */
    private static void start(Callable<?> work) {
        Thread.startVirtualThread(new FutureTask<>(work));
    }

    int port() {
        return server.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
