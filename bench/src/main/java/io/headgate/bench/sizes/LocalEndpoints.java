package io.headgate.bench.sizes;

import io.headgate.bench.process.BlockingHttpConnection;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * In-process upstream servers on loopback ports. Each connection has a virtual thread, and closes when its handler
 * returns.
 */
final class LocalEndpoints implements AutoCloseable {
    private static final int BACKLOG = 1_024;

    private final List<ServerSocket> sockets = new ArrayList<>();

    /** What an endpoint does with a connection; an exception is the client's way of leaving. */
    @FunctionalInterface
    interface Conversation {
        void hold(InputStream in, OutputStream out) throws IOException;
    }

    private LocalEndpoints() {}

    static LocalEndpoints open(int count, Conversation conversation) throws IOException {
        var endpoints = new LocalEndpoints();
        try {
            while (endpoints.sockets.size() < count) {
                var socket = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
                endpoints.sockets.add(socket);
                Thread.ofVirtual().start(() -> accept(socket, conversation));
            }
            return endpoints;
        } catch (IOException failure) {
            endpoints.close();
            throw failure;
        }
    }

    /** Answers every request with 200 and nothing else. */
    static void answer(InputStream in, OutputStream out) throws IOException {
        while (true) {
            BlockingHttpConnection.readHead(in, "client");
            out.write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        }
    }

    private static void accept(ServerSocket socket, Conversation conversation) {
        try {
            while (true) {
                var client = socket.accept();
                Thread.ofVirtual().start(() -> hold(client, conversation));
            }
        } catch (IOException _) {
            // Closed: nobody else ends it.
        }
    }

    private static void hold(Socket client, Conversation conversation) {
        try (client) {
            client.setTcpNoDelay(true);
            conversation.hold(new BufferedInputStream(client.getInputStream()), client.getOutputStream());
        } catch (IOException _) {
            // The client has gone, and with it whatever it wanted.
        }
    }

    List<Integer> ports() {
        return sockets.stream().map(ServerSocket::getLocalPort).toList();
    }

    @Override
    public void close() throws IOException {
        for (var socket : sockets) {
            socket.close();
        }
    }
}
