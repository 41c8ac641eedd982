package io.headgate.autoscale.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.control.ScalingDecision.Stage;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.ConfigSync;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import java.io.Serial;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Crashes the leader of two nodes after each possible number of store calls, one more in each run. The crash comes just
 * before the next call, when the work done since the previous call is not yet persisted.
 */
class ScalingLeaderLossTest {
    private static final ScalingPlan PLAN = ScalingPlans.of("""
            min-replicas: 2, max-replicas: 9, replica: { requests: 10 },
            behavior: { small-window: 1m, large-window: 1m, evaluate: 5s, cool-down: 0s, drain: 5s },
            actuator: { exec: { command: [machines] } }""");

    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration LOOK = Duration.ofSeconds(10);
    private static final int LOOKS = 30;

    /** The process has ended. */
    private static final class Died extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;
    }

    /** What both nodes have of the world around them. */
    private static final class World {
        private final Map<Long, Integer> asked = new HashMap<>();
        private long newest = -1;
        private int machines = 2;
        private int wanted = 2;
        private int load = 5;

        /** In each minute, at its end. */
        private final Map<Long, Integer> loads = new HashMap<>();

        private Instant now = START;

        /** Whoever runs loops goes on whatever they throw. */
        private final List<String> wrong = new ArrayList<>();

        /** As the program of a user who keeps to what it is told: old orders are refused, new ones take a while. */
        private ActuationStatus take(ScalingDecision order) {
            if (asked.merge(order.number(), order.size(), (one, other) -> one) != order.size()) {
                wrong.add("an order says two things: " + order);
            }
            if (order.number() > newest) {
                if (machines != wanted) {
                    wrong.add("the last order is not carried out yet: " + order);
                }
                newest = order.number();
                wanted = order.size();
            }
            return order.number() < newest || machines == order.size() ? ActuationStatus.DONE : ActuationStatus.WORKING;
        }
    }

    /** A node, whose process may end. */
    private static final class Node extends ScalingTestNode {
        private final World world;
        private final String name;
        private final ConfigSync visit;
        private int callsLeft;
        private boolean isDead;

        Node(World world, EphemeralMember member, String name, int callsLeft) {
            super(/* found= */ 2);
            this.world = world;
            this.name = name;
            this.callsLeft = callsLeft;
            var store = new MemberStore(member, Duration.ofSeconds(5));
            visit = new ConfigSync(
                    name,
                    dying(store),
                    List.of(new ScalingController(name, this)),
                    new Random(1),
                    new TaskSupervisor());
        }

        private Store dying(Store store) {
            return (Store) Proxy.newProxyInstance(
                    Store.class.getClassLoader(), new Class<?>[] {Store.class}, (_, method, arguments) -> {
                        isDead |= callsLeft-- <= 0;
                        if (isDead) {
                            throw new Died();
                        }
                        try {
                            return method.invoke(store, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }

        private void look() {
            if (!isDead) {
                try {
                    boolean _ = visit.report(NodeReport.starting(name, null, name, null));
                    LocalConfigCopy nothing =
                            LocalConfigCopy.of(ConfigRevision.NONE, new TreeMap<>(), FleetSecrets.first(""));
                    visit.runControllers(nothing, visit.nodes(), 0, world.now);
                } catch (Died _) {
                    // It says so itself.
                }
                if (isDead) {
                    // As if its lease had run out.
                    visit.close();
                }
            }
        }

        @Override
        public List<ScalingPlan> plans() {
            return List.of(PLAN);
        }

        @Override
        public Map<String, PoolLoad> uses() {
            long minute = world.now.getEpochSecond() / 60;
            // All clients are those of the node that lives on.
            int load = name.equals("b") ? world.load : 0;
            world.loads.put(minute, world.load);
            List<PoolLoad.Minute> last = LongStream.range(minute - 5, minute)
                    .mapToObj(
                            each -> new PoolLoad.Minute(each, name.equals("b") ? world.loads.getOrDefault(each, 5) : 0))
                    .toList();
            return Map.of("api", new PoolLoad(0, last, load, world.now.toEpochMilli(), 0, 0, 0, 0));
        }

        @Override
        ActuationStatus follow(ScalingDecision order) {
            return order.isUnderWay() ? world.take(order) : ActuationStatus.DONE;
        }

        @Override
        public void tell(ScalingPlan plan, ScalingDecision before, ScalingDecision now) {
            if (now.size() < 2 || now.size() > 9) {
                world.wrong.add("a size out of its bounds: " + now);
            }
        }
    }

    /** The load grows and falls again, and then a person wants eight for a minute. Whether somebody has died of it. */
    private static boolean run(int calls) {
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Duration.ofSeconds(5))) {
            var world = new World();
            var first = new Node(world, member, "a", calls);
            var second = new Node(world, member, "b", Integer.MAX_VALUE);
            int most = 0;
            for (int look = 0; look < LOOKS; look++) {
                world.now = world.now.plus(LOOK);
                world.load = look < 8 ? 30 : 5;
                if (look == 18) {
                    long untilMillis = world.now.plusSeconds(60).toEpochMilli();
                    ScalingController.want(store, "api", new ManualOverride(8, untilMillis, "me"));
                }
                first.look();
                second.look();
                most = look < 18 ? Math.max(most, world.wanted) : most;
                assertThat(look != 22 || world.wanted == 8)
                        .as("a person is obeyed")
                        .isTrue();
                world.machines = world.wanted;
            }
            ScalingDecision last = ScalingController.orders(store).get("api");
            assertThat(world.wrong).isEmpty();
            assertThat(most).as("three requests for each ten of six machines").isBetween(6, 7);
            assertThat(last)
                    .extracting(ScalingDecision::size, ScalingDecision::stage)
                    .containsExactly(2, Stage.SETTLED);
            assertThat(world.machines).isEqualTo(2);
            return first.isDead;
        }
    }

    @Test
    void whereverItDiesTheOtherOneGoesOn() {
        int calls = 20;
        while (run(calls)) {
            calls++;
        }
        assertThat(calls).isGreaterThan(100);
    }
}
