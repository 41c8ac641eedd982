package io.headgate.server.testing;

import io.headgate.autoscale.Autoscaler;
import io.headgate.base.Json;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeComponents;
import io.headgate.component.NodeContext;
import io.headgate.component.OutboundProxyComponent;
import io.headgate.component.config.NodeFile;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.node.ProxyEventLogger;
import io.headgate.node.ServingNode;
import io.headgate.node.api.NodeAdmin;
import io.headgate.node.status.NodeStatus;
import io.headgate.process.TemporaryDirectory;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.ratelimit.node.RateLimitComponent;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.RowCells;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node with all its components in this process, on free loopback ports. */
public final class RunningNode implements AutoCloseable {
    public static final int WORKERS = 2;
    /** In a configuration, ports below {@link FreePorts#FIRST} stand for it. */
    public static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    public final EventLog log = new EventLog(InstantSource.system());
    public final Proxy proxy = new Proxy(WORKERS, IoTransport.AUTO, new ProxyEventLogger(log));
    public final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final TaskSupervisor tasks = new TaskSupervisor();
    private final OutboundProxyComponent outboundProxy = new OutboundProxyComponent(/* nodeFile= */ null);
    private final TemporaryDirectory data = newDataDirectory();
    private final Autoscaler capacity = new Autoscaler(
            new Autoscaler.Environment(
                    /* node= */ null,
                    /* store= */ null,
                    InetAddress.getLoopbackAddress(),
                    data.path(),
                    data.path(),
                    /* waits= */ false,
                    log,
                    _ -> Map.of(),
                    () -> {}),
            tasks,
            outboundProxy);
    private final ServingNode node = new ServingNode(context(Path.of("front.yaml"), /* own= */ null), capacity);
    public final NodeAdmin admin = node.admin();
    private final SnapshotCompiler compiler =
            new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]), node.filterProviders());
    private long revision;
    private List<AdminConfig.Token> tokens = List.of();

    private static TemporaryDirectory newDataDirectory() {
        try {
            return TemporaryDirectory.create("headgate-node-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a context with this node's proxy and event log, and no store. */
    public NodeContext context(Path file, @Nullable NodeFile own) {
        return new NodeContext(
                file,
                WORKERS,
                own == null ? null : own.site(),
                data.path(),
                own,
                /* nodeFile= */ null,
                own == null ? null : own.store(),
                /* shared= */ null,
                /* member= */ null,
                /* isSuccessor= */ false,
                /* isRehearsal= */ false,
                PersistenceSecretSource.lasting(new byte[32]),
                proxy,
                tasks,
                outboundProxy,
                log);
    }

    /** What a text says, which has to be valid. */
    public static Configuration read(String yaml) {
        return switch (ConfigReader.read("front.yaml", yaml)) {
            case ConfigResult.Valid(var configuration, var _) -> configuration;
            case ConfigResult.Invalid(var problems) -> throw new AssertionError(problems + "\n" + yaml);
        };
    }

    /**
     * Applies {@code yaml} with each listener on a free port, if it does not name one, and the admin endpoint at {@code
     * adminBind}, as {@code run} does. Returns the configuration that is then active.
     */
    public Configuration apply(String yaml, @Nullable InetSocketAddress adminBind) throws IOException {
        Configuration written = read(yaml);
        Configuration configuration = new Configuration(
                written.source(),
                written.objects(),
                adminBind == null
                        ? null
                        : new AdminConfig(
                                written.source(),
                                adminBind,
                                /* certificate= */ null,
                                tokens,
                                AdminConfig.Console.DEFAULT),
                written.sql(),
                written.accessLog(),
                written.outboundProxy(),
                written.anycast(),
                written.announce(),
                written.drain(),
                written.tunnelDrain(),
                written.extendsDrain(),
                onAnyPort(written.dns()),
                written.delivery(),
                written.listeners().stream().map(RunningNode::onAnyPort).toList(),
                written.hosts(),
                written.pools(),
                written.rollout(),
                written.canaries(),
                written.tracing(),
                written.cache());
        node.apply(configuration, compiler.compile(configuration, revision + 1));
        revision++;
        return configuration;
    }

    private static InetSocketAddress anyPort(InetSocketAddress written) {
        return written.getPort() < FreePorts.FIRST ? ANY_PORT : written;
    }

    private static @Nullable DnsConfig onAnyPort(@Nullable DnsConfig dns) {
        return dns == null
                ? null
                : new DnsConfig(
                        dns.source(),
                        dns.bind().stream().map(RunningNode::anyPort).distinct().toList(),
                        dns.rise(),
                        dns.fall(),
                        dns.responsesPerSecond(),
                        dns.tcp(),
                        dns.maps(),
                        dns.zones());
    }

    private static ListenerConfig onAnyPort(ListenerConfig listener) {
        boolean bindsPort = listener.socketFile() == null && !(listener instanceof ListenerConfig.Kernel);
        return bindsPort ? listener.withBind(anyPort(listener.bind())) : listener;
    }

    /** Gives the admin endpoint, from the next configuration on, a token for each role that is the role's name. */
    public void requireTokens() {
        tokens = Stream.of(AdminRole.values())
                .map(role -> new AdminConfig.Token(role.word() + "-user", role, AdminConfig.Token.hash(role.word())))
                .toList();
    }

    /** Appends a component to the node's list. */
    public void add(NodeComponent component) {
        node.components().add(component);
    }

    /** Runs the periodic work of all components, which a real node does twice per second. */
    public void maintain() {
        node.components().forEach(NodeComponent::maintain);
    }

    /** Makes the node keep global limits as a member of a fleet does. Call it before the first configuration. */
    public void shareLimits() {
        for (NodeComponent component : node.components()) {
            if (component instanceof RateLimitComponent rateLimits) {
                var _ = rateLimits.limits().share();
            }
        }
    }

    public NodeComponents components() {
        return node.components();
    }

    public InetSocketAddress adminAddress() {
        return admin.address().orElseThrow();
    }

    public HttpResponse<String> ask(String path, String... headers) throws IOException, InterruptedException {
        return send("GET", adminAddress(), path, headers);
    }

    /** Of the admin endpoint. */
    public URI uri(String path) {
        return URI.create("http://127.0.0.1:" + adminAddress().getPort() + path);
    }

    public HttpResponse<String> request(String listener, String path) throws IOException, InterruptedException {
        return send("GET", proxy.localAddress(listener), path);
    }

    public HttpResponse<String> send(String method, InetSocketAddress to, String path, String... headers)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + to.getPort() + path))
                .method(method, HttpRequest.BodyPublishers.noBody());
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Sends bytes to the admin endpoint; everything that comes back until it closes. */
    public String raw(String request) throws IOException {
        InetSocketAddress to = adminAddress();
        try (Socket socket = new Socket(to.getAddress(), to.getPort())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    /** What it answers at {@code /status}. */
    public RowCells status() throws IOException, InterruptedException {
        return RowCells.of(
                NodeStatus.RELATION, Json.read(ask("/status").body().getBytes(StandardCharsets.UTF_8), Map.class));
    }

    /** The revision that it says is in force. */
    public long revision() throws IOException, InterruptedException {
        return Objects.requireNonNull(status().part("configuration")).count("revision");
    }

    public List<String> eventKinds() {
        return log.since(0).stream().map(event -> event.kind().code()).toList();
    }

    @Override
    public void close() {
        try (data;
                capacity;
                proxy;
                node) {
            client.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
