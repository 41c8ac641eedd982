package io.headgate.apiclient;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A server that sends the same bytes on every connection, regardless of the request. */
final class MisbehavingServer implements AutoCloseable {
    private final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Answer answer;

    /** Writes the response after the request's head has arrived. The connection is then closed. */
    @FunctionalInterface
    interface Answer {
        void write(OutputStream out) throws IOException, InterruptedException;
    }

    MisbehavingServer(Answer answer) throws IOException {
        this.answer = answer;
        Thread.ofVirtual().start(this::accept);
    }

    static MisbehavingServer saying(String octets) throws IOException {
        return new MisbehavingServer(out -> out.write(octets.getBytes(StandardCharsets.ISO_8859_1)));
    }

    String address() {
        return "http://127.0.0.1:" + socket.getLocalPort();
    }

    private void accept() {
        while (!socket.isClosed()) {
            try {
                Socket client = socket.accept();
                Thread.ofVirtual().start(() -> serve(client));
            } catch (IOException _) {
                // It was closed.
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            readHead(client.getInputStream());
            answer.write(client.getOutputStream());
        } catch (IOException _) {
            // The client has closed the connection.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void readHead(InputStream in) throws IOException {
        int lineEnds = 0;
        while (lineEnds < 2) {
            switch (in.read()) {
                case -1 -> throw new IOException("ended");
                case '\n' -> lineEnds++;
                case '\r' -> {}
                default -> lineEnds = 0;
            }
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
