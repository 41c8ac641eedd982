package io.headgate.server.scale;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.PemFile;
import io.headgate.server.testing.KubernetesServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A proxy that offers v1 EndpointSlices in front of an API server that supports only v1beta1, as those before 1.21 do.
 * The fields that Headgate reads have the same names in both versions. Thread-safe.
 *
 * <p>Watches end after seconds instead of a minute, so that tests see how they do.
 *
 * <p>Pods have addresses that a cluster accepts, {@code 10.9.0.N}; clients see {@code 127.0.0.N} instead, where a test
 * can listen.
 */
final class SliceTranslator implements AutoCloseable {
    private static final String OLD = "discovery.k8s.io/v1beta1";
    private static final String NEW = "discovery.k8s.io/v1";

    private final URI cluster;
    private final HttpClient client;
    private final HttpServer server;

    /** Paths and queries of all requests, and lines of all answers, in turn. */
    private final Queue<String> heard = new ConcurrentLinkedQueue<>();

    /** Somebody else who is faster than the request, whose method and path he is told. */
    private volatile Consumer<String> first = _ -> {};

    SliceTranslator(KubernetesServer cluster) throws IOException {
        this.cluster = URI.create(cluster.address());
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(JdkClientTls.context(PemFile.read(cluster.authorityFile()), null))
                .executor(Executors.newVirtualThreadPerTaskExecutor())
                .build();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::serve);
        server.start();
    }

    String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void first(Consumer<String> other) {
        first = other;
    }

    /** What clients have asked, and got, in which this stands. */
    List<String> heard(String part) {
        return heard.stream().filter(line -> line.contains(part)).toList();
    }

    /** If the cluster fails in the middle of an answer, this does: an exchange that is not closed breaks off. */
    private void serve(HttpExchange exchange) throws IOException {
        String asked = exchange.getRequestMethod() + " " + exchange.getRequestURI();
        heard.add(asked);
        first.accept(asked);
        HttpResponse<Stream<String>> answer = answer(request(exchange));
        answer.headers()
                .firstValue("Content-Type")
                .ifPresent(type -> exchange.getResponseHeaders().add("Content-Type", type));
        exchange.sendResponseHeaders(answer.statusCode(), 0);
        OutputStream out = exchange.getResponseBody();
        out.flush();
        // Each event of a watch is a line, and has to go on at once.
        for (Iterator<String> lines = answer.body().iterator(); lines.hasNext(); ) {
            String line = lines.next().replace(OLD, NEW).replace("\"10.9.0.", "\"127.0.0.");
            heard.add(line);
            out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            out.flush();
        }
        exchange.close();
    }

    private HttpResponse<Stream<String>> answer(HttpRequest request) throws IOException {
        try {
            return client.send(request, BodyHandlers.ofLines());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    private HttpRequest request(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI()
                .toString()
                .replace(NEW + "/", OLD + "/")
                .replace("timeoutSeconds=60", "timeoutSeconds=6");
        byte[] body = exchange.getRequestBody().readAllBytes();
        var request = HttpRequest.newBuilder(cluster.resolve(path))
                .method(exchange.getRequestMethod(), BodyPublishers.ofByteArray(body));
        for (String name : List.of("Accept", "Authorization", "Content-Type")) {
            String value = exchange.getRequestHeaders().getFirst(name);
            if (value != null) {
                request.header(name, value);
            }
        }
        return request.build();
    }

    @Override
    public void close() {
        client.shutdownNow();
        server.stop(0);
    }
}
