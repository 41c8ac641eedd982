package io.headgate.probe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A server whose responses are specified byte by byte, so that they can be arbitrarily malformed. It serves one request
 * per connection. Thread-safe.
 */
final class ProbeWebServer implements AutoCloseable {
    private final ServerSocket socket;
    private final Answers answers;
    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
    final List<String> requests = new CopyOnWriteArrayList<>();

    /** Gives all octets of an answer. */
    @FunctionalInterface
    interface Answers {
        String to(String request) throws InterruptedException;
    }

    ProbeWebServer(String address, int port, Answers answers) throws IOException {
        this.answers = answers;
        socket = new ServerSocket(port, 50, InetAddress.ofLiteral(address));
        Thread.ofVirtual().start(this::accept);
    }

    int port() {
        return socket.getLocalPort();
    }

    String url() {
        return "http://" + socket.getInetAddress().getHostAddress() + ":" + port();
    }

    static String ok(String body, String... fields) {
        return "HTTP/1.1 200 OK\r\n"
                + String.join(
                        "",
                        List.of(fields).stream().map(field -> field + "\r\n").toList()) + "Content-Length: "
                + body.getBytes(UTF_8).length + "\r\n\r\n" + body;
    }

    private void accept() {
        while (!socket.isClosed()) {
            try {
                Socket client = socket.accept();
                clients.add(client);
                if (socket.isClosed()) {
                    // Accepted at the last moment: nobody else cuts it.
                    client.close();
                }
                Thread.ofVirtual().start(() -> serve(client));
            } catch (IOException _) {
                // It was closed.
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            String request = request(new BufferedInputStream(client.getInputStream()));
            requests.add(request);
            client.getOutputStream().write(answers.to(request).getBytes(UTF_8));
        } catch (IOException _) {
            // The client has had enough.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            clients.remove(client);
        }
    }

    private static String request(InputStream in) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                return head.toString();
            }
            head.append((char) next);
        }
        String length = head.toString().replaceAll("(?s).*\r\nContent-Length: ([0-9]+)\r\n.*|.*", "$1");
        return new String(head.toString().getBytes(ISO_8859_1), UTF_8)
                + new String(in.readNBytes(length.isEmpty() ? 0 : Integer.parseInt(length)), UTF_8);
    }

    /** Closes its port and cuts its connections. */
    void die() throws IOException {
        socket.close();
        for (Socket client : clients) {
            client.close();
        }
    }

    @Override
    public void close() throws IOException {
        die();
    }
}
