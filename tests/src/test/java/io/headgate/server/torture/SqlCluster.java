package io.headgate.server.torture;

import io.grpc.StatusRuntimeException;
import io.headgate.etcd.EtcdMethods;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.etcd.EtcdProto.StatusResponse;
import io.headgate.server.Main;
import io.headgate.server.testing.RunningStore;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Nodes that serve SQL from one store, each in its own process on loopback. Nodes are numbered from 0, and the store's
 * members come first. Thread-safe.
 */
public final class SqlCluster implements AutoCloseable {
    public static final String USER = "ada";
    public static final String PASSWORD = "torture";
    public static final String DATABASE = "headgate";

    /** Long enough for a node to start on a busy machine. */
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final String PASSWORD_SHA256 = "9270c8c38be2579a7e73a7f2eb3584a363824074311d4f5c26ab8ceb96901d5a";

    private final Path directory;
    private final int members;
    private final StoreLoopback storePorts;

    /** The SQL listeners as clients, and the admin listeners as peers. */
    private final StoreLoopback nodePorts;

    private final List<StoreMemberProcess> nodes = new ArrayList<>();

    /**
     * Writes the nodes' configuration files, and starts nothing.
     *
     * @param others the number of nodes that are not members of the store
     * @param isolation the value of {@code sql.default-isolation}
     */
    public SqlCluster(Path directory, int members, int others, String isolation) throws IOException {
        this.directory = directory;
        this.members = members;
        storePorts = StoreLoopback.of(members);
        nodePorts = StoreLoopback.of(members + others);
        for (int node = 0; node < members + others; node++) {
            nodes.add(process(node, isolation));
        }
    }

    private StoreMemberProcess process(int node, String isolation) throws IOException {
        String name = "n" + node;
        Path file = Files.writeString(directory.resolve(name + ".yaml"), """
                node: { name: %s }
                %s
                admin: { bind: "127.0.0.1:%d", tokens: { %s: { role: admin, sha256: "%s" } } }
                sql: { bind: "127.0.0.1:%d", default-isolation: %s }
                listeners: { web: { bind: "127.0.0.1:%d" } }
                """.formatted(
                        name,
                        storeKeys(node),
                        nodePorts.peer(node).getPort(),
                        USER,
                        PASSWORD_SHA256,
                        port(node),
                        isolation,
                        FreePorts.next()));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(StoreCluster.JAVA_OPTIONS);
        // The processes exit before C2 would pay off.
        command.add("-XX:TieredStopAtLevel=1");
        command.addAll(List.of(Main.class.getName(), "run", file.toString(), "--workers", "1"));
        command.addAll(List.of("--data", directory.resolve(name).toString()));
        return new StoreMemberProcess(name, command, directory.resolve(name + ".log"));
    }

    private String storeKeys(int node) {
        if (node >= members) {
            return IntStream.range(0, members)
                    .mapToObj(member -> "\"" + endpoint(member) + "\"")
                    .collect(Collectors.joining(", ", "store: { endpoints: [", "] }"));
        }
        String founders = IntStream.range(0, members)
                .mapToObj(member -> "n" + member + ": \"" + peerUrl(member) + "\"")
                .collect(Collectors.joining(", "));
        return """
                member: { client: "http://%s", peer: "%s", cluster: { %s } }
                store: {}""".formatted(endpoint(node), peerUrl(node), founders);
    }

    private String endpoint(int member) {
        return "127.0.0.1:" + storePorts.client(member).getPort();
    }

    private String peerUrl(int member) {
        return "http://127.0.0.1:" + storePorts.peer(member).getPort();
    }

    /** Starts all nodes, and waits until each accepts SQL connections. */
    public void start() throws Exception {
        for (StoreMemberProcess node : nodes) {
            node.start();
        }
        int _ = leader();
        Path front = Files.writeString(directory.resolve("front.yaml"), """
                listeners: { web: { bind: "127.0.0.1:1" } }
                hosts: { "*": { routes: [{ respond: { body: ok } }] } }
                """);
        // A node opens its listeners only when the store has a configuration.
        RunningStore.Run applied = RunningStore.headgate(
                "apply",
                front.toString(),
                "--wait",
                "0s",
                "--timeout",
                TIMEOUT.toSeconds() + "s",
                "--endpoints",
                endpoint(leader()));
        if (applied.exitCode() != 0) {
            throw new IllegalStateException("the nodes cannot be configured: " + applied);
        }
        for (String url : urls()) {
            Duration _ = SqlCalls.retry(url, TIMEOUT, connection -> SqlCalls.execute(connection, "select 1"));
        }
    }

    /** Waits until a member reports that it is the leader, and returns its number. */
    public int leader() throws Exception {
        var leader = new AtomicInteger();
        Await.until(TIMEOUT, () -> "the store has a leader", () -> {
            leader.set((leader.get() + 1) % members);
            return isLeader(leader.get());
        });
        return leader.get();
    }

    private boolean isLeader(int member) throws IOException {
        try (TortureClient client = TortureClient.to(storePorts.client(member), null)) {
            StatusResponse status = client.call(EtcdMethods.STATUS, StatusRequest.getDefaultInstance());
            return status.getLeader() == status.getHeader().getMemberId();
        } catch (StatusRuntimeException _) {
            return false;
        }
    }

    /** Returns the leader, then a follower and a node that is not a member, if the cluster has them. */
    public List<Integer> oneOfEachRole() throws Exception {
        int leader = leader();
        List<Integer> chosen = new ArrayList<>(List.of(leader));
        if (members > 1) {
            chosen.add((leader + 1) % members);
        }
        if (nodes.size() > members) {
            chosen.add(members);
        }
        return List.copyOf(chosen);
    }

    public List<StoreMemberProcess> nodes() {
        return List.copyOf(nodes);
    }

    /** Returns the port of a node's SQL listener. */
    public int port(int node) {
        return nodePorts.client(node).getPort();
    }

    /** Returns a node's JDBC URL, which includes the credentials. */
    public String url(int node) {
        return "jdbc:postgresql://127.0.0.1:%d/%s?user=%s&password=%s&connectTimeout=5&socketTimeout=60"
                .formatted(port(node), DATABASE, USER, PASSWORD);
    }

    List<String> urls() {
        return IntStream.range(0, nodes.size()).mapToObj(this::url).toList();
    }

    public Connection connect(int node) throws SQLException {
        return DriverManager.getConnection(url(node));
    }

    /** Runs a statement on a new connection, and returns its rows with {@code |} between the columns. */
    public List<String> execute(int node, String sql) throws SQLException {
        try (Connection connection = connect(node)) {
            return SqlCalls.rows(connection, sql);
        }
    }

    @Override
    public void close() {
        nodes.forEach(StoreMemberProcess::close);
    }
}
