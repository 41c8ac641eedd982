package io.headgate.server.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.Json;
import io.headgate.cli.node.StatusText;
import io.headgate.demo.LoopbackHttpServer;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.server.SelfSignedCertificate;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.torture.StorePrograms;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the warm-up of real processes. A time limit keeps it short, so it may end in either way. */
@Tag("system-node")
final class WarmUpProcessTest {
    private static final String ENDED = "warm-up: (finished|timed out|ended early) after [0-9.]+ s and [0-9]+ requests";

    private static final String QUIC_CLASS = "\\S*[.](quic[.]|http3[.]|Http3WarmUp).*";

    /** Interpreted, the warm-up's least number of requests takes many times longer than a test's few. */
    private static final Map<String, String> SLOW = Map.of("JAVA_TOOL_OPTIONS", "-XX:-UseCompiler");

    private final Path directory;
    private final int web = FreePorts.next();
    private final int admin = FreePorts.next();
    private final AtomicInteger endpointRequests = new AtomicInteger();

    @AutoClose
    private final LoopbackHttpServer endpoint = LoopbackHttpServer.start(
            "endpoint", 0, _ -> new LoopbackHttpServer.Response(200, "request " + endpointRequests.incrementAndGet()));

    WarmUpProcessTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
    }

    private String objects() {
        return """
                listeners: { web: { bind: "127.0.0.1:%d" } }
                limits: { two: { rate: 1/h, burst: 2, key: all } }
                hosts: { "*": { routes: [{ pool: app, limits: [two] }] } }
                pools: { app: { policy: round-robin, endpoints: ["127.0.0.1:%d"] } }
                """.formatted(web, endpoint.port());
    }

    private NodeProcess run(Map<String, String> environment, String... options) throws IOException {
        return run(objects() + """
                admin: { bind: "127.0.0.1:%d" }
                access-log: { path: access.log }
                announce: 0s
                drain: 0s
                """.formatted(admin), environment, options);
    }

    private NodeProcess run(String yaml, Map<String, String> environment, String... options) throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), yaml);
        List<String> arguments =
                new ArrayList<>(List.of("run", file.toString(), "--workers", "1", "--data", directory + "/data"));
        arguments.addAll(List.of(options));
        return new NodeProcess(directory, environment, arguments);
    }

    private HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
        // Another client for each request, because a handover closes connections.
        try (var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
            return client.send(request.build(), BodyHandlers.ofString());
        }
    }

    private String status() throws IOException, InterruptedException {
        return StatusText.render(Json.read(get(admin, "/status").body().getBytes(StandardCharsets.UTF_8), Map.class));
    }

    @Test
    void aSuccessorWarmsUpWithoutTouchingEndpointsLimitsLogsOrMetrics() throws Exception {
        try (NodeProcess node = run(Map.of(), "--warm-up-timeout", "3s")) {
            node.await("ready:");
            assertThat(get(web, "/before").body()).isEqualTo("request 1");
            assertThat(node.said()).doesNotContain("warm-up");

            assertThat(node.handOverAfterWarmUp().exitCode()).as(node.said()).isZero();
            node.awaitEndOfThoseBefore();

            assertThat(node.said())
                    .contains("warm-up: started in process " + node.now().pid()
                            + ", for at most 3s: http, access-log, round-robin, rate-limit\n")
                    .containsPattern("(?s)" + ENDED + ".*serves from now on");
            assertThat(status()).containsPattern("warm-up (finished|timed-out|starved): ");
            assertThat(get(admin, "/metrics").body())
                    .contains("\nheadgate_warm_up_seconds ")
                    .doesNotContainPattern("\nheadgate_\\w*(requests|responses)\\w*(\\{.*})? [1-9]");
            assertThat(get(web, "/after").body()).isEqualTo("request 2");
            assertThat(get(web, "/rejected").statusCode()).isEqualTo(429);

            assertThat(node.handOver().exitCode()).as(node.said()).isZero();
            node.awaitEndOfThoseBefore();

            assertThat(node.said()).containsOnlyOnce("warm-up: started");
            assertThat(status()).doesNotContain("warm-up finished", "warm-up timed-out", "warm-up starved");
            assertThat(Files.readAllLines(directory.resolve("access.log"))).hasSize(3);

            // The option of one handover is not inherited by the next.
            assertThat(node.handOverAfterWarmUp().exitCode()).as(node.said()).isZero();
            assertThat(status()).containsPattern("warm-up (finished|timed-out|starved): ");
        }
    }

    private String https(boolean http3) throws Exception {
        var _ = SelfSignedCertificate.write(directory.resolve("cert.pem"), directory.resolve("key.pem"), "localhost");
        return """
                listeners:
                  web:
                    bind: "127.0.0.1:%d"
                    protocol: https
                    http3: %b
                    certificates: [{ cert: cert.pem, key: key.pem }]
                hosts: { "*": { routes: [{ respond: { body: ok } }] } }
                announce: 0s
                drain: 0s
                """.formatted(web, http3);
    }

    @Test
    @Tag("exhaustive")
    void aSuccessorWithHttp3WarmsItUpAndKeepsOnlyItsListenersUdpPort() throws Exception {
        try (NodeProcess node = run(https(/* http3= */ true), Map.of(), "--warm-up-timeout", "5s")) {
            node.await("ready:");

            assertThat(node.handOverAfterWarmUp().exitCode()).as(node.said()).isZero();
            node.awaitEndOfThoseBefore();

            assertThat(node.said()).contains(": tls, http2, http3, respond\n").containsPattern(ENDED);
            assertThat(udpPorts(node.now())).containsExactly(web);
        }
    }

    private static List<Integer> udpPorts(ProcessHandle process) throws IOException {
        Path proc = Path.of("/proc/" + process.pid());
        List<String> open = new ArrayList<>();
        try (var descriptors = Files.newDirectoryStream(proc.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    open.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException _) {
                    // Closed meanwhile.
                }
            }
        }
        List<String> sockets = new ArrayList<>(Files.readAllLines(proc.resolve("net/udp")));
        if (Files.exists(proc.resolve("net/udp6"))) {
            sockets.addAll(Files.readAllLines(proc.resolve("net/udp6")));
        }
        return sockets.stream()
                .map(line -> line.strip().split(" +", -1))
                .filter(columns -> open.contains("socket:[" + columns[9] + "]"))
                .map(columns -> Integer.parseInt(columns[1].substring(columns[1].indexOf(':') + 1), 16))
                .toList();
    }

    @Test
    void aWarmUpWithoutHttp3LoadsNoQuicCodec() throws Exception {
        Path log = directory.resolve("classes");
        Map<String, String> logging = Map.of("JAVA_TOOL_OPTIONS", "-Xlog:class+load:file=" + log + ":none");
        try (NodeProcess node =
                run(https(/* http3= */ false), logging, "--warm-up", "always", "--warm-up-timeout", "5m")) {
            node.await("warm-up: started");
            // This class is first used when the private proxy and all its clients exist.
            Await.until(node::said, () -> Files.readString(log).contains(".WarmUpProgress "));

            assertThat(Files.readAllLines(log)).noneMatch(line -> line.matches(QUIC_CLASS));
        }
    }

    @Test
    @Tag("exhaustive")
    void theTrainingRunOfTheAotCacheLoadsNoQuicCodec() throws Exception {
        Path log = directory.resolve("classes");
        Map<String, String> logging = Map.of("JAVA_TOOL_OPTIONS", "-Xlog:class+load:file=" + log + ":none");
        try (var training = new NodeProcess(directory, logging, List.of("train", "node", "--seconds", "5"))) {
            training.now().onExit().get();

            assertThat(Files.readAllLines(log))
                    .anyMatch(line -> line.contains(".Http2WarmUpTraffic "))
                    .noneMatch(line -> line.matches(QUIC_CLASS));
        }
    }

    @Test
    @Tag("exhaustive")
    void theSuccessorOfAFleetsNodeTakesItsFeaturesFromTheLocalCopy() throws Exception {
        String store = "127.0.0.1:" + FreePorts.next();
        String yaml = """
                node: { name: edge }
                member: { client: "http://%s", peer: "http://127.0.0.1:%d" }
                store: {}
                """.formatted(store, FreePorts.next());
        Path shared = Files.writeString(directory.resolve("shared.yaml"), objects());
        try (NodeProcess node = run(yaml, Map.of(), "--warm-up-timeout", "1s")) {
            node.await("store: ");
            assertThat(RunningStore.headgate("apply", shared.toString(), "--endpoints", store)
                            .exitCode())
                    .isZero();
            node.await("ready:");
            Await.until(
                    "the local copy",
                    () -> LocalConfigCopy.load(directory.resolve("data")).isPresent());

            assertThat(node.handOverAfterWarmUp().exitCode()).as(node.said()).isZero();

            assertThat(node.said()).contains(", for at most 1s: http, round-robin, rate-limit\n");
        }
    }

    @Test
    @Tag("exhaustive")
    void anInvalidFileIsRejectedWithoutAWarmUp() throws Exception {
        try (NodeProcess node = run(Map.of())) {
            node.await("ready:");
            Files.writeString(directory.resolve("node.yaml"), "hosts: { nonsense");

            assertThat(node.handOverAfterWarmUp().err()).contains("refused to take over");
            assertThat(node.said()).doesNotContain("warm-up:");
        }
    }

    @Test
    @Tag("exhaustive")
    void withTheModeOffASuccessorTakesOverAtOnce() throws Exception {
        try (NodeProcess node = run(Map.of(), "--warm-up", "off")) {
            node.await("ready:");

            assertThat(node.handOverAfterWarmUp().exitCode()).as(node.said()).isZero();
            assertThat(node.said()).doesNotContain("warm-up:");
        }
    }

    @Test
    void withTheModeAlwaysReadinessFollowsTheWarmUp() throws Exception {
        try (NodeProcess node = run(Map.of(), "--warm-up", "always", "--warm-up-timeout", "1s")) {
            node.await("ready:");

            assertThat(node.said()).containsPattern("(?s)" + ENDED + ".*ready:");
            assertThat(get(admin, "/ready").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void aNodeThatIsWarmingUpServesIsUnreadyAndStops() throws Exception {
        try (NodeProcess node = run(SLOW, "--warm-up", "always", "--warm-up-timeout", "5m")) {
            node.await("warm-up: started");

            assertThat(get(web, "/").body()).isEqualTo("request 1");
            HttpResponse<String> ready = get(admin, "/ready");
            assertThat(ready.statusCode()).isEqualTo(503);
            assertThat(ready.body()).contains("warming up");
            assertThat(status()).contains("warm-up running: ");

            node.stop();
            Await.until(node::said, () -> !node.now().isAlive());
            assertThat(node.said()).contains("stopped:").doesNotContain("ready:");
        }
    }

    @Test
    void aSuccessorSurvivesSighupWhileItWarmsUp() throws Exception {
        try (NodeProcess node = run(Map.of(), "--warm-up-timeout", "2s")) {
            node.await("ready:");
            ProcessHandle old = node.now();
            var handover = new FutureTask<>(node::handOverAfterWarmUp);
            Thread.ofVirtual().start(handover);
            node.await("warm-up: started");

            String successor = node.said().replaceFirst("(?s).*warm-up: started in process ([0-9]+).*", "$1");
            StorePrograms.run("sh", "-c", "kill -HUP " + successor);

            assertThat(handover.get().exitCode()).as(node.said()).isZero();
            assertThat(node.now()).isNotEqualTo(old);
        }
    }

    @Test
    @Tag("exhaustive")
    void aLongHandoverPrintsItsProgress() throws Exception {
        try (NodeProcess node = run(SLOW, "--warm-up-timeout", "6s")) {
            node.await("ready:");

            assertThat(node.handOverAfterWarmUp().out())
                    .containsPattern("waiting for the new process to start and warm up: [0-9]+ s\n");
        }
    }

    @Test
    void theTimeoutHasARange() {
        RunningStore.Run run = RunningStore.headgate("run", "front.yaml", "--warm-up-timeout", "1h");

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("--warm-up-timeout: 1h (expected: 1s..5m)");
    }
}
