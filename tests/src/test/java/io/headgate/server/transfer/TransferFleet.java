package io.headgate.server.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** A store, and nodes in this process that transfer example.com. Node N listens on 127.0.0.1N. */
public final class TransferFleet implements AutoCloseable {
    static final String EAST = "192.0.2.1";
    static final String WEST = "198.51.100.1";

    private final Path directory;
    private final int webPort = FreePorts.next();
    private final int adminPort = FreePorts.next();
    private final int dnsPort = FreePorts.next();
    private final Map<Integer, LiveCommand> nodes = new HashMap<>();

    final RunningStore store;

    public TransferFleet(Path directory) throws IOException {
        this.directory = directory;
        store = RunningStore.in(directory.resolve("store"));
    }

    /** Returns whether a node that restarts without the store transfers its zone under the same serial. */
    public boolean transfersWithoutTheStore() throws Exception {
        apply("name-servers: [ns.example.net]", "[]");
        start(1);
        awaitTransfer(1, EAST);
        long serial = ZoneQueries.serial(address(1));
        stop(1);
        start(1, "127.0.0.1:1", /* setsBind= */ true);
        awaitTransfer(1, EAST);
        return ZoneQueries.serial(address(1)) == serial;
    }

    void run(String... arguments) {
        RunningStore.Run run = RunningStore.headgate(
                Stream.concat(Stream.of(arguments), Stream.of("--wait", "0s", "--endpoints", store.endpoint))
                        .toArray(String[]::new));
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    /** The host shop follows a data store, and www fails over from east to west. */
    void apply(String zone, String notify) throws IOException {
        String yaml = """
            sites: { east: { addresses: [%s] }, west: { addresses: [%s] } }
            data-stores: { orders: { initial-writer: east } }
            listeners: { web: { bind: "127.0.0.1:1" } }
            dns:
              bind: ["127.0.0.11:%d"]
              zones:
                example.com:
                  %s
                  transfers: { others: { tsig: { name: transfer, secret-file: tsig.secret }, notify: %s } }
            hosts:
              shop.example.com: { follows: orders, dns: {}, routes: [{ respond: { body: shop } }] }
              www.example.com: { dns: { policy: failover, sites: [east, west] }, routes: [{ respond: { body: www } }] }
            """.formatted(EAST, WEST, dnsPort, zone.replace("\n", "\n      "), notify);
        run("apply", Files.writeString(directory.resolve("shop.yaml"), yaml).toString());
    }

    InetSocketAddress address(int node) {
        return new InetSocketAddress("127.0.0.1" + node, dnsPort);
    }

    Path home(int node) throws IOException {
        return Files.createDirectories(directory.resolve("n" + node));
    }

    void start(int node) throws Exception {
        start(node, store.endpoint, /* setsBind= */ true);
    }

    void start(int node, String endpoint, boolean setsBind) throws Exception {
        LiveCommand started =
                LiveCommand.start(prepare(node, endpoint, setsBind).toArray(String[]::new));
        nodes.put(node, started);
        started.await("ready: ");
    }

    /** Starts a node that can be killed. The caller closes it. */
    NodeProcess startProcess(int node) throws IOException {
        return new NodeProcess(home(node), Map.of(), prepare(node, store.endpoint, /* setsBind= */ true));
    }

    /**
     * Writes a node's files, and returns its command line.
     *
     * @param setsBind whether the node file has {@code dns.bind}
     */
    private List<String> prepare(int node, String endpoint, boolean setsBind) throws IOException {
        Files.writeString(home(node).resolve("tsig.secret"), SecondaryServer.SECRET + "\n");
        String yaml = """
            node: { name: n%1$d }
            store: { endpoints: ["%2$s"] }
            listeners: { web: { bind: "127.0.0.1%1$d:%3$d" } }
            admin: { bind: "127.0.0.1%1$d:%4$d" }
            """.formatted(node, endpoint, webPort, adminPort)
                + (setsBind ? "dns: { bind: ['127.0.0.1" + node + ":" + dnsPort + "'] }\n" : "");
        Path file = Files.writeString(home(node).resolve("node.yaml"), yaml);
        return List.of(
                "run",
                file.toString(),
                "--workers",
                "1",
                "--data",
                home(node).resolve("data").toString());
    }

    void stop(int node) {
        Objects.requireNonNull(nodes.remove(node)).close();
    }

    String status(int node) {
        return RunningStore.headgate("status", "--admin", "127.0.0.1" + node + ":" + adminPort)
                .out();
    }

    String log() {
        return String.join("\n", nodes.values().stream().map(LiveCommand::said).toList());
    }

    void awaitTransfer(int node, String address) throws Exception {
        Await.until(
                () -> "node " + node + " transfers " + address + "\n" + log(),
                () -> ZoneQueries.transfer(address(node)).contains(address));
    }

    @Override
    public void close() {
        nodes.values().forEach(LiveCommand::close);
        store.close();
    }
}
