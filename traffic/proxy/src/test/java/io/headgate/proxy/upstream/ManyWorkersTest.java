package io.headgate.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.BalancingPolicy;
import io.headgate.balance.EjectionPolicy;
import io.headgate.balance.EndpointLimits;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Checks that a pool's limits and decisions count for the node. Each client connection is on another worker. */
class ManyWorkersTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final String ERROR = "HTTP/1.1 500 Error\r\ncontent-length: 0\r\n\r\n";

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(32, IoTransport.NIO);

    private final Semaphore mayRespond = new Semaphore(0);

    @AutoClose
    private final ScriptedEndpoint slow = new ScriptedEndpoint((self, wire) -> {
        while (true) {
            self.receive(wire);
            mayRespond.acquire();
            wire.send(ScriptedEndpoint.ok("slow"));
        }
    });

    @AutoClose
    private final ScriptedEndpoint fast = ScriptedEndpoint.saying("fast");

    @AutoClose
    private final ScriptedEndpoint failing = ScriptedEndpoint.answering(_ -> ERROR);

    private final List<RawHttp1Connection> clients = new ArrayList<>();

    ManyWorkersTest() throws IOException {}

    @AfterEach
    void closeClients() throws IOException {
        for (RawHttp1Connection client : clients) {
            client.close();
        }
    }

    private static SnapshotBuilder limited(ScriptedEndpoint endpoint, int connections, int pending) {
        return SnapshotBuilder.to(endpoint)
                .endpointLimits(new EndpointLimits(connections, pending, /* requests= */ 1000))
                .poolTimeouts(new Pool.Timeouts(MINUTE, MINUTE, MINUTE));
    }

    /** Sends requests for {@code /0}, {@code /1} and so on, each after the proxy has assigned the one before. */
    private void startSlowRequests(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            clients.add(proxy.connect().send("GET /" + clients.size() + " HTTP/1.1\r\nHost: a\r\n\r\n"));
            RunningProxy.await("the request", () -> proxy.endpointStats(slow).inFlight() == clients.size());
        }
    }

    private List<String> bodies(int count) throws IOException {
        List<String> bodies = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            bodies.add(proxy.get("/").body());
        }
        return bodies;
    }

    @Test
    void queueHasOneLimitAndOneOrder() throws Exception {
        proxy.serve(limited(slow, /* connections= */ 1, /* pending= */ 7));
        startSlowRequests(8);
        assertThat(proxy.get("/").status()).isEqualTo(503);
        for (int i = 0; i < 8; i++) {
            assertThat(slow.awaitRequest().head()).startsWith("GET /" + i + " ");
            mayRespond.release();
            assertThat(clients.get(i).read().body()).isEqualTo("slow");
        }
        assertThat(slow.accepted()).isEqualTo(1);
    }

    @Test
    void idleConnectionServesEveryWorker() throws Exception {
        proxy.serve(limited(fast, /* connections= */ 1, /* pending= */ 1));
        assertThat(bodies(40)).containsOnly("fast");
        assertThat(fast.accepted()).isEqualTo(1);
        assertThat(proxy.endpointStats(fast).requests()).isEqualTo(40);
    }

    @Test
    void lightLoadDoesNotTakeEveryPermit() throws Exception {
        proxy.serve(limited(fast, /* connections= */ 8, /* pending= */ 1));
        assertThat(bodies(32)).containsOnly("fast");
        assertThat(fast.accepted()).isEqualTo(6);
    }

    @Test
    void closedConnectionMakesRoomForAnotherWorker() throws Exception {
        proxy.serve(limited(slow, /* connections= */ 1, /* pending= */ 7));
        startSlowRequests(3);
        slow.awaitRequest();
        clients.get(1).reset();
        RunningProxy.await("the cancellation", () -> proxy.endpointStats(slow).pending() == 1);
        clients.get(0).reset();
        assertThat(slow.awaitRequest().head()).startsWith("GET /2 ");
    }

    @Test
    void reloadKeepsCountingAndAppliesTheNewLimit() throws Exception {
        proxy.serve(limited(slow, /* connections= */ 2, /* pending= */ 7));
        startSlowRequests(6);
        proxy.serve(limited(slow, /* connections= */ 5, /* pending= */ 7));
        RunningProxy.await("three more requests", () -> slow.requests().size() == 5);
        assertThat(proxy.endpointStats(slow).pending()).isEqualTo(1);

        proxy.serve(limited(slow, /* connections= */ 1, /* pending= */ 7));
        mayRespond.release(6);
        for (RawHttp1Connection client : clients) {
            assertThat(client.read().status()).isEqualTo(200);
        }
        RunningProxy.await(
                "the surplus to close", () -> proxy.endpointStats(slow).openConnections() <= 1);
    }

    @Test
    void connectionsOfARemovedEndpointCountWhenItReturns() throws Exception {
        proxy.serve(limited(slow, /* connections= */ 1, /* pending= */ 7));
        startSlowRequests(1);
        proxy.serve(SnapshotBuilder.to(fast)).serve(limited(slow, /* connections= */ 1, /* pending= */ 7));
        startSlowRequests(1);
        assertThat(proxy.endpointStats(slow).pending()).isEqualTo(1);
        mayRespond.release(2);
        assertThat(clients.getLast().read().status()).isEqualTo(200);
    }

    @Test
    void requestLimitCountsAllWorkers() throws Exception {
        proxy.serve(SnapshotBuilder.to(slow).endpointLimits(new EndpointLimits(1000, 1000, /* requests= */ 4)));
        startSlowRequests(4);
        assertThat(proxy.get("/").status()).isEqualTo(503);
    }

    @Test
    void failuresOnDifferentWorkersEjectOnce() throws Exception {
        proxy.serve(SnapshotBuilder.to(fast, failing)
                .policy(new BalancingPolicy.RoundRobin())
                .ejection(new EjectionPolicy(5, MINUTE, 50)));
        assertThat(bodies(40)).filteredOn(String::isEmpty).hasSize(5);
        assertThat(proxy.events())
                .filteredOn(ProxyEvent.Balance.class::isInstance)
                .hasSize(1);
    }

    @Test
    void roundRobinAlternatesAcrossWorkers() throws Exception {
        proxy.serve(SnapshotBuilder.to(fast, failing).policy(new BalancingPolicy.RoundRobin()));
        List<String> bodies = bodies(8);
        for (int i = 1; i < bodies.size(); i++) {
            assertThat(bodies.get(i)).isNotEqualTo(bodies.get(i - 1));
        }
    }

    @Test
    void leastRequestSeesTheLoadOfOtherWorkers() throws Exception {
        proxy.serve(SnapshotBuilder.to(slow));
        startSlowRequests(1);
        proxy.serve(SnapshotBuilder.to(slow, fast).policy(new BalancingPolicy.LeastRequest(2)));
        assertThat(bodies(20)).containsOnly("fast");
    }

    @Test
    void retryBudgetCountsTheRequestsOfAllWorkers() throws Exception {
        proxy.serve(SnapshotBuilder.to(failing)
                .retries(new Route.RetryPolicy(1, Route.RetryPolicy.idempotent(), true, true, Set.of(500)))
                .retryBudget(/* percent= */ 20, /* minPerSecond= */ 0));
        bodies(10);
        assertThat(failing.requests()).hasSize(12);
    }

    @Test
    void countersOutliveTheStateOfIdleWorkers() throws Exception {
        proxy.serve(SnapshotBuilder.to(fast).poolTimeouts(new Pool.Timeouts(MINUTE, Duration.ofMillis(1), MINUTE)));
        bodies(5);
        RunningProxy.await("the idle timeout", () -> proxy.endpointStats(fast).openConnections() == 0);
        bodies(32);
        assertThat(proxy.endpointStats(fast).requests()).isEqualTo(37);
    }
}
