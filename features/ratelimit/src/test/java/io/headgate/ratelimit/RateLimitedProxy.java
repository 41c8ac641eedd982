package io.headgate.ratelimit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import io.headgate.testkit.TestWorkers;
import io.headgate.testkit.TrustingTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A proxy whose routes have limits, an endpoint behind it, and an HTTP/1.1 or HTTP/2 client.
 *
 * <p>The endpoint answers with the status that the path ends with, or with 200. What begins with {@code /slow} it
 * answers when the test says so; with {@code /busy} it has {@code Retry-After: 30}.
 */
final class RateLimitedProxy implements AutoCloseable {
    private static final Path CERTIFICATE = Path.of(
                    "../../control/configuration/src/test/resources/io/headgate/configuration/shop-with-key.pem")
            .toAbsolutePath();

    private final HttpClient.Version version;
    private final StubBackend endpoint;
    /** Requests that the endpoint works on, and those that it may answer. */
    private final Semaphore working = new Semaphore(0);

    private final Semaphore done = new Semaphore(0);
    private final AtomicInteger received = new AtomicInteger();
    private final Proxy proxy = new Proxy(TestWorkers.orElse(2), IoTransport.NIO, _ -> {});
    private final RateLimits limits;
    private final SnapshotCompiler compiler;
    private final HttpClient client;
    private final int port;
    private long revision;
    private String maps = "";

    RateLimitedProxy(HttpClient.Version version) throws IOException, GeneralSecurityException {
        this.version = version;
        endpoint = StubBackend.start(request -> {
            received.incrementAndGet();
            String path = request.path();
            if (path.startsWith("/slow")) {
                working.release();
                done.acquireUninterruptibly();
            }
            String last = path.substring(path.lastIndexOf('/') + 1);
            Reply reply = Reply.of(last.matches("[0-9]{3}") ? Integer.parseInt(last) : 200);
            return path.startsWith("/busy") ? reply.header("Retry-After", "30") : reply;
        });
        limits = new RateLimits(() -> new byte[16], System::nanoTime, new TaskSupervisor());
        List<FilterProvider> providers = new ArrayList<>(limits.providers());
        providers.add(new HeaderAuthentication());
        compiler = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]), providers);
        client = HttpClient.newBuilder()
                .version(version)
                .sslContext(TrustingTls.context())
                .build();
        port = FreePorts.next();
    }

    /**
     * Serves these limits and routes.
     *
     * @param limits the section {@code limits}
     * @param route keys of the route to the endpoint, beside {@code pool}
     * @param pool keys of the pool, beside {@code endpoints}
     */
    void serve(String limits, String route, String pool) throws IOException {
        this.limits.adopt(swap(limits, route, pool));
    }

    /** Serves them as {@link #serve} does, but they are not in force: a node that starts waits for its first health. */
    Configuration swap(String limits, String route, String pool) throws IOException {
        return swapHost(limits, "routes: [{ pool: api, " + route + " }, { match: { path: /free }, pool: free }]", pool);
    }

    /** Serves these limits on a host with these keys, whose routes may use the pool {@code api}. */
    void serveHost(String limits, String host) throws IOException {
        this.limits.adopt(swapHost(limits, host, ""));
    }

    /** Gives the following configurations these maps. */
    void useMaps(String entries) {
        maps = entries;
    }

    private Configuration swapHost(String limits, String host, String pool) throws IOException {
        String text = """
                listeners:
                  web: { bind: "127.0.0.1:%d", protocol: https, certificates: [{ cert: "%s" }], trusted-proxies: ["127.0.0.0/8"] }
                limits: { %s }
                hosts: { "*": { %s } }
                pools:
                  api: { endpoints: ["127.0.0.1:%d"], %s }
                  free: { endpoints: ["127.0.0.1:%d"] }
                """.formatted(port, CERTIFICATE, limits, host, endpoint.port(), pool, endpoint.port());
        return switch (ConfigReader.read("front.yaml", text + "maps: { " + maps + " }\n")) {
            case ConfigResult.Valid(Configuration configuration, var _) -> {
                proxy.swap(compiler.compile(configuration, ++revision));
                yield configuration;
            }
            case ConfigResult.Invalid(var problems) -> throw new AssertionError(problems + "\n" + text);
        };
    }

    /** Returns the number of requests that have reached the endpoint. */
    int received() {
        return received.get();
    }

    RateLimits limits() {
        return limits;
    }

    /** Returns a column of a limit's row, as operators see it. */
    Object shown(String limit, String column) {
        return limits.rows().stream()
                .map(RateLimitRow.RELATION::json)
                .filter(row -> limit.equals(row.get("name")))
                .map(row -> Objects.requireNonNull(row.get(column), column))
                .findFirst()
                .orElseThrow();
    }

    /** The answer to a request with these fields, names and values in turn. */
    HttpResponse<String> get(String path, String... fields) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("https://localhost:" + port + path));
        if (fields.length > 0) {
            request.headers(fields);
        }
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString(UTF_8));
        if (response.version() != version) {
            throw new AssertionError(response.version() + " (expected: " + version + ")");
        }
        return response;
    }

    /** Returns the status of a CORS preflight for a GET from {@code origin}. */
    int preflight(String origin) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://localhost:" + port + "/"))
                .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                .headers("Origin", origin, "Access-Control-Request-Method", "GET")
                .build();
        return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /** A request that the test does not wait for, with these fields. */
    CompletableFuture<HttpResponse<String>> send(String path, String... fields) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("https://localhost:" + port + path));
        if (fields.length > 0) {
            request.headers(fields);
        }
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString(UTF_8));
    }

    /** Waits until the endpoint works on so many more slow requests. */
    void awaitWorking(int requests) throws InterruptedException {
        if (!working.tryAcquire(requests, 20, TimeUnit.SECONDS)) {
            throw new AssertionError("fewer than " + requests + " slow requests within 20 s");
        }
    }

    /** Has the endpoint answer so many slow requests. */
    void answerSlow(int requests) {
        done.release(requests);
    }

    /** The statuses of requests that are all sent at once. */
    List<Integer> atOnce(int requests, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://localhost:" + port + path))
                .build();
        return Stream.generate(() -> client.sendAsync(request, HttpResponse.BodyHandlers.discarding()))
                .limit(requests)
                .toList()
                .stream()
                .map(answer -> answer.join().statusCode())
                .toList();
    }

    /** How many of some equal requests get which status. */
    Map<Integer, Integer> statuses(int requests, String path, String... fields)
            throws IOException, InterruptedException {
        Map<Integer, Integer> statuses = new TreeMap<>();
        for (int i = 0; i < requests; i++) {
            statuses.merge(get(path, fields).statusCode(), 1, Integer::sum);
        }
        return statuses;
    }

    @Override
    public void close() {
        answerSlow(1_000);
        client.close();
        proxy.close();
        limits.close();
        endpoint.close();
    }
}
