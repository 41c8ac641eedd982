package io.headgate.server.reference;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Clients of www.yaml that send 100 requests a second to east, 30 to west, and 20 DNS queries to each. They verify TLS,
 * never retry, and start a new TLS session every ten requests. Thread-safe.
 */
final class WebsiteVisitors {
    private static final String HOST = "www.example.com";
    private static final Map<String, Integer> VISITORS = Map.of("east", 10, "west", 3);
    private static final int PERIOD_MILLIS = 100;
    private static final int TIMEOUT_MILLIS = 10_000;

    /** The requests of one connection. */
    private static final List<String> VISIT =
            List.of("/", "/api/items", "/", "/api/cart", "/", "/archive", "/", "/api/items", "/", "/");

    /** The names that are queried, with their addresses while east is up. */
    private static final Map<String, String> NAMES = Map.of(HOST, "10.0.1.5", "images.example.com", "10.3.1.10");

    /**
     * A request or query that did not get the expected response.
     *
     * @param target a path, or a DNS name
     */
    record Failure(String site, String target, long nanos) {}

    private final TrustManager[] trust;
    private final PrintWriter file;
    private final List<Failure> failures = new ArrayList<>();
    private long lastFailureNanos = System.nanoTime();
    private long requestsAtEast;

    WebsiteVisitors(Path root, Path logFile) throws IOException, GeneralSecurityException {
        trust = ReferenceClients.trusting(root);
        file = new PrintWriter(Files.newBufferedWriter(logFile), /* autoFlush= */ true);
    }

    /** Starts the clients, which run until the process exits. */
    void start() {
        VISITORS.forEach((site, count) -> {
            for (int i = 0; i < count; i++) {
                // The delays spread both the requests and the handshakes.
                repeat(i * PERIOD_MILLIS * (VISIT.size() + 1) / count, new Visitor(site)::request);
            }
            NAMES.forEach((name, address) -> repeat(0, () -> query(site, name, address)));
        });
    }

    /** Unlike a scheduled executor, it does not catch up after a stall with a burst. */
    private static void repeat(int delayMillis, Runnable action) {
        Thread.ofPlatform().daemon().start(() -> {
            long periodNanos = TimeUnit.MILLISECONDS.toNanos(PERIOD_MILLIS);
            long dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis);
            while (true) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
                action.run();
                dueNanos = Math.max(dueNanos + periodNanos, System.nanoTime() - periodNanos);
            }
        });
    }

    /** Returns the failures since the last call, oldest first. */
    synchronized List<Failure> takeFailures() {
        List<Failure> taken = List.copyOf(failures);
        failures.clear();
        return taken;
    }

    synchronized Duration sinceLastFailure() {
        return Duration.ofNanos(System.nanoTime() - lastFailureNanos);
    }

    synchronized long requestsAtEast() {
        return requestsAtEast;
    }

    private synchronized void count(String site) {
        requestsAtEast += site.equals("east") ? 1 : 0;
    }

    private synchronized void fail(String site, String target, String cause) {
        lastFailureNanos = System.nanoTime();
        failures.add(new Failure(site, target, lastFailureNanos));
        file.printf("%1$tT.%1$tL %2$s %3$s %4$s%n", LocalTime.now(ZoneOffset.UTC), site, target, cause);
    }

    private void query(String site, String name, String expected) {
        // A header with one question, the name, and the type A in the class IN.
        var message = ByteBuffer.allocate(512).putInt(0).putShort((short) 1).put(new byte[6]);
        for (String label : (name + ".").split("\\.", -1)) {
            message.put((byte) label.length()).put(label.getBytes(US_ASCII));
        }
        int length = message.putShort((short) 1).putShort((short) 1).position();
        try (var socket = new DatagramSocket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress(ReferenceDeployment.nodeAddress(site), 53));
            socket.send(new DatagramPacket(message.array(), length));
            socket.receive(new DatagramPacket(message.array(), message.capacity()));
            // The first answer follows the question, and has 12 bytes before its address.
            String address = message.getShort(6) == 0
                    ? "no address"
                    : InetAddress.getByAddress(Arrays.copyOfRange(message.array(), length + 12, length + 16))
                            .getHostAddress();
            if (!address.equals(expected)) {
                fail(site, name, address);
            }
        } catch (IOException e) {
            fail(site, name, e.toString());
        }
    }

    /** A client with one connection at a time. Confined to its thread. */
    private final class Visitor {
        private final String site;
        private int requests;
        private @Nullable Socket socket;

        Visitor(String site) {
            this.site = site;
        }

        void request() {
            String path = VISIT.get(requests++ % VISIT.size());
            count(site);
            try {
                Socket open = socket == null ? connect() : socket;
                socket = open;
                boolean isLast = requests % VISIT.size() == 0;
                String head = exchange(open, path);
                if (!head.startsWith("http/1.1 200")) {
                    fail(site, path, head.lines().findFirst().orElseThrow());
                }
                if (isLast || head.contains("connection: close")) {
                    disconnect();
                }
            } catch (IOException | GeneralSecurityException e) {
                fail(site, path, e.toString());
                disconnect();
            }
        }

        private Socket connect() throws IOException, GeneralSecurityException {
            // A shared context would resume its session, and never see another certificate.
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust, null);
            var plain = new Socket();
            socket = plain;
            plain.connect(new InetSocketAddress(ReferenceDeployment.nodeAddress(site), 443), TIMEOUT_MILLIS);
            plain.setSoTimeout(TIMEOUT_MILLIS);
            plain.setTcpNoDelay(true);
            return ReferenceClients.verifying(context.getSocketFactory(), plain, HOST);
        }

        /** Returns the head of the response in lower case. */
        private static String exchange(Socket socket, String path) throws IOException {
            socket.getOutputStream()
                    .write("GET %s HTTP/1.1\r\nHost: %s\r\n\r\n"
                            .formatted(path, HOST)
                            .getBytes(US_ASCII));
            var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            var head = new StringBuilder();
            while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
                head.append(Character.toLowerCase((char) in.readUnsignedByte()));
            }
            in.skipNBytes(head.toString()
                    .lines()
                    .filter(line -> line.startsWith("content-length:"))
                    .mapToLong(line ->
                            Long.parseLong(line.substring(line.indexOf(':') + 1).strip()))
                    .sum());
            return head.toString();
        }

        private void disconnect() {
            try (var _ = socket) {
                socket = null;
            } catch (IOException _) {
                // The connection is gone either way.
            }
        }
    }
}
