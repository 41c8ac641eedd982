package io.headgate.server.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.etcd.EtcdStore;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.SecretRepository;
import io.headgate.server.testing.QuickJava;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.torture.StoreMemberProcess;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.Store;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.SilentRelay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@Tag("system-store")
@Tag("exhaustive")
class LargeFleetTest {
    private static final String PREVIOUS = "headgate.previous";

    @TempDir
    private Path directory = Path.of("");

    private final List<LightweightNode> nodes = new ArrayList<>();

    private static URI url(RunningStore member) {
        return URI.create("http://" + member.endpoint);
    }

    private static String run(RunningStore member, String... arguments) {
        RunningStore.Run run =
                RunningStore.headgate(Stream.concat(Stream.of(arguments), Stream.of("--endpoints", member.endpoint))
                        .toArray(String[]::new));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out() + run.err();
    }

    private String apply(RunningStore member, String text) throws IOException {
        Path file = Files.writeString(directory.resolve("shared.yaml"), LightweightNode.configuration(text));
        return run(member, "apply", file.toString(), "--wait", "1m");
    }

    private static NodeReport report(int number) {
        return NodeReport.starting("edge-" + number, null, new UUID(0, number).toString(), null);
    }

    private static void publish(Store store, int count, UnaryOperator<NodeReport> change) {
        boolean _ = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            IntStream.range(0, count)
                    .mapToObj(LargeFleetTest::report)
                    .map(change)
                    .forEach(report -> transaction.put(report.key(), report.value()));
            return true;
        });
    }

    @Test
    void commandsHandle500Reports() throws Exception {
        try (var member = RunningStore.in(directory.resolve("store"));
                var store = EtcdStore.connect(List.of(url(member)), null, Await.LIMIT);
                var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            var secrets = new SecretRepository(store).read(new Random(1)).known(List.of());
            publish(store, 500, report -> report);
            Future<String> applied = executor.submit(() -> apply(member, "one"));
            var repository = new ConfigRepository(store);
            Await.until("the revision is committed", () -> repository.number() == 1 || applied.isDone());
            ConfigRevision revision = repository.newest();
            publish(
                    store,
                    500,
                    report -> report.serving(revision, Instant.now()).withSecrets(secrets));
            assertThat(applied.get().lines())
                    .filteredOn(line -> line.endsWith("serves this revision"))
                    .hasSize(500);
            assertThat(run(member, "nodes").lines())
                    .filteredOn(line -> line.startsWith("edge-"))
                    .hasSize(500);
            assertThat(run(member, "secret", "status")).contains("edge-499");
        }
    }

    @Test
    void aNodeCatchesUpAfterItsConnectionWasSilentAndTheHistoryCompacted() throws Exception {
        try (var member = RunningStore.in(directory.resolve("store"));
                var store = EtcdStore.connect(List.of(url(member)), null, Await.LIMIT);
                var relay = new SilentRelay(new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), url(member).getPort()));
                var node =
                        new LightweightNode("a", List.of(URI.create("http://127.0.0.1:" + relay.port())), directory)) {
            publish(store, 500, report -> report);
            Await.until("it sees all", () -> node.nodes().size() == 501);
            relay.relayOnlyNewConnections();
            store.delete(KeyRange.of(report(99).key()));
            store.compact(store.put(Bytes.of("other"), Bytes.EMPTY));
            Await.until("it misses a report", () -> node.nodes().size() == 500);
            store.put(
                    report(99).key(),
                    Bytes.of("garbage"),
                    store.lease(Duration.ofMinutes(1)).id());
            Await.until(
                    "it has a placeholder",
                    () -> node.nodes().getLast().identity().isEmpty());
        }
    }

    @Test
    @EnabledIfSystemProperty(named = PREVIOUS, matches = ".+")
    void aNodeOfThePreviousReleaseJoinsRotatesTheSecretAndIsLost() throws Exception {
        Path file = directory.resolve("old.yaml");
        List<String> command = QuickJava.uncached(
                List.of("-cp", System.getProperty(PREVIOUS) + "/server/target/headgate/lib/*"),
                "run",
                file.toString(),
                "--workers",
                "1",
                "--data",
                directory.resolve("old").toString());
        try (var member = RunningStore.in(directory.resolve("store"));
                var store = EtcdStore.connect(List.of(url(member)), null, Await.LIMIT);
                var old = new StoreMemberProcess("old", command, directory.resolve("old.log"));
                AutoCloseable _ = () -> nodes.forEach(LightweightNode::close)) {
            apply(member, "one");
            for (int i = 0; i < 12; i++) {
                nodes.add(new LightweightNode("new-" + i, List.of(url(member)), directory));
            }
            Files.writeString(file, """
                    node: { name: old }
                    store: { endpoints: ["%s"] }
                    listeners: { web: { bind: "127.0.0.1:%d" } }
                    """.formatted(member.endpoint, FreePorts.next()));
            old.start();
            Await.until(
                    "all see all",
                    () -> nodes.stream().allMatch(node -> node.nodes().size() == 13));
            assertThat(apply(member, "two")).contains("old serves this revision");
            assertThat(run(member, "secret", "rotate")).contains("old uses secret 2");
            old.kill();
            Await.until(
                    "the loss is recorded",
                    () -> NodeRegistry.absent(store).stream()
                            .anyMatch(entry -> entry.node().equals("old")
                                    && entry.revision() == 2
                                    && !entry.since().isEmpty()));
        }
    }
}
