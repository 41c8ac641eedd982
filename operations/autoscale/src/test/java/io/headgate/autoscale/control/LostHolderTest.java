package io.headgate.autoscale.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.control.Order.Stage;
import io.headgate.fleet.StoreVisit;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.SharedCopy;
import io.headgate.fleet.secrets.NodeSecrets;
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
 * One of two nodes has the turn, and dies after as many calls of the store as there are, one more each time: before its
 * next call, when what it did in between is not written down.
 */
class LostHolderTest {
    private static final Plan PLAN = Plans.of("""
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
        private Standing take(Order order) {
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
            return order.number() < newest || machines == order.size() ? Standing.DONE : Standing.WORKING;
        }
    }

    /** A node, whose process may end. */
    private static final class Node extends TestNode {
        private final World world;
        private final String name;
        private final StoreVisit visit;
        private int callsLeft;
        private boolean isDead;

        Node(World world, EphemeralMember member, String name, int callsLeft) {
            super(/* found= */ 2);
            this.world = world;
            this.name = name;
            this.callsLeft = callsLeft;
            var store = new MemberStore(member, Duration.ofSeconds(5));
            visit = new StoreVisit(name, dying(store), List.of(new ScalingLoop(name, this)), new Random(1));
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
                    SharedCopy nothing = SharedCopy.of(ConfigRevision.NONE, new TreeMap<>(), NodeSecrets.first(""));
                    visit.runLoops(nothing, visit.nodes(), 0, world.now);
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
        public List<Plan> plans() {
            return List.of(PLAN);
        }

        @Override
        public Map<String, PoolUse> uses() {
            long minute = world.now.getEpochSecond() / 60;
            // All clients are those of the node that lives on.
            int load = name.equals("b") ? world.load : 0;
            world.loads.put(minute, world.load);
            List<PoolUse.Minute> last = LongStream.range(minute - 5, minute)
                    .mapToObj(
                            each -> new PoolUse.Minute(each, name.equals("b") ? world.loads.getOrDefault(each, 5) : 0))
                    .toList();
            return Map.of("api", new PoolUse(0, last, load, world.now.toEpochMilli(), 0, 0, 0, 0));
        }

        @Override
        Standing follow(Order order) {
            return order.isUnderWay() ? world.take(order) : Standing.DONE;
        }

        @Override
        public void tell(Plan plan, Order before, Order now) {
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
                    ScalingLoop.want(store, "api", new Wish(8, untilMillis, "me"));
                }
                first.look();
                second.look();
                most = look < 18 ? Math.max(most, world.wanted) : most;
                assertThat(look != 22 || world.wanted == 8)
                        .as("a person is obeyed")
                        .isTrue();
                world.machines = world.wanted;
            }
            Order last = ScalingLoop.orders(store).get("api");
            assertThat(world.wrong).isEmpty();
            assertThat(most).as("three requests for each ten of six machines").isBetween(6, 7);
            assertThat(last).extracting(Order::size, Order::stage).containsExactly(2, Stage.SETTLED);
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
