package io.headgate.autoscale.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.control.TargetCapacity.State;
import io.headgate.autoscale.metrics.UsageReading;
import io.headgate.autoscale.recommend.RecommenderInput;
import io.headgate.autoscale.recommend.ScalingResource;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.ConfigSync;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Requests capacity as a drill does, from a fleet with one node at each site. A replica serves ten requests. */
class FailoverCapacityTest {
    private static final Duration POLL = Duration.ofSeconds(20);
    private static final String EXEC = "actuator: { exec: { command: [machines] } }";
    private static final String LEAN = "reserve: false, max-replicas: 12, " + EXEC;
    private static final String ID = "drill 1";

    @AutoClose
    private final EphemeralMember member = new EphemeralMember();

    @AutoClose
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(20));

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, Integer> loads = new TreeMap<>(Map.of("east", 30, "west", 6));
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private List<ScalingPlan> plans = List.of();
    private Map<String, String> drained = Map.of();
    private String largeWindow = "10m";

    /** The status that west's actuator reports; null if it applies every decision at once. */
    private @Nullable ActuationStatus westActuator;

    /** The replicas that pass the nodes' health checks, at most. */
    private int healthy = Integer.MAX_VALUE;

    /** Starts the fleet, and lets it settle. West has the given settings. */
    private void start(String west) {
        start(LEAN, west);
    }

    private void start(String others, String west) {
        var scaling = new StringBuilder();
        loads.keySet()
                .forEach(site -> scaling.append("""
                  %1$s: { pool: api, site: %1$s, replica: { requests: 10 }, %2$s, behavior:
                    { small-window: 10m, large-window: %3$s, median: 10m, evaluate: 20s, cool-down: 0s, drain: 0s } }
                """.formatted(site, site.equals("west") ? west : others, largeWindow)));
        String endpoints = IntStream.rangeClosed(1, 12)
                .mapToObj(port -> "'127.0.0.2:" + port + "'")
                .toList()
                .toString();
        plans = ScalingPlans.all("""
                sites: { east: {}, west: {}, north: {} }
                listeners: { web: { bind: "127.0.0.1:80" } }
                hosts: { "*": { routes: [{ pool: api }] } }
                pools: { api: { endpoints: { east: ["127.0.0.1:81"], north: ["127.0.0.1:82"], west: %s } } }
                scaling:
                """.formatted(west.contains("advise") ? "['127.0.0.2:1']" : endpoints) + scaling);
        loads.keySet().forEach(site -> nodes.put(site, new Node(site)));
        run(Duration.ofMinutes(12));
    }

    /** Lets time pass, and returns the sizes that west had. */
    private Set<Integer> run(Duration time) {
        Set<Integer> sizes = new TreeSet<>();
        for (Instant end = now.plus(time); now.isBefore(end); now = now.plus(POLL)) {
            nodes.values().forEach(Node::poll);
            sizes.add(decision("west").size());
        }
        return sizes;
    }

    private ScalingDecision decision(String site) {
        return Objects.requireNonNull(ScalingController.orders(store).get(site));
    }

    private void asRunner(Consumer<LeaderLease> work) {
        try (var lease = store.lease(Duration.ofMinutes(1))) {
            work.accept(Objects.requireNonNull(LeaderLease.tryAcquire(store, "drill", "runner", lease.id(), now)));
        }
    }

    private CapacityRequest failover(int percent) {
        return CapacityRequest.of(ID, "east", "west", percent, /* isReturn= */ false, now);
    }

    /** Stores a request, gives the fleet a minute, and returns the result. */
    private TargetCapacity request(CapacityRequest request) {
        asRunner(lease -> new FailoverCapacity(store, plans).request(lease, request, now));
        assertThat(progress(request).state())
                .as("before the leader has seen it")
                .isEqualTo(State.PENDING);
        run(Duration.ofMinutes(1));
        return progress(request);
    }

    private TargetCapacity progress(CapacityRequest request) {
        return new FailoverCapacity(store, plans)
                .progress(request, NodeReport.all(store))
                .getFirst();
    }

    private TargetCapacity preview() {
        return new FailoverCapacity(store, plans)
                .preview(failover(100), NodeReport.all(store))
                .getFirst();
    }

    private void moveToWest() {
        drained = Map.of("east", "site east is drained");
        loads.merge("west", Objects.requireNonNull(loads.put("east", 0)), Integer::sum);
    }

    @Test
    void theTargetKeepsTheSizeForBothLoadsUntilItsWindowsKnowThemWhicheverNodeLeads() {
        start(LEAN);
        assertThat(preview().detail()).isEqualTo("has 1 replica at west and needs 5");

        assertThat(request(failover(100)).describe()).isEqualTo("pool api has 5 replicas at west");
        assertThat(decision("west").words()).startsWith("at least 5 for drill 1 until 2030-01-01T00:27");
        moveToWest();
        Objects.requireNonNull(nodes.remove("east")).sync.close();

        assertThat(run(Duration.ofMinutes(20))).containsExactly(5);
        assertThat(decision("west").floor()).isNull();
        assertThat(FailoverCapacity.find(store, ID)).isEmpty();
    }

    @Test
    void aPoolWhoseReserveLacksHistoryIsNotToldToEnableIt() {
        start("max-replicas: 12, " + EXEC);
        loads.put("east", 80);
        run(POLL);

        assertThat(preview().advice()).startsWith("its reserve follows the load history");
    }

    @Test
    void theLoadMayExceedTheFloor() {
        start(LEAN);
        request(failover(100));
        loads.put("west", 60);

        run(Duration.ofMinutes(1));

        assertThat(decision("west").size()).isGreaterThan(6);
    }

    @Test
    void aRequestThatIsNotRenewedExpires() {
        start(LEAN);
        request(failover(100));

        assertThat(run(Duration.ofMinutes(13))).containsExactly(5);
        run(Duration.ofMinutes(3));
        assertThat(decision("west").size()).isLessThanOrEqualTo(2);
    }

    @Test
    void aPartialFailoverGetsItsShare() {
        start(LEAN);

        assertThat(request(failover(30)).detail()).isEqualTo("has 2 replicas at west");
    }

    @Test
    void anOverrideIsRaisedWithAWarningAndAppliesAgainAfterTheRelease() {
        start(LEAN);
        ScalingController.want(
                store, "west", new ManualOverride(3, now.plusSeconds(3_600).toEpochMilli(), "ann"));

        TargetCapacity result = request(failover(100));
        assertThat(result.state()).isEqualTo(State.LIMITED);
        assertThat(result.describe())
                .contains(
                        "will shrink to 3 after the drill, because ann has set that size",
                        "headgate scale release west");
        assertThat(decision("west").size()).isEqualTo(5);

        asRunner(lease -> FailoverCapacity.release(lease, ID, /* hasClients= */ false));
        assertThat(run(Duration.ofMinutes(1))).containsExactly(3);
    }

    @Test
    void aPoolAtZeroWakesAndSleepsAgainAfterTheRelease() {
        loads.put("west", 0);
        start(LEAN + ", min-replicas: 0, sleep: { after: 10s }");
        assertThat(decision("west").size()).isZero();

        assertThat(request(failover(100)).state()).isEqualTo(State.READY);
        assertThat(run(Duration.ofMinutes(2))).containsExactly(4);

        asRunner(lease -> FailoverCapacity.release(lease, ID, /* hasClients= */ true));
        assertThat(run(Duration.ofMinutes(3))).containsExactly(0, 4);
    }

    @Test
    void aDrainedSiteGrowsForAFailbackAndReturnsToItsHeldSizeAfterARollback() {
        start(LEAN);
        int held = decision("east").size();
        moveToWest();
        loads.put("west", 75);
        run(Duration.ofMinutes(2));

        TargetCapacity result = request(CapacityRequest.of(ID, "west", "east", 100, /* isReturn= */ true, now));
        assertThat(result.detail())
                .as("east's own load from before the failover is not added")
                .isEqualTo("has 10 replicas at east");

        asRunner(lease -> FailoverCapacity.release(lease, ID, /* hasClients= */ false));
        run(Duration.ofMinutes(2));
        assertThat(decision("east")).returns(held, ScalingDecision::size).returns(null, ScalingDecision::floor);
    }

    private CapacityRequest later(String from, String to) {
        return CapacityRequest.of("drill 2", from, to, 100, /* isReturn= */ to.equals("east"), now);
    }

    @Test
    void anEarlierMinimumReturnsUnchangedWhenALaterRunFails() {
        start(LEAN);
        request(failover(100));
        drained = Map.of("east", "site east is drained");
        loads.put("east", 60);
        request(later("east", "west"));
        assertThat(decision("west").size()).isEqualTo(9);

        asRunner(lease -> FailoverCapacity.release(lease, "drill 2", /* hasClients= */ false));
        run(Duration.ofMinutes(2));

        assertThat(decision("west").words()).startsWith("at least 5 for drill 1");
        assertThat(decision("west").size()).isEqualTo(5);
    }

    @Test
    void aDrainedSiteReturnsToItsHeldSizeAfterAFailbackThatHadEndedTheDrain() {
        start(LEAN);
        int held = decision("east").size();
        moveToWest();
        loads.put("west", 75);
        run(Duration.ofMinutes(2));
        request(CapacityRequest.of(ID, "west", "east", 100, /* isReturn= */ true, now));
        asRunner(lease -> FailoverCapacity.release(lease, ID, /* hasClients= */ false));
        run(POLL);
        request(later("west", "east"));
        drained = Map.of();
        run(POLL);

        moveToWest();
        asRunner(lease -> FailoverCapacity.release(lease, "drill 2", /* hasClients= */ true));
        run(Duration.ofMinutes(4));

        assertThat(decision("east")).returns(held, ScalingDecision::size).returns(null, ScalingDecision::floor);
    }

    @Test
    void onlyTheNewRequestOfARunningDrillEndsTheBackoff() {
        start(LEAN);
        westActuator = new ActuationStatus.Failed("no machines", /* ready= */ 1);
        request(failover(100));
        run(Duration.ofMinutes(5));
        int before = decision("west").failures();
        request(later("east", "west"));
        run(Duration.ofMinutes(2));
        int failures = decision("west").failures();
        assertThat(failures).isBetween(2, before - 1);

        asRunner(lease -> FailoverCapacity.release(lease, "drill 2", /* hasClients= */ false));
        run(POLL);

        assertThat(decision("west").failures()).isGreaterThanOrEqualTo(failures);
    }

    @Test
    void aSiteThatWasLostLongAgoCountsWithItsPeak() {
        largeWindow = "1h";
        start(LEAN);
        Objects.requireNonNull(nodes.remove("east")).sync.close();
        run(Duration.ofMinutes(20));

        assertThat(request(failover(100)).detail()).isEqualTo("has 4 replicas at west");
    }

    @Test
    void aThirdSitePreparesForAnEqualPart() {
        loads.put("north", 6);
        start(LEAN);

        assertThat(request(failover(100)).detail()).isEqualTo("has 5 replicas at west");
        assertThat(decision("north").size()).isEqualTo(3);
    }

    @Test
    void aMaximumBelowTheLoadBlocks() {
        start(LEAN.replace("12", "3"));

        assertThat(List.of(preview(), request(failover(100)))).allSatisfy(result -> {
            assertThat(result.state()).isEqualTo(State.BLOCKED);
            assertThat(result.describe())
                    .isEqualTo("pool api needs 5 replicas at west, and its maximum is 3"
                            + " (raise scaling.west.max-replicas)");
        });
    }

    @Test
    void aMaximumThatOnlyLacksHeadroomWarns() {
        start(LEAN.replace("12", "4"));

        assertThat(request(failover(100)).state()).isEqualTo(State.LIMITED);
        assertThat(decision("west").size()).isEqualTo(4);
    }

    @Test
    void verticalScalingTakesTheNextAllowedSize() {
        List<TargetSizer> pool = ScalingPlans.all("""
                sites: { east: {}, west: {} }
                listeners: { web: { bind: "127.0.0.1:80" } }
                pools: { api: { endpoints: { east: ["127.0.0.1:81"], west: ["127.0.0.1:82"] } } }
                scaling:
                  east: { pool: api, site: east, %1$s }
                  west: { pool: api, site: west, %1$s }
                """.formatted("sizes: [1, 2, 4, 8], replica: { cpu: 1 },"
                        + " actuator: { kubernetes: { deployment: api, container: api } }"))
                .stream()
                .map(plan -> new TargetSizer(plan, /* known= */ null, 1, now.toEpochMilli()))
                .toList();
        List<RecommenderInput.Usage> pods = Stream.of("a", "b", "c")
                .map(pod -> new RecommenderInput.Usage(pod, ScalingResource.CPU, 0.9, now.toEpochMilli()))
                .toList();
        pool.forEach(target -> target.measured(new UsageReading(pods, List.of()), List.of(), now.toEpochMilli()));

        assertThat(ArrivingLoad.floor(failover(100), pool.getLast(), pool, now.toEpochMilli())
                        .size())
                .as("1.8 cores for each pod, at 75%")
                .isEqualTo(4);
    }

    @Test
    void theAdviseActuatorWarns() {
        start("reserve: false, max-replicas: 12, actuator: advise");

        assertThat(request(failover(100)))
                .returns(State.LIMITED, TargetCapacity::state)
                .returns("scale it yourself", TargetCapacity::advice);
        assertThat(decision("west").wanted()).isEqualTo(5);
    }

    @Test
    void aPauseBlocksAndAnotherAutoscalerWarns() {
        start(LEAN);
        westActuator = new ActuationStatus.ScaledExternally("kubectl set 2 replicas", 2);
        CapacityRequest request = failover(100);

        assertThat(request(request))
                .returns(State.BLOCKED, TargetCapacity::state)
                .returns("run headgate scale resume west", TargetCapacity::advice);

        westActuator = new ActuationStatus.Contested("an HPA manages it", 2);
        run(POLL);
        assertThat(progress(request).state()).isEqualTo(State.LIMITED);
    }

    @Test
    void replicasThatNeverBecomeReadyBlock() {
        start(LEAN);
        westActuator = new ActuationStatus.Working("no room");
        CapacityRequest request = failover(100);
        assertThat(request(request).describe()).contains("has 1 replica at west and needs 5: no room");

        run(Duration.ofMinutes(5));

        assertThat(progress(request).state()).isEqualTo(State.BLOCKED);
        assertThat(progress(request).detail()).contains("not ready within 5m: no room");
    }

    @Test
    void replicasCountOnlyWhenTheSitesNodesUseThem() {
        start(LEAN);
        healthy = 4;
        CapacityRequest request = failover(100);

        assertThat(request(request))
                .returns(State.PENDING, TargetCapacity::state)
                .returns("needs 5 replicas at west, and west has 4 healthy", TargetCapacity::detail);
        healthy = 5;
        run(POLL);
        assertThat(progress(request).state()).isEqualTo(State.READY);
    }

    @Test
    void aLeaderOfAnEarlierReleaseIsNotAwaited() {
        start(LEAN);
        store.put(ScalingKeys.node("east"), Bytes.of("{\"process\":1,\"pools\":{}}"));

        assertThat(List.of(preview(), progress(failover(100)))).allSatisfy(result -> {
            assertThat(result.state()).isEqualTo(State.LIMITED);
            assertThat(result.detail()).contains("east runs an earlier release");
            assertThat(result.advice()).endsWith("headgate scale set west SIZE --for 1h");
        });
    }

    @Test
    void aRequestOfALaterVersionIsIgnored() {
        start(LEAN);

        request(new CapacityRequest(2, ID, "east", "west", 100, /* isReturn= */ false, 0, 0, /* outcome= */ null));

        assertThat(decision("west").floor()).isNull();
    }

    @Test
    void theReserveDoesNotCountTheLoadOfAnEarlierFailoverTwice() {
        largeWindow = "2h";
        String reserving = "max-replicas: 12, " + EXEC;
        start(reserving, reserving);
        assertThat(decision("west").size()).as("36 requests at 71%").isEqualTo(6);
        moveToWest();
        run(Duration.ofMinutes(10));

        drained = Map.of();
        loads.putAll(Map.of("east", 30, "west", 6));
        assertThat(run(Duration.ofMinutes(10))).containsExactly(6);

        loads.put("east", 50);
        run(Duration.ofMinutes(10));
        assertThat(decision("west").size()).as("it still follows a rising load").isEqualTo(8);
    }

    private final class Node extends ScalingTestNode {
        private final String site;
        private final ConfigSync sync;
        private final TreeMap<Long, Integer> minutes = new TreeMap<>();

        Node(String site) {
            super(/* found= */ 1);
            this.site = site;
            sync = new ConfigSync(
                    site, store, List.of(new ScalingController(site, this)), new Random(1), new TaskSupervisor());
        }

        void poll() {
            minutes.put(now.getEpochSecond() / 60, loads.getOrDefault(site, 0));
            assertThat(sync.report(NodeReport.builder(site, site)
                            .site(site)
                            .revision(1)
                            .build()))
                    .isTrue();
            var nothing = LocalConfigCopy.of(ConfigRevision.NONE, new TreeMap<>(), FleetSecrets.first(""));
            sync.runControllers(
                    nothing, sync.nodes(), Duration.between(Instant.EPOCH, now).toNanos(), now);
        }

        @Override
        public List<ScalingPlan> plans() {
            return plans;
        }

        @Override
        public Map<String, PoolLoad> uses() {
            long minute = now.getEpochSecond() / 60;
            List<PoolLoad.Minute> last = minutes.subMap(minute - PoolLoad.MINUTES, minute).entrySet().stream()
                    .map(each -> new PoolLoad.Minute(each.getKey(), each.getValue()))
                    .toList();
            int load = loads.getOrDefault(site, 0);
            return Map.of(
                    "api",
                    new PoolLoad(minutes.firstKey(), last, load, load == 0 ? 0 : now.toEpochMilli(), 0, 0, 0, 0));
        }

        @Override
        ActuationStatus follow(ScalingPlan plan, ScalingDecision decision) {
            return westActuator != null && plan.name().equals("west") ? westActuator : ActuationStatus.DONE;
        }

        @Override
        public int readyReplicas(ScalingPlan plan) {
            return healthy;
        }

        @Override
        public Map<String, String> held(Store asked) {
            return drained;
        }
    }
}
