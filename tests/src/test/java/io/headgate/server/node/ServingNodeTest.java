package io.headgate.server.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.headgate.component.NodeComponent;
import io.headgate.component.NodeComponent.Change;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.server.testing.RunningNode;
import io.headgate.telemetry.NodeEvent;
import io.headgate.telemetry.RowCells;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ServingNodeTest {
    /** The address of www.example.com, please. */
    private static final byte[] QUESTION =
            HexFormat.of().parseHex("000100000001000000000000" + "03777777076578616d706c6503636f6d00" + "00010001");

    @TempDir
    Path folder;

    @AutoClose
    private final RunningNode node = new RunningNode();

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** The components that bind a port. */
    private enum Port {
        DNS,
        ENVOY,
        SQL,
        ADMIN,
        PROXY
    }

    /** The steps of a change in which a component may fail. */
    private enum Step {
        PREPARE,
        BEFORE_SWAP,
        AFTER_SWAP
    }

    /** Fails in one step. As the last component, it does so after all real ones have done that step. */
    private static final class FailingComponent implements NodeComponent, Change {
        private @Nullable Step failing;

        private void run(Step step) {
            if (step == failing) {
                throw new IllegalStateException(step.name());
            }
        }

        @Override
        public Change prepare(Configuration next, ProxySnapshot snapshot) {
            run(Step.PREPARE);
            return this;
        }

        @Override
        public void beforeSwap() {
            run(Step.BEFORE_SWAP);
        }

        @Override
        public void afterSwap() {
            run(Step.AFTER_SWAP);
        }

        @Override
        public void commit() {}
    }

    /** A configuration in which every component serves something that identifies {@code version}. */
    private record Version(int version, Map<Port, Integer> ports, Path log) {
        int port(Port port) {
            return Objects.requireNonNull(ports.get(port));
        }

        Version with(Port port, int number) {
            Map<Port, Integer> changed = new EnumMap<>(ports);
            changed.put(port, number);
            return new Version(version, changed, log);
        }

        String yaml() {
            return """
                access-log: { path: "%2$s" }
                sql: { bind: "127.0.0.1:%3$d" }
                dns:
                  bind: ["127.0.0.1:%4$d"]
                  zones:
                    example.com: { name-servers: [ns1], records: { ns1: { A: 192.0.2.9 }, www: { A: 192.0.2.%1$d } } }
                listeners:
                  web: { bind: "127.0.0.1:%5$d" }
                  envoys:
                    bind: "127.0.0.1:%6$d"
                    protocol: rate-limit
                    domains: { shop: [{ descriptor: [remote_address], limit: v%1$d }] }
                hosts: { "*": { routes: [{ respond: { body: v%1$d } }] } }
                limits: { v%1$d: { rate: 10/s } }
                pools: { api: { endpoints: ["127.0.0.1:1"] } }
                scaling: { v%1$d: { pool: api, max-replicas: 2, replica: { requests: 10 } } }
                """.formatted(version, log, port(Port.SQL), port(Port.DNS), port(Port.PROXY), port(Port.ENVOY));
        }
    }

    private Version version(int number) {
        Map<Port, Integer> ports = new EnumMap<>(Port.class);
        for (Port port : Port.values()) {
            ports.put(port, FreePorts.next());
        }
        return new Version(number, ports, folder.resolve(number + ".log"));
    }

    private void apply(Version version) throws IOException {
        node.apply(version.yaml(), loopback(version.port(Port.ADMIN)));
    }

    @Test
    void aFailureInAnyComponentChangesNothingInTheOthers() throws Exception {
        var last = new FailingComponent();
        node.add(last);
        Version active = version(1);
        Version next = version(2);
        apply(active);

        try (var taken = new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress())) {
            for (Port port : Port.values()) {
                assertThatIOException()
                        .as(port.name())
                        .isThrownBy(() -> apply(next.with(port, taken.getLocalPort())))
                        .withMessageContaining(String.valueOf(taken.getLocalPort()));
                assertServes(active);
                assertHoldsNothingOf(next);
            }
        }

        Path dangling = Files.createSymbolicLink(folder.resolve("dangling.log"), folder.resolve("missing/2.log"));
        assertThatIOException()
                .isThrownBy(() -> apply(new Version(2, next.ports(), dangling)))
                .withMessageContaining("access-log.path");
        assertServes(active);
        assertHoldsNothingOf(next);

        for (Step step : Step.values()) {
            last.failing = step;
            assertThatIllegalStateException().isThrownBy(() -> apply(next)).withMessage(step.name());
            assertServes(active);
            assertHoldsNothingOf(next);
        }

        last.failing = null;
        apply(next);
        assertServes(next);
    }

    @Test
    void aRevisionIsLoggedAsActiveOnlyAfterEveryComponentHasCommitted() throws IOException {
        var last = new FailingComponent();
        node.add(last);
        List<NodeEvent> atCommit = new ArrayList<>();
        node.add(new NodeComponent() {
            @Override
            public Change prepare(Configuration next, ProxySnapshot snapshot) {
                return () -> atCommit.addAll(applied());
            }
        });
        String yaml = """
                listeners: { web: { bind: "127.0.0.1:1" } }
                hosts: { "*": { routes: [{ respond: { body: ok } }] } }
                """;

        node.apply(yaml, RunningNode.ANY_PORT);
        last.failing = Step.AFTER_SWAP;
        assertThatIllegalStateException().isThrownBy(() -> node.apply(yaml, RunningNode.ANY_PORT));

        assertThat(atCommit).isEmpty();
        assertThat(applied()).singleElement().satisfies(event -> {
            assertThat(event.message()).isEqualTo("revision 1 is active");
            assertThat(event.fields()).isEqualTo(Map.of("revision", 1L));
        });
    }

    private List<NodeEvent> applied() {
        return node.log.since(0).stream()
                .filter(event -> event.kind() == NodeEvent.Kind.APPLIED)
                .toList();
    }

    private void assertServes(Version version) throws IOException, InterruptedException {
        String name = "v" + version.version();
        assertThat(node.send("GET", loopback(version.port(Port.PROXY)), "/").body())
                .isEqualTo(name);
        assertThat(address(version.port(Port.DNS))).endsWith("\u00c0\0\u0002" + (char) version.version());
        assertThat(node.adminAddress().getPort()).isEqualTo(version.port(Port.ADMIN));
        assertThat(node.revision()).isEqualTo(version.version());
        RowCells status = node.status();
        assertThat(Objects.requireNonNull(status.part("sql")).text("bind")).endsWith(":" + version.port(Port.SQL));
        assertThat(status.rows("inquiries").getFirst().text("bind")).endsWith(":" + version.port(Port.ENVOY));
        assertThat(status.rows("limits")).map(row -> row.text("name")).containsExactly(name);
        assertThat(status.rows("scaling")).map(row -> row.text("name")).containsExactly(name);
        assertThat(openFiles()).contains(version.log());
    }

    private static void assertHoldsNothingOf(Version version) throws Exception {
        for (int port : version.ports().values()) {
            Await.until("port " + port + " is free", () -> isFree(port));
        }
        assertThat(openFiles()).doesNotContain(version.log());
    }

    private static boolean isFree(int port) throws IOException {
        try (var tcp = new ServerSocket();
                var _ = new DatagramSocket(loopback(port))) {
            tcp.bind(loopback(port));
            return true;
        } catch (BindException _) {
            return false;
        }
    }

    /** The answer to {@link #QUESTION}, which ends in the address. */
    private static String address(int dnsPort) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.setSoTimeout(20_000);
            socket.send(new DatagramPacket(QUESTION, QUESTION.length, loopback(dnsPort)));
            var answer = new DatagramPacket(new byte[512], 512);
            socket.receive(answer);
            return new String(answer.getData(), 0, answer.getLength(), ISO_8859_1);
        }
    }

    private static List<Path> openFiles() throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors
                    .filter(Files::exists)
                    .map(ServingNodeTest::target)
                    .toList();
        }
    }

    private static Path target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor);
        } catch (IOException _) {
            return descriptor; // it was closed meanwhile
        }
    }
}
