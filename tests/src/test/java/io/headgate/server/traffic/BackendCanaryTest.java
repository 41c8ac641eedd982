package io.headgate.server.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.EndpointView;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningNode;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.telemetry.NodeEvent;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backend canaries on real nodes, with real backends and clients. */
final class BackendCanaryTest {
    private static final int CLIENTS = 40;

    private final StubBackend old = StubBackend.start(_ -> Reply.of(200, "old"));
    private final StubBackend good = StubBackend.start(_ -> Reply.of(200, "good"));
    private final StubBackend bad = StubBackend.start(_ -> Reply.of(500, "bad"));
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port = FreePorts.next();
    private final int dnsPort = FreePorts.next();

    @AfterEach
    void stop() {
        client.close();
        Stream.of(old, good, bad).forEach(StubBackend::close);
    }

    /** The error page hides the status of the bad canary from the route's own counters. */
    private String configuration() {
        return """
            listeners: { web: { bind: "127.0.0.1:%d" } }
            sites: { east: { addresses: ["192.0.2.1"] } }
            dns:
              bind: ["127.0.0.1:%d"]
              fall: 0s
              zones: { example.com: { name-servers: [ns1], records: { ns1: { A: ["192.0.2.53"] } } } }
            hosts:
              shop.example.com:
                dns: {}
                routes:
                  - split: { old: 100, good: 0 }
                    canary: { pool: good, steps: [25%%, 50%%], bake: 5s, ignore: [latency] }
              "*":
                routes:
                  - match: { path: /good }
                    split: { old: 100, good: 0 }
                    canary: { pool: good, steps: [25%%, 50%%], bake: 5s, ignore: [latency] }
                  - match: { path: /bad }
                    split: { old: 100, bad: 0 }
                    canary: { pool: bad, steps: [50%%], bake: 5s, ignore: [latency] }
                    error-pages: [{ status: 500, internal-redirect: /sorry }]
                  - { match: { path: /sorry }, respond: { body: sorry } }
            pools:
              old: { health: { tcp: true, interval: 200ms }, endpoints: { east: ["127.0.0.1:%d"] } }
              good: { endpoints: { east: ["127.0.0.1:%d"] } }
              bad: { endpoints: { east: ["127.0.0.1:%d"] } }
            """.formatted(port, dnsPort, old.port(), good.port(), bad.port());
    }

    /** Returns the clients that a route does not send to the old pool. */
    private Set<Integer> moved(String path) throws IOException, InterruptedException {
        Set<Integer> moved = new HashSet<>();
        for (int i = 0; i < CLIENTS; i++) {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                    .header("Cookie", "headgate-canary=" + i);
            if (!client.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body()
                    .equals("old")) {
                moved.add(i);
            }
        }
        return moved;
    }

    /** Sends requests until the good canary has all clients and the bad one has lost its own. */
    private void awaitBothEnds(Runnable maintenance) throws Exception {
        Await.until("the start", () -> !moved("/bad").isEmpty());
        List<Set<Integer>> seen = new ArrayList<>(List.of(Set.of()));
        Await.until(Duration.ofMinutes(2), () -> "the end after " + seen.getLast(), () -> {
            maintenance.run();
            Set<Integer> now = moved("/good");
            assertThat(now.containsAll(seen.getLast()))
                    .as("clients move only towards the canary")
                    .isTrue();
            seen.add(now);
            return moved("/bad").isEmpty() && now.size() == CLIENTS;
        });
        assertThat(seen.stream().map(Set::size).filter(size -> size > 0).distinct())
                .hasSizeGreaterThanOrEqualTo(3);
    }

    @Test
    @Tag("slow")
    void aStandaloneNodePromotesOneCanaryAndFailsAnother() throws Exception {
        try (var node = new RunningNode()) {
            node.apply(configuration(), RunningNode.ANY_PORT);
            assertThat(node.request("web", "/good")
                            .headers()
                            .firstValue("set-cookie")
                            .orElseThrow())
                    .startsWith("headgate-canary=");

            awaitBothEnds(node::maintain);

            String admin = "127.0.0.1:" + node.adminAddress().getPort();
            Run failed = RunningStore.headgate("rollout", "status", "bad", "--watch", "--admin", admin);
            assertThat(failed.exitCode()).isEqualTo(1);
            assertThat(failed.out())
                    .contains("canary bad failed", "route *[1]: 5xx: canary ", "(100.0%), old pool 0 of ");
            assertThat(RunningStore.headgate("rollout", "status", "good", "--watch", "--admin", admin)
                            .exitCode())
                    .isZero();
            assertThat(RunningStore.headgate("rollout", "status", "--admin", admin)
                            .out())
                    .containsPattern("bad +old +failed +0%");
            assertThat(node.ask("/metrics").body())
                    .contains(
                            "headgate_backend_canary_percent{canary=\"good\"} 100",
                            "headgate_backend_canary_failed{canary=\"bad\"} 1");
            assertThat(node.log.since(0))
                    .extracting(NodeEvent::message)
                    .contains("canary good is at 25%", "canary good is at 50%");
            assertThat(node.revision()).isEqualTo(1);

            changeThePromotedPoolAfterTheOldOneHasStopped(node);
        }
    }

    private void changeThePromotedPoolAfterTheOldOneHasStopped(RunningNode node) throws Exception {
        old.close();
        Await.until(
                "the failed checks",
                () -> node.proxy.poolViews().get("old").endpoints().stream().noneMatch(EndpointView::available));
        assertThat(node.proxy.health().awaitDelivered(Await.LIMIT)).isTrue();
        String siteUp = "headgate_dns_site_up{host=\"shop.example.com\",site=\"east\"} ";
        assertThat(node.ask("/metrics").body()).contains(siteUp + 1);

        node.apply(
                configuration().replace("good: { endpoints", "good: { policy: random, endpoints"),
                RunningNode.ANY_PORT);
        Await.until("the new start", () -> {
            node.maintain();
            return node.ask("/metrics").body().contains("headgate_backend_canary_percent{canary=\"good\"} 25");
        });

        assertThat(node.ask("/metrics").body()).contains(siteUp + 0);
        for (int i = 0; i < CLIENTS; i++) {
            assertThat(node.request("web", "/good").body()).isEqualTo("good");
        }
    }

    @Test
    @Tag("exhaustive")
    void aNodeOfAFleetKeepsBothEndsAfterARestartWithoutTheStore(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("shop.yaml"), configuration());
        Path nodeFile = directory.resolve("node.yaml");
        List<String> run = List.of(
                "run", nodeFile.toString(), "--data", directory.resolve("data").toString());
        try (var store = RunningStore.in(directory.resolve("store"))) {
            Files.writeString(
                    nodeFile, "node: { name: a, site: east }\nstore: { endpoints: [\"" + store.endpoint + "\"] }\n");
            assertThat(headgate(store, "apply", file.toString()).exitCode()).isZero();
            try (var node = new NodeProcess(Files.createDirectory(directory.resolve("first")), Map.of(), run)) {
                node.await("ready: ");
                awaitBothEnds(() -> {});

                assertThat(headgate(store, "rollout", "status").out())
                        .containsPattern("bad +old +failed +0%")
                        .containsPattern("good +old +promoted +100%");
                assertThat(headgate(store, "rollout", "status", "-o", "json").out())
                        .contains("\"canaries\"");
                assertThat(headgate(store, "rollout", "promote", "bad").err()).contains("rollout retry bad");
                headgate(store, "rollout", "retry", "bad");
                Await.until("the retry", () -> !moved("/bad").isEmpty());
                headgate(store, "rollout", "abort", "bad");
                node.await("canary bad is aborted");
                node.now().destroyForcibly();
                node.now().onExit().join();
            }
        }
        try (var node = new NodeProcess(Files.createDirectory(directory.resolve("second")), Map.of(), run)) {
            node.await("ready: ");
            assertThat(moved("/good")).hasSize(CLIENTS);
            assertThat(moved("/bad")).isEmpty();
        }
    }

    private static Run headgate(RunningStore store, String... arguments) {
        return RunningStore.headgate(Stream.concat(Stream.of(arguments), Stream.of("--endpoints", store.endpoint))
                .toArray(String[]::new));
    }
}
