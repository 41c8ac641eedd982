package io.headgate.bench.load;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.GZIPInputStream;

/** A collector for OTLP over HTTP that counts the spans of each subject. Thread-safe. */
public final class SpanCollector implements AutoCloseable {
    private static final int RESOURCE_SPANS = 1;
    private static final int SCOPE_SPANS = 2;
    private static final int SPANS = 2;

    private final HttpServer server;
    private final Map<String, Long> spans = new ConcurrentHashMap<>();

    public SpanCollector() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), /* backlog= */ 0);
        server.createContext("/", this::receive);
        server.start();
    }

    /** Returns the URL to which a subject sends its spans. */
    public String url(String subject) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + subject + "/v1/traces";
    }

    public long spans(String subject) {
        return spans.getOrDefault(subject, 0L);
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            InputStream body = exchange.getRequestBody();
            boolean isGzip = "gzip".equals(exchange.getRequestHeaders().getFirst("Content-Encoding"));
            var request = new ProtoReader((isGzip ? new GZIPInputStream(body) : body).readAllBytes());
            String subject = exchange.getRequestURI().getPath().split("/", 3)[1];
            spans.merge(subject, count(request, 0, RESOURCE_SPANS, SCOPE_SPANS, SPANS), Long::sum);
            exchange.getResponseHeaders().set("Content-Type", "application/x-protobuf");
            exchange.sendResponseHeaders(200, /* responseLength= */ -1);
        }
    }

    /** Counts the messages at a path of field numbers, from its element {@code depth} on. */
    private static long count(ProtoReader message, int depth, int... path) {
        long count = 0;
        while (message.next()) {
            if (message.field() == path[depth]) {
                count += depth + 1 == path.length ? 1 : count(message.message(), depth + 1, path);
            }
        }
        return count;
    }

    @Override
    public void close() {
        server.stop(/* delay= */ 0);
    }
}
