package io.headgate.configuration.compile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.configuration.TestConfigurations;
import io.headgate.preamble.ProxyProtocolHeader;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestWorkers;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** A proxy for routes and pools written in YAML, with endpoints and clients that show their connections. */
final class PoolTestbed implements AutoCloseable {
    static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    final Proxy proxy = new Proxy(TestWorkers.orElse(1), IoTransport.AUTO, _ -> {});
    final int port = FreePorts.next();
    /** Each endpoint's responses, as {@code PATH BODY}. */
    final BlockingQueue<String> served = new LinkedBlockingQueue<>();
    /** The connections that endpoints have open. */
    final AtomicInteger open = new AtomicInteger();

    private final List<ServerSocket> servers = new ArrayList<>();
    private long revision;

    /** Serves the routes on {@link #port}, which trusts forwarding headers. Each call compiles as a new node would. */
    void serve(String routes, String pools) throws Exception {
        serve("""
                listeners: { web: { bind: "127.0.0.1:%d", trusted-proxies: [127.0.0.1/32] } }
                hosts: { "*": { routes: [%s] } }
                pools: { %s }
                """.formatted(port, routes, pools));
    }

    void serve(String yaml) throws Exception {
        var compiler = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]));
        proxy.swap(compiler.compile(TestConfigurations.valid(yaml).configuration(), ++revision), Await.LIMIT);
    }

    /**
     * Starts an endpoint, and returns its quoted address. It responds with its name and, if the connection began with
     * a PROXY header, the number of the connection and the header's addresses.
     */
    String endpoint(String name) throws IOException {
        var server = new ServerSocket(0, 50, LOOPBACK);
        servers.add(server);
        Thread.startVirtualThread(() -> {
            try {
                for (int count = 1; ; count++) {
                    Socket connection = server.accept();
                    int number = count;
                    Thread.startVirtualThread(() -> respond(connection, name, number));
                }
            } catch (IOException _) {
                // The testbed has closed the socket.
            }
        });
        return "'127.0.0.1:" + server.getLocalPort() + "'";
    }

    private void respond(Socket connection, String name, int number) {
        open.incrementAndGet();
        try (connection) {
            InputStream in = new BufferedInputStream(connection.getInputStream());
            String addresses = proxyHeader(in);
            String body = addresses.isEmpty() ? name : name + " #" + number + " " + addresses;
            var lines = new BufferedReader(new InputStreamReader(in, ISO_8859_1));
            for (List<String> head = head(lines); !head.isEmpty(); head = head(lines)) {
                served.add(head.getFirst().split(" ", -1)[1] + " " + body);
                String response =
                        "HTTP/1.1 200 OK\r\ncontent-length: " + (body.length() + 1) + "\r\n\r\n" + body + "\n";
                connection.getOutputStream().write(response.getBytes(ISO_8859_1));
            }
        } catch (IOException _) {
            // The proxy has closed the connection.
        } finally {
            open.decrementAndGet();
        }
    }

    private static String proxyHeader(InputStream in) throws IOException {
        byte[] bytes = new byte[ProxyProtocolHeader.MAX_BYTES];
        in.mark(bytes.length);
        for (int length = 1; in.read(bytes, length - 1, 1) > 0; length++) {
            switch (ProxyProtocolHeader.read(bytes, 0, length)) {
                case ProxyProtocolHeader.Incomplete _ -> {}
                case ProxyProtocolHeader.Own _ -> {
                    return "LOCAL";
                }
                case ProxyProtocolHeader.Proxied(var _, var source, var destination) -> {
                    return source + " " + destination;
                }
                case ProxyProtocolHeader.Malformed _ -> {
                    in.reset();
                    return "";
                }
            }
        }
        return "";
    }

    private static List<String> head(BufferedReader in) throws IOException {
        List<String> head = new ArrayList<>();
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
            head.add(line);
        }
        return head;
    }

    Client connect() throws IOException {
        return new Client(new Socket(LOOPBACK, port));
    }

    /** A response whose body is one line. */
    record Response(List<String> head, String body) {
        List<String> cookies() {
            return head.stream()
                    .filter(line -> line.startsWith("set-cookie: "))
                    .map(line -> line.substring("set-cookie: ".length()))
                    .toList();
        }
    }

    /** One HTTP/1.1 connection. */
    static final class Client implements AutoCloseable {
        final Socket socket;
        private final BufferedReader in;

        private Client(Socket socket) throws IOException {
            this.socket = socket;
            socket.setSoTimeout((int) Await.LIMIT.toMillis());
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
        }

        Response get(String path, String... headers) throws IOException {
            var request = new StringBuilder("GET " + path + " HTTP/1.1\r\nhost: a.example\r\n");
            List.of(headers).forEach(header -> request.append(header).append("\r\n"));
            socket.getOutputStream().write((request + "\r\n").getBytes(ISO_8859_1));
            return new Response(head(in), String.valueOf(in.readLine()));
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        proxy.close();
        for (ServerSocket server : servers) {
            server.close();
        }
    }
}
