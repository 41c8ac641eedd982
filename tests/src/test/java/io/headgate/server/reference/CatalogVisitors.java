package io.headgate.server.reference;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.headgate.demo.StubResolver;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The load on one host: 40 clients that each cache DNS responses for their TTL, and send one request a second.
 * Thread-safe.
 */
final class CatalogVisitors {
    static final String HOST = "catalog.example.com";

    private static final int VISITORS = 40;
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The visitors start within one TTL, so that their cached responses expire at different times. */
    private static final int START_SECONDS = 5;

    private final String host;
    private final SSLSocketFactory tls;
    private final AtomicLong rejected = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final Map<String, Long> servedByAddress = new ConcurrentHashMap<>();

    CatalogVisitors(Path root, String host) throws IOException, GeneralSecurityException {
        this.host = host;
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, ReferenceClients.trusting(root), null);
        tls = context.getSocketFactory();
    }

    /** Starts the clients, which run until the process exits. */
    void start() {
        List<InetSocketAddress> servers = ReferenceDeployment.SITES.stream()
                .map(site -> new InetSocketAddress(ReferenceDeployment.nodeAddress(site), 53))
                .toList();
        for (int i = 0; i < VISITORS; i++) {
            var visitor = new Visitor(new StubResolver(
                    StubResolver.Network.EAST, i % 2 == 0 ? servers : servers.reversed(), host, _ -> {}));
            long delayNanos = i % START_SECONDS * PERIOD_NANOS + PERIOD_NANOS * i / VISITORS;
            Thread.ofVirtual().start(() -> visitor.run(System.nanoTime() + delayNanos));
        }
    }

    /** Returns the number of requests that a site has served. */
    long served(String site) {
        return servedByAddress.getOrDefault(ReferenceDeployment.nodeAddress(site), 0L);
    }

    /** Returns the number of responses with another status than 200. */
    long rejected() {
        return rejected.get();
    }

    /** Returns the number of requests without a response. */
    long failed() {
        return failed.get();
    }

    /** A client with one connection at a time. Confined to its thread. */
    private final class Visitor {
        private final StubResolver resolver;
        private @Nullable Socket socket;

        Visitor(StubResolver resolver) {
            this.resolver = resolver;
        }

        void run(long firstNanos) {
            for (long dueNanos = firstNanos; ; dueNanos = Math.max(dueNanos + PERIOD_NANOS, System.nanoTime())) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
                try {
                    request(resolver.address());
                } catch (IOException _) {
                    failed.incrementAndGet();
                    disconnect();
                }
            }
        }

        private void request(InetAddress address) throws IOException {
            Socket open = socket;
            if (open == null || !address.equals(open.getInetAddress())) {
                disconnect();
                open = connect(address);
            }
            open.getOutputStream().write(("HEAD / HTTP/1.1\r\nHost: " + host + "\r\n\r\n").getBytes(US_ASCII));
            var head = new BufferedReader(new InputStreamReader(open.getInputStream(), US_ASCII));
            String status = head.readLine();
            String line = status;
            while (line != null && !line.isEmpty()) {
                line = head.readLine();
            }
            if (line == null) {
                throw new IOException("response: " + status);
            }
            if (String.valueOf(status).startsWith("HTTP/1.1 200")) {
                servedByAddress.merge(address.getHostAddress(), 1L, Long::sum);
            } else {
                rejected.incrementAndGet();
            }
        }

        private Socket connect(InetAddress address) throws IOException {
            var plain = new Socket();
            socket = plain;
            plain.connect(new InetSocketAddress(address, 443), TIMEOUT_MILLIS);
            plain.setSoTimeout(TIMEOUT_MILLIS);
            plain.setTcpNoDelay(true);
            Socket secure = ReferenceClients.verifying(tls, plain, host);
            socket = secure;
            return secure;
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
