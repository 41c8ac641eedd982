package io.headgate.configuration.compile;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.model.ActionConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.ListenerConfig.TlsNames;
import io.headgate.configuration.model.ListenerConfig.Transport;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.PathStrictness;
import io.headgate.configuration.model.PersistenceConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestWorkers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A proxy for configurations that are built from the model's records, with factories for them, and endpoints. */
final class ModelTestbed implements AutoCloseable {
    static final SourcePosition SOURCE = SourcePosition.wholeFile("model");
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    /** Supplies the defaults of the settings that no test is about. */
    private static final Configuration DEFAULTS = TestConfigurations.valid("""
            listeners: { web: { bind: "127.0.0.1:80" } }
            pools: { app: { endpoints: ["127.0.0.1:1"] } }
            hosts: { "*": { routes: [{ pool: app }] } }
            """).configuration();

    private static final RouteConfig ROUTE =
            DEFAULTS.hosts().getFirst().routes().getFirst();

    private final Proxy proxy = new Proxy(TestWorkers.orElse(1), IoTransport.AUTO, _ -> {});
    private final SnapshotCompiler compiler = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]));
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<HttpServer> servers = new ArrayList<>();
    private long revision;

    static InetSocketAddress freeAddress() {
        return new InetSocketAddress(LOOPBACK, FreePorts.next());
    }

    static HostPattern pattern(String text) {
        return Objects.requireNonNull(HostPattern.parse(text));
    }

    static ListenerConfig.Http http(String name) {
        return listener(name, freeAddress(), new Transport.ClearText(/* redirect= */ null));
    }

    static ListenerConfig.Http https(String name, InetSocketAddress bind, TlsNames names) {
        return listener(
                name,
                bind,
                new Transport.Tls(
                        List.of(),
                        ListenerConfig.TlsVersion.TLS_1_2,
                        List.of(),
                        List.of(),
                        /* clientAuth= */ null,
                        names));
    }

    static ListenerConfig.Http listener(String name, InetSocketAddress bind, Transport transport) {
        return ListenerConfig.Http.builder(SOURCE, name, bind, transport).build();
    }

    static HostConfig host(String pattern, String listener, List<RouteConfig> routes) {
        return HostConfig.builder(SOURCE, pattern(pattern), PathStrictness.FULL)
                .listeners(List.of(listener))
                .routeOrder(HostConfig.RouteOrder.FILE)
                .routes(routes)
                .build();
    }

    static HostConfig host(String pattern, String listener, ActionConfig action, Record... filters) {
        return host(pattern, listener, List.of(route("only", prefix("/"), action, filters)));
    }

    static MatchConfig prefix(String path) {
        return new MatchConfig(new MatchConfig.PathMatch.Prefix(path), Set.of(), List.of(), List.of());
    }

    static RouteConfig route(String name, MatchConfig match, ActionConfig action, Record... filters) {
        return RouteConfig.builder(SOURCE, name, match, action)
                .filters(List.of(filters))
                .build();
    }

    static ActionConfig respond(String body) {
        return new ActionConfig.Respond(200, body, "text/plain");
    }

    static ActionConfig toPool(String pool) {
        return new ActionConfig.ToPool(
                pool, Objects.requireNonNull(ROUTE.action().forwarding()));
    }

    static EndpointConfig endpoint(int port) {
        return new EndpointConfig(
                SOURCE, new EndpointAddress("127.0.0.1", port), /* site= */ null, 1, /* drain= */ false);
    }

    static PoolConfig pool(String name, EndpointConfig... endpoints) {
        return pool(name, /* tls= */ null, /* persistence= */ null, endpoints);
    }

    static PoolConfig pool(
            String name,
            PoolConfig.@Nullable Tls tls,
            @Nullable PersistenceConfig persistence,
            EndpointConfig... endpoints) {
        return PoolConfig.builder(SOURCE, name)
                .persistence(persistence)
                .tls(tls)
                .ejection(null)
                .endpoints(List.of(endpoints))
                .build();
    }

    ProxySnapshot serve(List<ListenerConfig> listeners, List<HostConfig> hosts, List<PoolConfig> pools)
            throws Exception {
        var configuration = new Configuration(
                SOURCE,
                DEFAULTS.objects(),
                /* admin= */ null,
                /* sql= */ null,
                /* accessLog= */ null,
                /* outboundProxy= */ null,
                DEFAULTS.announce(),
                DEFAULTS.drain(),
                DEFAULTS.tunnelDrain(),
                /* dns= */ null,
                /* delivery= */ null,
                listeners,
                hosts,
                pools);
        ProxySnapshot snapshot = compiler.compile(configuration, ++revision);
        proxy.swap(snapshot, Await.LIMIT);
        return snapshot;
    }

    Proxy proxy() {
        return proxy;
    }

    /** The behaviour of an endpoint. */
    interface Responder {
        /** Returns the body of a response with the status 200. */
        String respond(HttpExchange request) throws Exception;
    }

    /** Starts an HTTP/1.1 server. */
    EndpointConfig start(Responder responder) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            try (exchange) {
                byte[] body = responder.respond(exchange).getBytes(UTF_8);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            } catch (Exception e) {
                throw new IOException(e);
            }
        });
        server.start();
        servers.add(server);
        return endpoint(server.getAddress().getPort());
    }

    static TlsTestClient connect(ListenerConfig listener) throws IOException {
        return new TlsTestClient(new Socket(LOOPBACK, listener.bind().getPort()));
    }

    /** Completes a handshake that accepts any certificate. */
    static TlsTestClient connect(InetSocketAddress address, String serverName, String protocol) throws Exception {
        var socket = (SSLSocket) TlsTestClient.context(/* identity= */ null)
                .getSocketFactory()
                .createSocket(LOOPBACK, address.getPort());
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setServerNames(List.<SNIServerName>of(new SNIHostName(serverName)));
        parameters.setApplicationProtocols(new String[] {protocol});
        socket.setSSLParameters(parameters);
        return new TlsTestClient(socket);
    }

    /** Sends a request on a connection of its own, and returns the whole response. */
    static String exchange(ListenerConfig listener, String methodAndTarget, String headers, String body)
            throws IOException {
        try (var socket = new Socket(LOOPBACK, listener.bind().getPort())) {
            String request = methodAndTarget + " HTTP/1.1\r\nhost: a.example\r\nconnection: close\r\ncontent-length: "
                    + body.length() + "\r\n" + headers.replace("\n", "\r\n") + "\r\n" + body;
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Override
    public void close() {
        proxy.close();
        servers.forEach(server -> server.stop(0));
        threads.shutdownNow();
    }
}
