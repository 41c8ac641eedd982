package io.headgate.server.http3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/**
 * The backend of an {@link Http3Node}. It returns {@link #CONTENT} at {@code /content}, a request's body at {@code
 * /echo}, and {@link #TEXT} at other paths. Thread-safe.
 */
final class ContentBackend implements AutoCloseable {
    /** Larger than the flow control windows with which a connection starts. */
    static final byte[] CONTENT = new byte[3 << 20];

    static final String TEXT = "from the backend\n".repeat(100);

    static {
        new Random(1).nextBytes(CONTENT);
    }

    /** A download of {@link #CONTENT} that advances only when the test lets it, so that it is in flight meanwhile. */
    static final class PacedDownload {
        private static final int STEP_BYTES = 4096;

        final String name = UUID.randomUUID().toString();
        final String path = "/paced/" + name;

        private final Semaphore steps = new Semaphore(0);
        private final CountDownLatch finish = new CountDownLatch(1);
        private volatile boolean hasStarted;

        boolean hasStarted() {
            return hasStarted;
        }

        /** Lets the backend send a few packets' worth. It keeps a third of the content for {@link #finish}. */
        void step() {
            steps.release();
        }

        void finish() {
            finish.countDown();
            steps.release(CONTENT.length / STEP_BYTES);
        }

        private void send(OutputStream out) throws IOException, InterruptedException {
            int sent = 0;
            for (; sent < CONTENT.length / 3 * 2; sent += STEP_BYTES) {
                out.write(CONTENT, sent, STEP_BYTES);
                out.flush();
                hasStarted = true;
                steps.acquire();
            }
            finish.await();
            out.write(CONTENT, sent, CONTENT.length - sent);
        }
    }

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, PacedDownload> downloads = new ConcurrentHashMap<>();
    private final Queue<String> posts = new ConcurrentLinkedQueue<>();

    ContentBackend() throws IOException {
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    PacedDownload newDownload() {
        var download = new PacedDownload();
        downloads.put(download.path, download);
        return download;
    }

    /** Returns the target of each POST request that has arrived whole. */
    List<String> posts() {
        return List.copyOf(posts);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            byte[] received = exchange.getRequestBody().readAllBytes();
            if (exchange.getRequestMethod().equals("POST")) {
                posts.add(exchange.getRequestURI().toString());
            }
            PacedDownload download = downloads.get(path);
            if (download != null) {
                exchange.sendResponseHeaders(200, CONTENT.length);
                download.send(exchange.getResponseBody());
                return;
            }
            byte[] body = switch (path) {
                case "/content" -> CONTENT;
                case "/echo" -> received;
                default -> TEXT.getBytes(UTF_8);
            };
            exchange.getResponseHeaders().set("content-type", "text/plain");
            exchange.getResponseHeaders().set("cache-control", path.equals("/cached") ? "max-age=600" : "no-store");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        } catch (InterruptedException _) {
            throw new InterruptedIOException();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}
