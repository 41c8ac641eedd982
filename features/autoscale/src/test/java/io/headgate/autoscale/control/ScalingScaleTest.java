package io.headgate.autoscale.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.ConfigSync;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.store.Subscription;
import io.headgate.store.Watch;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the autoscaler's leader in a fleet whose loads it watches. The watches stay silent, as lagging ones do. */
final class ScalingScaleTest {
    private static final ScalingPlan PLAN = ScalingPlans.of("""
            min-replicas: 0, max-replicas: 3, replica: { requests: 10 }, sleep: { after: 10m },
            actuator: { exec: { command: [machines] } }""");
    private static final int NODES = 50;

    private final EphemeralMember member = new EphemeralMember();
    private final Store store = new MemberStore(member, Duration.ofSeconds(20));
    private final CountDownLatch testEnded = new CountDownLatch(1);
    private final List<NodeReport> nodes = new ArrayList<>();
    private final ConfigSync leader = new ConfigSync(
            "leader",
            withSilentWatches(),
            List.of(new ScalingController("leader", new IdleNode())),
            new Random(1),
            new TaskSupervisor());
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");

    /** Counts the reads of the loads outside a transaction, and the watches, which each follow a complete read. */
    private long reads;

    private static final class IdleNode extends ScalingTestNode {
        IdleNode() {
            super(/* found= */ 1);
        }

        @Override
        public List<ScalingPlan> plans() {
            return List.of(PLAN);
        }

        @Override
        public Map<String, PoolLoad> uses() {
            return lastUsedAt(Instant.EPOCH);
        }
    }

    private final class SilentWatch implements Subscription {
        @Override
        public Watch.Polled next() throws InterruptedException {
            testEnded.await();
            throw new InterruptedException();
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void start() {
        for (int number = 0; number < NODES; number++) {
            String name = "edge-" + number;
            nodes.add(NodeReport.starting(name, null, name, null));
            publish(name, Instant.EPOCH);
        }
        boolean _ = leader.report(NodeReport.starting("leader", null, "leader", null));
        poll(1);
    }

    @AfterEach
    void stop() {
        testEnded.countDown();
        leader.close();
        store.close();
        member.close();
    }

    @Test
    void unchangedLoadsAreNotReadAgain() {
        assertThat(reads).isPositive();
        reads = 0;
        poll(30);

        assertThat(reads).isZero();
    }

    @Test
    void anIdlePoolScalesToZero() {
        now = now.plus(Duration.ofHours(1));
        poll(2);

        assertThat(decision().size()).isZero();
    }

    @Test
    void aRequestThatTheWatchHasMissedKeepsThePoolRunning() {
        ScalingDecision before = decision();
        now = now.plus(Duration.ofHours(1));
        publish("edge-7", now);
        poll(3);

        assertThat(decision().size()).isOne();
        assertThat(decision().number()).isEqualTo(before.number());
    }

    private static Map<String, PoolLoad> lastUsedAt(Instant time) {
        return Map.of("api", new PoolLoad(0, List.of(), 0, time.toEpochMilli(), 0, 0, 0, 0));
    }

    private void publish(String node, Instant lastUsed) {
        store.put(ScalingKeys.node(node), ScalingKeys.value(new NodeLoad(1, lastUsedAt(lastUsed))));
    }

    private ScalingDecision decision() {
        return Objects.requireNonNull(ScalingController.orders(store).get("api"));
    }

    private void poll(int times) {
        var configuration = LocalConfigCopy.of(ConfigRevision.NONE, new TreeMap<>(), FleetSecrets.first(""));
        for (int poll = 0; poll < times; poll++) {
            now = now.plusSeconds(2);
            leader.runControllers(configuration, nodes, 0, now);
        }
    }

    private Store withSilentWatches() {
        return (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(), new Class<?>[] {Store.class}, (_, method, arguments) -> {
                    boolean isWatch = method.getName().equals("watch");
                    if (isWatch || (method.getName().equals("range") && arguments[0].equals(ScalingKeys.NODES))) {
                        reads++;
                    }
                    return isWatch ? new SilentWatch() : method.invoke(store, arguments);
                });
    }
}
