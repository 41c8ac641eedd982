package io.headgate.autoscale.activation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.control.PoolLoad;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestWorkers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class TiedDemandTest {
    private static final PoolLoadMeter.Counts NONE = new PoolLoadMeter.Counts(0, 0, 0, 0, 0);

    private final int port = FreePorts.next();
    private final Semaphore held = new Semaphore(0);
    private final ActivationQueues queues = new ActivationQueues(held::release);
    private final SnapshotCompiler compiler =
            new SnapshotCompiler("east", PersistenceSecretSource.lasting(new byte[32]), List.of(queues));

    @AutoClose
    private final Proxy proxy = new Proxy(TestWorkers.orElse(1), IoTransport.NIO, _ -> {});

    @AutoClose
    private final ServerSocket east = endpoint();

    @AutoClose
    private final ServerSocket west = endpoint();

    private List<ScalingPlan> plans = List.of();
    private String shopKeys = "";

    TiedDemandTest() throws IOException {}

    private static ServerSocket endpoint() throws IOException {
        var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        socket.setSoTimeout(20_000);
        return socket;
    }

    /** Serves as a node at east, where one replica runs. The writer is west. */
    private void serve(boolean hasWestReplica, String... scaledSites) throws Exception {
        var text = new StringBuilder("""
            sites: { east: {}, west: {} }
            data-stores: { orders: { initial-writer: west } }
            listeners: { web: { bind: "127.0.0.1:%d" } }
            hosts:
              "*":
                routes:
                  - { match: { path: /tied }, follows: orders, pool: shop }
                  - { match: { path: /split }, split: { shop: 1000, spare: 1 }, persistence: { source: true } }
                  - { pool: shop }
            pools:
              shop: { %4$s endpoints: { east: ["127.0.0.1:%2$d"], west: ["127.0.0.1:%3$d"] } }
              spare: { endpoints: { east: ["127.0.0.1:%2$d"] } }
            scaling:
            """.formatted(port, east.getLocalPort(), west.getLocalPort(), shopKeys));
        for (String site : scaledSites) {
            text.append(
                    "  %1$s: { pool: shop, site: %1$s, max-replicas: 1, replica: { requests: 8 } }\n".formatted(site));
        }
        Configuration read = ((ConfigResult.Valid) ConfigReader.read("front.yaml", text.toString())).configuration();
        PoolConfig pool = read.pools().getFirst();
        Configuration filled = read.with(List.of(
                pool.with(pool.endpoints().subList(0, hasWestReplica ? 2 : 1)),
                read.pools().getLast()));
        queues.connect(proxy);
        var snapshot = compiler.compile(filled, /* revision= */ 1);
        queues.closeEmpty(filled);
        proxy.swap(snapshot);
        queues.serve(filled);
        plans = ScalingPlan.of(filled);
    }

    private Socket get(String path) throws IOException {
        var client = new Socket(InetAddress.getLoopbackAddress(), port);
        client.setSoTimeout(20_000);
        client.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n").getBytes(UTF_8));
        return client;
    }

    /** Returns the node's report after a sample of all queues. The sampler signals once it sees a waiting request. */
    private Map<String, PoolLoad> reportWhileWaiting() throws InterruptedException {
        var sampled = new Semaphore(0);
        var sampler = new DemandSampler(
                queues, InstantSource.system(), new Semaphore(0), sampled::release, new TaskSupervisor());
        sampler.start();
        try {
            assertThat(sampled.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
            return sampler.uses(plans);
        } finally {
            sampler.end();
        }
    }

    private Map<String, Long> admitted() {
        return queues.all().stream()
                .collect(Collectors.toMap(
                        ActivationQueue::name, queue -> queue.counts().admitted()));
    }

    @Test
    void aForwardedRequestWaitsForAndCountsAtTheWritersSite() throws Exception {
        serve(/* hasWestReplica= */ false, "east", "west");
        try (var _ = get("/tied");
                var _ = get("/untied");
                var _ = east.accept()) {
            assertThat(held.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
            assertThat(reportWhileWaiting().entrySet())
                    .filteredOn(load -> load.getValue().waiting() > 0)
                    .extracting(Map.Entry::getKey)
                    .containsExactly("shop@west");

            serve(/* hasWestReplica= */ true, "east", "west");
            try (var _ = west.accept()) {
                assertThat(admitted()).isEqualTo(Map.of("shop", 1L, "shop@east", 0L, "shop@west", 1L));
            }
        }
    }

    @Test
    void aRequestForAWriterThatIsNotScaledIsNoDemand() throws Exception {
        serve(/* hasWestReplica= */ true, "east");
        try (var _ = get("/tied");
                var _ = west.accept()) {
            assertThat(admitted()).isEqualTo(Map.of("shop", 0L, "shop@east", 0L));
        }
    }

    @Test
    void aStickyClientWakesItsPoolUnlessAutoscalingIsPaused() throws Exception {
        shopKeys = "follows: orders,";
        serve(/* hasWestReplica= */ false, "west");
        try (var _ = get("/split")) {
            assertThat(held.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
        }

        queues.pause(Set.of("shop@west"));
        try (var _ = get("/split");
                var spare = east.accept()) {
            assertThat(spare.getInputStream().readNBytes(10)).asString(UTF_8).isEqualTo("GET /split");
        }
    }

    @Test
    void aStickyClientDoesNotEvadeTheRejectionByItsPoolsTie() throws Exception {
        shopKeys = "follows: orders,";
        serve(/* hasWestReplica= */ true, "west");
        proxy.followWriters(Map.of("orders", ""));
        try (var client = get("/split")) {
            assertThat(client.getInputStream().readNBytes(12)).asString(UTF_8).isEqualTo("HTTP/1.1 503");
        }
    }

    @Test
    void aRequestThatItsTieRejectsIsNoShortage() throws Exception {
        serve(/* hasWestReplica= */ true, "east", "west");
        proxy.followWriters(Map.of("orders", ""));
        try (var client = get("/tied")) {
            assertThat(client.getInputStream().readNBytes(12)).asString(UTF_8).isEqualTo("HTTP/1.1 503");
            assertThat(queues.all()).extracting(ActivationQueue::counts).containsOnly(NONE);
        }
    }
}
