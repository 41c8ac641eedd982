package io.headgate.server.scale;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.headgate.kubernetes.testing.FakeApiServer;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.PackedClassPath;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Node processes with a pool at zero replicas, whose cold start lasts until {@link #finishColdStart}. */
final class ColdStartSite implements AutoCloseable {
    private static final String DEPLOYMENT = "/apis/apps/v1/namespaces/shop/deployments/api";

    /** Logs its PID, waits for the file {@code go}, and runs its arguments. */
    private static final String GATE = """
            #!/bin/sh
            echo $$ >> starts
            until [ -e go ]; do [ -e gate.sh ] || exit 1; sleep 0.05; done
            exec "$@"
            """;

    enum Actuator {
        LOCAL,
        EXEC,
        KUBERNETES
    }

    /** The location of the scaling leader, seen from the node that gets the requests. */
    enum Leader {
        STANDALONE,
        /** The node is also the only store member. */
        EMBEDDED_MEMBER,
        THIS_NODE,
        OTHER_NODE
    }

    final int web = FreePorts.next();
    private final int admin = FreePorts.next();
    private final int store = FreePorts.next();
    private final int backendPort = FreePorts.next();
    private final Path directory;
    private final Actuator actuator;
    private final FakeApiServer cluster = new FakeApiServer("shop");
    private final List<NodeProcess> processes = new ArrayList<>();
    private @Nullable HttpServer backend;

    ColdStartSite(Path directory, Actuator actuator) throws IOException {
        this.directory = directory;
        this.actuator = actuator;
        Path gate = Files.writeString(directory.resolve("gate.sh"), GATE);
        Files.setPosixFilePermissions(gate, PosixFilePermissions.fromString("rwx------"));
        cluster.kubeconfig(directory);
        cluster.put(DEPLOYMENT, "{\"spec\": {\"replicas\": 0}, \"status\": {\"replicas\": 0}}");
    }

    /**
     * Starts the nodes, and returns the one that listens on {@link #web}.
     *
     * @param settings top-level keys of the configuration
     */
    NodeProcess start(Leader leader, String settings) throws Exception {
        configure(settings);
        String client = "store: { endpoints: [\"127.0.0.1:%d\"] }".formatted(store);
        String member = "store: {}\nmember: { client: \"http://127.0.0.1:%d\", peer: \"http://127.0.0.1:%d\" }"
                .formatted(store, FreePorts.next());
        NodeProcess node = switch (leader) {
            case STANDALONE -> run("one", file());
            case EMBEDDED_MEMBER -> lead(join("one", member, web, admin));
            case THIS_NODE -> {
                serveStore();
                NodeProcess one = lead(join("one", client, web, admin));
                join("two", client, FreePorts.next(), FreePorts.next()).await("ready:");
                yield one;
            }
            case OTHER_NODE -> {
                lead(join("two", member, FreePorts.next(), FreePorts.next()));
                yield join("one", client, web, admin);
            }
        };
        node.await("ready:");
        Await.until(this::logs, () -> admin("/status").contains("\"asleep\""));
        return node;
    }

    Path file() {
        return directory.resolve("headgate.yaml");
    }

    void configure(String settings) throws IOException {
        String health = actuator == Actuator.EXEC ? "" : "health: { http: /, interval: 100ms },";
        String endpoints = actuator == Actuator.EXEC ? "\"127.0.0.1:" + backendPort + "\"" : "";
        Files.writeString(file(), """
                %s
                admin: { bind: "127.0.0.1:%d" }
                listeners: { web: { bind: "127.0.0.1:%d" } }
                hosts: { "*": { routes: [{ pool: api, timeout: 5m }] } }
                pools: { api: { %s endpoints: [%s] } }
                scaling:
                  api:
                    pool: api
                    min-replicas: 0
                    max-replicas: 1
                    replica: { requests: 16 }
                    sleep: { max-wait: 5m, probes: [/probe] }
                    actuator: { %s }
                """.formatted(settings, admin, web, health, endpoints, actuatorKeys()));
    }

    private String actuatorKeys() {
        return switch (actuator) {
            case LOCAL ->
                "local: { command: [./gate.sh, %s, -XX:TieredStopAtLevel=1, -cp, \"%s\", %s, \"{port}\", \"0\"] }"
                        .formatted(
                                Path.of(System.getProperty("java.home"), "bin", "java"),
                                PackedClassPath.get(),
                                ScaledBackend.class.getName());
            case EXEC -> "exec: { command: [./gate.sh, \"true\"], timeout: 5m }";
            case KUBERNETES -> "kubernetes: { deployment: api, service: api, kubeconfig: cluster.yaml }";
        };
    }

    private NodeProcess join(String name, String storeKeys, int webPort, int adminPort) throws IOException {
        String text = """
                node: { name: %s, gossip: "127.0.0.1:%d", files: ["%s"] }
                listeners: { web: { bind: "127.0.0.1:%d" } }
                admin: { bind: "127.0.0.1:%d" }
                %s
                """.formatted(name, FreePorts.next(), directory, webPort, adminPort, storeKeys);
        return run(name, Files.writeString(directory.resolve(name + ".yaml"), text));
    }

    private NodeProcess lead(NodeProcess node) throws Exception {
        node.await("no configuration yet");
        RunningStore.Run applied =
                RunningStore.headgate("apply", file().toString(), "--endpoints", "127.0.0.1:" + store);
        assertThat(applied.exitCode()).as(applied.err() + logs()).isZero();
        Await.until(this::logs, () -> !leader().isEmpty());
        return node;
    }

    /** Returns the name of the scaling leader; empty if there is none. */
    String leader() {
        return RunningStore.headgate(
                        "store", "get", "/headgate/loop/scaling", "--value-only", "--endpoints", "127.0.0.1:" + store)
                .out()
                .strip();
    }

    private void serveStore() throws Exception {
        String client = "http://127.0.0.1:" + store;
        String peer = "http://127.0.0.1:" + FreePorts.next();
        launch("store", "store", "serve", "--listen-client", client, "--listen-peer", peer)
                .await("ready:");
    }

    private NodeProcess run(String name, Path file) throws IOException {
        return launch(name, "run", file.toString(), "--workers", "1");
    }

    private NodeProcess launch(String name, String... command) throws IOException {
        Path own = Files.createDirectory(directory.resolve(name));
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("--data", own.resolve("data").toString()));
        processes.add(new NodeProcess(own, Map.of(), arguments));
        return processes.getLast();
    }

    /** Waits until the process that serves the admin endpoint knows of this many waiting requests. */
    void awaitWaiting(int requests) throws Exception {
        String metric = "headgate_scaling_waiting{scaling=\"api\"} ";
        Supplier<List<String>> found = () -> admin("/metrics")
                .lines()
                .filter(line -> line.startsWith(metric))
                .toList();
        Await.until(
                () -> requests + " waiting requests instead of " + found.get() + " in " + logs(),
                () -> found.get().contains(metric + (double) requests));
    }

    void awaitColdStart() throws Exception {
        Await.until(() -> "a cold start in " + logs(), () -> starts() > 0);
    }

    /** Returns how often the actuator has started a replica. */
    int starts() throws IOException {
        return actuator == Actuator.KUBERNETES
                ? cluster.patches().size()
                : startedProcesses().size();
    }

    List<Long> startedProcesses() throws IOException {
        Path starts = directory.resolve("starts");
        return Files.exists(starts)
                ? Files.readAllLines(starts).stream().map(Long::valueOf).toList()
                : List.of();
    }

    void finishColdStart() throws IOException {
        if (actuator != Actuator.LOCAL) {
            startBackend();
        }
        Files.createFile(directory.resolve("go"));
        cluster.put("/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices/api-1", """
                {"metadata": {"namespace": "shop", "labels": {"kubernetes.io/service-name": "api"}},
                 "addressType": "IPv4", "ports": [{"port": %d, "protocol": "TCP"}],
                 "endpoints": [{"addresses": ["127.0.0.1"], "conditions": {"ready": true},
                                "targetRef": {"kind": "Pod", "name": "api-1"}}]}""".formatted(backendPort));
    }

    /** Starts a server that responds like {@link ScaledBackend}, at the address of the pool's listed endpoint. */
    void startBackend() throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), backendPort), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                byte[] body = (exchange.getRequestBody().readAllBytes().length + " bytes").getBytes(UTF_8);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
        backend = server;
    }

    String admin(String path) {
        try (var body = URI.create("http://127.0.0.1:" + admin + path).toURL().openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    String logs() {
        return String.join("\n", processes.stream().map(NodeProcess::said).toList());
    }

    @Override
    public void close() throws IOException {
        processes.forEach(NodeProcess::close);
        if (actuator == Actuator.LOCAL) {
            startedProcesses().forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
        }
        if (backend != null) {
            backend.stop(0);
        }
        cluster.close();
    }
}
