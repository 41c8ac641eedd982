package io.headgate.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.headgate.apiclient.OutboundProxySource;
import io.headgate.auth.spi.AuthServices;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.telemetry.EventLog;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestWorkers;
import io.headgate.testkit.TrustingTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * A proxy with authenticators, a client, and the pool {@code app}. The pool responds with {@code METHOD TARGET BODY},
 * and returns each request header {@code NAME} as {@code saw-NAME}.
 */
public final class AuthTestbed implements AutoCloseable {
    private static final Path CERTIFICATE =
            Path.of("../../control/configuration/src/test/resources/io/headgate/configuration/shop-with-key.pem");

    private final Path directory;
    private final HttpClient client;
    private final Authenticators authenticators;
    private final SnapshotCompiler compiler;
    private final Proxy proxy = new Proxy(TestWorkers.orElse(1), IoTransport.NIO, _ -> {});
    private final int port = FreePorts.next();
    private final int plainPort = FreePorts.next();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer app = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private long revision;

    /** @param directory gets the configuration file, so that relative paths start there */
    public AuthTestbed(Path directory, Version version) throws Exception {
        this(directory, version, services(InstantSource.system()));
    }

    public AuthTestbed(Path directory, Version version, AuthServices services) throws Exception {
        this(directory, version, new Authenticators(services));
    }

    AuthTestbed(Path directory, Version version, Authenticators authenticators) throws Exception {
        this.directory = directory;
        this.authenticators = authenticators;
        compiler = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]), List.of(authenticators));
        client = HttpClient.newBuilder()
                .version(version)
                .sslContext(TrustingTls.context())
                .build();
        app.setExecutor(threads);
        app.createContext("/", AuthTestbed::echo);
        app.start();
    }

    /** Returns the services of a standalone node with a fixed secret. */
    public static AuthServices services(InstantSource clock) {
        return new AuthServices(
                clock,
                new TaskSupervisor(),
                OutboundProxySource.NONE,
                new EventLog(clock),
                PersistenceSecretSource.lasting(new byte[32]),
                /* store= */ null);
    }

    private static void echo(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        exchange.getRequestHeaders()
                .forEach((name, values) -> exchange.getResponseHeaders().put("saw-" + name, values));
        boolean isHead = exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(200, isHead ? -1 : 0);
        if (!isHead) {
            String line = exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body;
            exchange.getResponseBody().write(line.strip().getBytes(UTF_8));
        }
        exchange.close();
    }

    /**
     * Serves top-level keys such as {@code authenticators} and {@code hosts}, on the listeners {@code web} (https) and
     * {@code plain} (http). The text follows the pool {@code app}, so it can start with further pools, indented by two.
     */
    public Configuration serve(String yaml) throws Exception {
        ConfigResult result = read(yaml);
        if (!(result instanceof ConfigResult.Valid valid)) {
            throw new AssertionError(result);
        }
        serve(valid.configuration());
        return valid.configuration();
    }

    public void serve(Configuration configuration) throws Exception {
        proxy.swap(compiler.compile(configuration, ++revision));
        authenticators.adopt(configuration);
    }

    /** Reads what {@link #serve} would serve. */
    public ConfigResult read(String yaml) throws IOException {
        String text = """
                listeners:
                  web: { bind: "127.0.0.1:%d", protocol: https, certificates: [{ cert: "%s" }] }
                  plain: { bind: "127.0.0.1:%d" }
                pools:
                  app: { ejection: off, endpoints: ["127.0.0.1:%d"] }
                """.formatted(port, CERTIFICATE.toAbsolutePath().normalize(), plainPort, appPort());
        return ConfigReader.read(Files.writeString(directory.resolve("front.yaml"), text + yaml));
    }

    public int port() {
        return port;
    }

    public int plainPort() {
        return plainPort;
    }

    public int appPort() {
        return app.getAddress().getPort();
    }

    public Proxy proxy() {
        return proxy;
    }

    public Authenticators authenticators() {
        return authenticators;
    }

    public HttpResponse<String> get(String target, String... headers) throws Exception {
        return send("GET", target, /* body= */ null, headers);
    }

    /** Sends a request to {@code https://localhost}, unless the target is a URL. Headers are names and values. */
    public HttpResponse<String> send(String method, String target, @Nullable String body, String... headers)
            throws Exception {
        URI uri = URI.create(target.startsWith("/") ? "https://localhost:" + port + target : target);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Returns the values of a request header as the endpoint has received them. */
    public static List<String> saw(HttpResponse<?> response, String name) {
        return response.headers().allValues("saw-" + name.toLowerCase(Locale.ROOT));
    }

    @Override
    public void close() {
        client.shutdownNow();
        proxy.close();
        authenticators.close();
        app.stop(0);
        threads.close();
    }
}
