package io.headgate.server.tickets;

import static io.headgate.server.tickets.TlsSite.OPEN;
import static io.headgate.server.tickets.TlsSite.STAFF;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.tickets.TlsSite.Connection;
import io.headgate.server.tickets.TlsSite.Ports;
import io.headgate.server.tickets.TlsSite.Transport;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that real nodes pass their session ticket keys to their fleet and to their next process. */
@Tag("system-fleet")
final class TicketKeySharingTest {
    private static final String SEALING_KEYS = ", sealing-keys: ../sealing.keys";
    private static final String SHARED = "TLS session tickets: the fleet's key";
    private static final String OWN = "TLS session tickets: this node's own key";

    private final TlsSite site;
    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    private final class Node {
        final Ports ports = Ports.free();
        final String admin = "127.0.0.1:" + FreePorts.next();
        final Path directory;

        Node(String name) throws IOException {
            directory = Files.createDirectory(site.directory.resolve(name));
        }

        Node configure(String text) throws IOException {
            Files.writeString(directory.resolve("node.yaml"), text + "admin: { bind: '" + admin + "' }\n");
            return this;
        }

        Node join(RunningStore store, String moreOfNode) throws IOException {
            return configure("node: { name: %s%s }\nstore: { endpoints: ['%s'] }\n%s"
                    .formatted(directory.getFileName(), moreOfNode, store.endpoint, ports.binds()));
        }

        List<String> arguments() {
            return List.of("run", directory + "/node.yaml", "--workers", "1", "--data", directory + "/data");
        }

        Node startInThisProcess() throws Exception {
            var command = LiveCommand.start(arguments().toArray(String[]::new));
            started.push(command);
            command.await("ready:");
            return this;
        }

        NodeProcess startProcess() throws Exception {
            var process = new NodeProcess(directory, Map.of(), arguments());
            started.push(process);
            process.await("ready:");
            return process;
        }

        String status() {
            return RunningStore.headgate("status", "--admin", admin).out();
        }

        void awaitSharing() throws Exception {
            Await.until(this::status, () -> status().contains(SHARED));
        }
    }

    TicketKeySharingTest(@TempDir Path directory) throws IOException {
        site = new TlsSite(directory);
        started.push(site);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    private RunningStore startStore() throws IOException {
        SealingKeys.append(site.directory.resolve("sealing.keys"));
        RunningStore store = RunningStore.in(Files.createDirectory(site.directory.resolve("store")));
        started.push(store);
        Path file = Files.writeString(site.directory.resolve("front.yaml"), site.configuration(Ports.free()));
        RunningStore.Run run =
                RunningStore.headgate("apply", file.toString(), "--wait", "0", "--endpoints", store.endpoint);
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return store;
    }

    /** Creates a session over each transport, with and without a client certificate. */
    private List<Connection> connect(Node node) throws Exception {
        List<Connection> connections = new ArrayList<>();
        for (Transport transport : Transport.values()) {
            connections.add(site.connect(transport, node.ports, OPEN));
            connections.add(site.connect(transport, node.ports, STAFF));
        }
        return connections;
    }

    private void assertResumeAt(Node node, List<Connection> sessions) throws Exception {
        for (Connection session : sessions) {
            assertThat(site.resume(session, node.ports)).matches(next -> next.isResumed() && next.isServed());
        }
    }

    private static void handOver(NodeProcess process) throws Exception {
        NodeProcess.Answer answer = process.handOver();
        assertThat(answer.exitCode()).as(answer + process.said()).isZero();
        process.awaitEndOfThoseBefore();
    }

    @Test
    void aSessionResumesAtAnotherNodeThatHasTheSealingKeys() throws Exception {
        RunningStore store = startStore();
        Node unsealed = new Node("unsealed").join(store, "").startInThisProcess();
        List<Connection> local = connect(unsealed);
        assertThat(store.ok("get", "--prefix", "/headgate/"))
                .contains("unsealed")
                .doesNotContain("/tickets/");
        Node a = new Node("a").join(store, SEALING_KEYS).startInThisProcess();
        Node b = new Node("b").join(store, SEALING_KEYS).startInThisProcess();
        a.awaitSharing();
        b.awaitSharing();

        List<Connection> sessions = connect(a);

        assertResumeAt(b, sessions);
        for (Connection session : sessions) {
            assertThat(site.resume(session, unsealed.ports)).matches(next -> !next.isResumed());
        }
        assertResumeAt(unsealed, local);
        assertThat(unsealed.status()).contains(OWN);
    }

    @Test
    @Tag("exhaustive")
    void aStandaloneNodeResumesASessionAfterAHandover() throws Exception {
        var node = new Node("alone");
        NodeProcess process = node.configure(site.configuration(node.ports)).startProcess();
        List<Connection> sessions = connect(node);

        handOver(process);

        assertResumeAt(node, sessions);
    }

    @Test
    @Tag("exhaustive")
    void aFleetKeepsItsSessionsThroughHandoversOfItsLeaderAlsoWithoutTheStore() throws Exception {
        RunningStore store = startStore();
        Node leader = new Node("leader").join(store, SEALING_KEYS);
        NodeProcess process = leader.startProcess();
        leader.awaitSharing();
        Node follower = new Node("follower").join(store, SEALING_KEYS).startInThisProcess();
        follower.awaitSharing();
        List<Connection> sessions = connect(follower);
        assertResumeAt(leader, sessions);

        handOver(process);
        assertResumeAt(leader, sessions);
        assertResumeAt(follower, connect(leader));
        Node late = new Node("late").join(store, SEALING_KEYS).startInThisProcess();
        late.awaitSharing();
        assertResumeAt(late, sessions);

        started.remove(store);
        store.close();
        handOver(process);
        assertResumeAt(leader, sessions);
    }
}
