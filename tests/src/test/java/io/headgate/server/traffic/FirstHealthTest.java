package io.headgate.server.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.EndpointHealth;
import io.headgate.proxy.health.HealthFeed;
import io.headgate.proxy.health.HealthUpdate;
import io.headgate.server.testing.RunningNode;
import io.headgate.testkit.Await;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a node waits for the first health check results before it reports readiness. */
@Tag("system-node")
final class FirstHealthTest {

    @Test
    void theFirstVerdictIsAwaitedUntilTheProbeIsAnsweredNotOnlySent() throws Exception {
        var asked = new CountDownLatch(1);
        var answer = new CountDownLatch(1);
        try (var endpoint = StubBackend.start(_ -> {
                    asked.countDown();
                    answer.await();
                    return Reply.of(200);
                });
                var node = new RunningNode()) {
            node.apply("""
                    listeners: { web: { bind: "127.0.0.1:8080" } }
                    hosts: { "*": { routes: [{ pool: api }] } }
                    pools:
                      api: { health: { http: /, interval: 30s, timeout: 29s }, endpoints: ["127.0.0.1:%d"] }
                    """.formatted(endpoint.port()), null);
            asked.await();
            assertThat(node.proxy.awaitFirstHealth(Duration.ofMillis(50))).isFalse();

            answer.countDown();
            assertThat(node.proxy.awaitFirstHealth(Duration.ofSeconds(20))).isTrue();
            assertThat(node.request("web", "/").statusCode()).isEqualTo(200);
        }
    }

    /** A control loop, say, that goes by the health of endpoints: the node is not ready before it knows as much. */
    @Test
    void whoeverListensToHealthIsWaitedFor() throws Exception {
        Queue<Runnable> withheld = new ArrayDeque<>();
        List<HealthUpdate> heard = new ArrayList<>();
        try (var accepts = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
                var node = new RunningNode();
                HealthFeed.Subscription _ = node.proxy.health().subscribe(withheld::add, heard::addAll)) {
            node.apply("""
                    listeners: { web: { bind: "127.0.0.1:8080" } }
                    hosts: { "*": { routes: [{ pool: api }] } }
                    pools:
                      api: { health: { tcp: true, interval: 30s }, endpoints: ["127.0.0.1:%d"] }
                    """.formatted(accepts.getLocalPort()), null);
            // The check is answered, or the node would not have said so in its log.
            Await.until("a verdict", () -> node.eventKinds().contains("health"));
            assertThat(node.proxy.awaitFirstHealth(Duration.ofMillis(50))).isFalse();

            withheld.remove().run();
            assertThat(node.proxy.awaitFirstHealth(Duration.ofSeconds(20))).isTrue();
            assertThat(heard).extracting(HealthUpdate::to).containsExactly(EndpointHealth.HEALTHY);
        }
    }

    /** A verdict is told once: a worker that hears it before it knows the endpoint would never use it. */
    @Test
    void everyWorkerHearsTheFirstVerdict() throws Exception {
        try (var accepts = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
                var node = new RunningNode()) {
            for (int i = 0; i < 200; i++) {
                node.apply("""
                        listeners: { web: { bind: "127.0.0.1:8080" } }
                        hosts: { "*": { routes: [{ pool: api%d }] } }
                        pools:
                          api%d: { health: { tcp: true, interval: 30s }, endpoints: ["127.0.0.1:%d"] }
                        """.formatted(i, i, accepts.getLocalPort()), null);
                assertThat(node.proxy.awaitFirstHealth(Duration.ofSeconds(20))).isTrue();
                accepts.accept().close();
                assertThat(node.proxy.stats().pools().get("api" + i))
                        .as("run %d", i)
                        .satisfies(view -> assertThat(view.available()).isEqualTo(1));
            }
        }
    }
}
