package io.headgate.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.component.NodeComponent;
import io.headgate.node.dns.DnsNode;
import io.headgate.server.testing.RunningNode;
import io.headgate.telemetry.NodeEvent;
import io.headgate.testkit.Await;
import io.netty.channel.EventLoop;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Blocks an event loop of a running node. */
@Tag("slow")
final class StalledNodeTest {
    private static final String CONFIGURATION = """
        listeners: { web: { bind: "127.0.0.1:80" } }
        hosts: { "*": { routes: [{ respond: { body: ok } }] } }
        dns:
          bind: ["127.0.0.1:53"]
          zones: { example.com: { name-servers: [ns1.example.net] } }
        """;

    private final RunningNode node = new RunningNode();
    private final Semaphore blocked = new Semaphore(0);
    private final Semaphore release = new Semaphore(0);

    @AfterEach
    void stop() {
        release.release(2);
        node.close();
    }

    private void waitOnTheEventLoop() {
        blocked.release();
        release.acquireUninterruptibly();
    }

    private EventLoop dnsLoop() {
        for (NodeComponent component : node.components()) {
            if (component instanceof DnsNode dns) {
                return dns.eventLoops().getFirst();
            }
        }
        throw new AssertionError("no DNS component");
    }

    private List<String> stallEvents() {
        return node.log.since(0).stream()
                .filter(event -> event.kind() == NodeEvent.Kind.STALL)
                .map(NodeEvent::message)
                .toList();
    }

    @Test
    void aNodeIsNotReadyUntilAllStalledLoopsContinue() throws Exception {
        node.apply(CONFIGURATION, RunningNode.ANY_PORT);
        node.admin.serving();
        node.proxy.eventLoops().getLast().execute(this::waitOnTheEventLoop);
        dnsLoop().execute(this::waitOnTheEventLoop);
        blocked.acquire(2);
        CompletableFuture<HttpResponse<String>> scrape = node.client.sendAsync(
                HttpRequest.newBuilder(node.uri("/metrics")).build(), BodyHandlers.ofString());

        Await.until("a failing /ready", () -> node.ask("/ready").statusCode() == 503);
        Await.until("both events", () -> stallEvents().size() == 2);
        assertThat(node.ask("/ready").body()).containsPattern("event loop headgate-\\S+ is stalled");
        assertThat(node.ask("/healthz").statusCode()).isEqualTo(200);
        assertThat(stallEvents())
                .allMatch(message -> message.contains("StalledNodeTest.waitOnTheEventLoop"))
                .anyMatch(message -> message.startsWith("event loop headgate-worker"))
                .anyMatch(message -> message.startsWith("event loop headgate-dns-udp"));
        assertThat(node.ask("/events").body()).contains("waitOnTheEventLoop");
        Await.until("the end of the waiting scrape", scrape::isDone);
        assertThat(scrape.get().statusCode()).isEqualTo(503);
        assertThat(node.ask("/status").body()).contains("is stalled");

        release.release();
        Await.until("one recovery", () -> stallEvents().size() == 3);
        assertThat(stallEvents().getLast()).contains("continues after");
        assertThat(node.ask("/ready").statusCode()).isEqualTo(503);

        release.release();
        Await.until("a passing /ready", () -> node.ask("/ready").statusCode() == 200);
        assertThat(stallEvents()).hasSize(4);
        assertThat(node.ask("/metrics").statusCode()).isEqualTo(200);
    }
}
