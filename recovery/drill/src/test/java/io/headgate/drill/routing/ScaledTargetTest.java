package io.headgate.drill.routing;

import static io.headgate.drill.routing.ReportingFleet.UNTIED;
import static io.headgate.drill.routing.ReportingFleet.plan;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.autoscale.control.ActuationStatus;
import io.headgate.autoscale.control.Actuator;
import io.headgate.autoscale.control.CapacityRequest;
import io.headgate.autoscale.control.FailoverCapacity;
import io.headgate.autoscale.control.ManualOverride;
import io.headgate.autoscale.control.PoolLoad;
import io.headgate.autoscale.control.ReplicaEndpoint;
import io.headgate.autoscale.control.ScalingController;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.drill.DrillCoordinator;
import io.headgate.drill.PracticeController;
import io.headgate.drill.plan.PlanResult;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.SiteCapacity;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.report.DrillReport;
import io.headgate.drill.run.DrillStore;
import io.headgate.drill.run.OperatorPrompt;
import io.headgate.drill.run.OperatorSignal;
import io.headgate.drill.run.Runbook;
import io.headgate.fleet.ConfigSync;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs drills towards a site with one replica, while the scaling controller sees a load for four at the source. */
@Tag("slow")
class ScaledTargetTest {
    private static final String MOVES = "steps: { move: { shift: 100% } }";
    private static final String PRACTISES = MOVES + "\npractice: { share: 50%, for: 10m, days: [tue], at: '10:00' }";
    private static final Instant TUESDAY = Instant.parse("2100-01-05T10:00:00Z");

    @TempDir
    private Path directory;

    private final ReportingFleet fleet = new ReportingFleet();
    private final List<ConfigSync> nodes = new ArrayList<>();
    private final List<String> progress = new CopyOnWriteArrayList<>();
    private final List<Boolean> drainedAtGrowth = new CopyOnWriteArrayList<>();
    private volatile List<ScalingPlan> plans = List.of();
    private volatile ActuationStatus growth = ActuationStatus.DONE;
    private volatile Runnable afterPoll = () -> {};

    @AfterEach
    void stop() {
        nodes.forEach(ConfigSync::close);
        fleet.close();
    }

    private void start(int maxAtWest) {
        fleet.apply(UNTIED
                + """
                scaling:
                  east: { pool: shop, site: east, max-replicas: 9, %1$s }
                  west: { pool: shop, site: west, max-replicas: %2$d, %1$s }
                """.formatted(
                        "reserve: false, replica: { requests: 10 }, actuator: { exec: { command: [a] } }", maxAtWest));
        plans = SiteCapacity.of(plan(MOVES).plan(), fleet.store).plans();
        for (String site : List.of("east", "west")) {
            nodes.add(new ConfigSync(
                    site,
                    fleet.store,
                    List.of(new ScalingController(site, new Node(site))),
                    new Random(1),
                    new TaskSupervisor()));
        }
        poll();
    }

    /** Runs the nodes' controllers until they have settled. */
    private synchronized void poll() {
        var nothing = LocalConfigCopy.of(ConfigRevision.NONE, new TreeMap<>(), FleetSecrets.first(""));
        for (int i = 0; i < 8; i++) {
            String site = i % 2 == 0 ? "east" : "west";
            ConfigSync node = nodes.get(i % 2);
            boolean _ = node.report(NodeReport.starting(site, site, site, null)
                    .serving(new ConfigRepository(fleet.store).newest(), Instant.EPOCH)
                    .withTraffic(ReportingFleet.traffic(Map.of())));
            node.runControllers(nothing, node.nodes(), System.nanoTime(), Instant.now());
        }
    }

    /** The nodes act only while the run reports that it waits for them. */
    private DrillCoordinator coordinator(OperatorPrompt prompt) {
        return new DrillCoordinator(
                new DrillCoordinator.Environment(fleet.store, directory, "tester", List.of(), prompt, line -> {
                    progress.add(line);
                    if (line.contains("waiting: ")) {
                        poll();
                        afterPoll.run();
                    }
                }),
                InstantSource.system());
    }

    private OperatorPrompt answering(String answer) {
        return (run, step, _) -> new DrillStore(fleet.store).say(run, new OperatorSignal(answer, step, "tester"));
    }

    private DrillReport run(RunKind kind, String plan, boolean isForced) throws Exception {
        return coordinator(answering(OperatorSignal.NO))
                .run(kind, plan(plan), directory.resolve("plan.yaml"), isForced);
    }

    private boolean isEastDrained() {
        var shared = new ConfigRepository(fleet.store);
        return !shared.drains(shared.newest(), "east").byOwner().isEmpty();
    }

    private int westSize() {
        return Objects.requireNonNull(ScalingController.orders(fleet.store).get("west"))
                .size();
    }

    private Optional<CapacityRequest> request() {
        return FailoverCapacity.find(fleet.store, "drill 1");
    }

    @Test
    void aFailoverScalesTheTargetBeforeItMovesClients() throws Exception {
        start(9);

        DrillReport report = run(RunKind.FAILOVER, MOVES, /* isForced= */ false);

        assertThat(report.run().ending()).isEqualTo("done");
        assertThat(report.parts().getFirst().words()).isEqualTo("pool shop has 4 replicas at west");
        assertThat(drainedAtGrowth).containsOnly(false);
        assertThat(report.findings()).noneMatch(each -> each.finding().id().equals("scales-first"));
        assertThat(report.notes()).containsExactly("The run scaled west first: pool shop has 4 replicas at west.");
        assertThat(isEastDrained()).isTrue();
        assertThat(request()).as("it outlasts the run").isPresent();
    }

    @Test
    void replicasThatFailEndTheRunBeforeAnyOtherStep() throws Exception {
        start(9);
        growth = new ActuationStatus.Failed("no machines", /* ready= */ 1);

        DrillReport report = run(RunKind.FAILOVER, MOVES, /* isForced= */ false);

        assertThat(report.run().why())
                .contains("no clients were moved: pool shop has 1 replica at west and needs 4", "no machines");
        assertThat(report.parts()).allMatch(part -> "scale".equals(part.action()));
        assertThat(request()).isEmpty();
    }

    @Test
    void theStepFailsIfTheTargetLosesItsLastNode() throws Exception {
        start(9);
        afterPoll = () -> nodes.getLast().close();

        DrillReport report = run(RunKind.FAILOVER, MOVES, /* isForced= */ false);

        assertThat(report.run().why()).startsWith("scale target site: west cannot take over: sites.west: no Headgate");
        assertThat(isEastDrained()).isFalse();
    }

    @Test
    void aSkippedStepIsNoFailureAndKeepsItsCapacityForARollback() throws Exception {
        start(9);
        growth = ActuationStatus.WORKING;
        afterPoll = () -> answering(OperatorSignal.SKIP).ask(1, "scale target site", "");

        DrillReport report = run(
                RunKind.FAILOVER, "steps: { move: { shift: 100% }, ask: { confirm: Stay } }", /* isForced= */ false);

        assertThat(progress).contains("scale target site, doing: skipped");
        assertThat(report.findings()).anyMatch(each -> each.finding().id().equals("scales-first"));
        assertThat(request()).as("the clients need time to leave").isPresent();
    }

    @Test
    void aMaximumBelowTheLoadNeedsForce() throws Exception {
        start(2);

        assertThatThrownBy(() -> run(RunKind.FAILOVER, MOVES, /* isForced= */ false))
                .hasMessageContaining(
                        "needs 4 replicas at west, and its maximum is 2. Fix: raise scaling.west.max-replicas");
        DrillReport report = run(RunKind.FAILOVER, MOVES, /* isForced= */ true);

        assertThat(report.parts().getFirst().words()).startsWith("warning: pool shop needs 4");
        assertThat(report.findings()).anyMatch(each -> each.finding().severity() == Severity.CRITICAL);
        assertThat(drainedAtGrowth).containsOnly(false);
        assertThat(westSize()).isEqualTo(2);
    }

    @Test
    void aRollbackShortensTheRequest() throws Exception {
        start(9);

        DrillReport report = run(
                RunKind.FAILOVER, "steps: { move: { shift: 100% }, ask: { confirm: Stay } }", /* isForced= */ false);

        assertThat(report.run().ending()).isEqualTo("put back");
        assertThat(request().orElseThrow().untilMillis())
                .isLessThanOrEqualTo(Instant.now().plusSeconds(120).toEpochMilli());
    }

    @Test
    void aResumedRunScalesAgainIfItsRequestHasExpired() throws Exception {
        start(9);
        Thread runner = Thread.currentThread();
        PlanResult.Valid plan = plan("steps: { ask: { confirm: Go }, move: { shift: 100% } }");
        DrillCoordinator crashing = coordinator((_, _, _) -> runner.interrupt());
        assertThatThrownBy(() ->
                        crashing.run(RunKind.FAILOVER, plan, directory.resolve("plan.yaml"), /* isForced= */ false))
                .isInstanceOf(InterruptedException.class);
        fleet.store.delete(KeyRange.prefix(Bytes.of("/headgate/scaling/sizes/requests/")));
        poll();

        DrillReport report = coordinator(answering(OperatorSignal.YES)).resume();

        assertThat(report.parts().stream()
                        .filter(part -> part.result().equals("done"))
                        .map(part -> part.action())
                        .filter(action -> !"confirm".equals(action)))
                .containsExactly("scale", "scale", "shift");
        assertThat(request()).isPresent();
    }

    @Test
    void aDisasterRequestsCapacityAndDoesNotWait() throws Exception {
        start(9);

        DrillReport report = run(RunKind.DISASTER, MOVES, /* isForced= */ false);

        assertThat(report.run().ending()).isEqualTo("done");
        assertThat(westSize()).isEqualTo(1);
        poll();
        assertThat(westSize()).isEqualTo(4);
    }

    @Test
    void aDisasterWarnsAboutALowerOverride() throws Exception {
        start(9);
        ScalingController.want(fleet.store, "west", new ManualOverride(1, TUESDAY.toEpochMilli(), "ann"));

        DrillReport report = run(RunKind.DISASTER, MOVES, /* isForced= */ false);

        assertThat(report.run().ending()).isEqualTo("done");
        assertThat(progress).anyMatch(line -> line.startsWith("warning: ") && line.contains("scale release west"));
        assertThat(report.findings()).anyMatch(each -> each.finding().id().equals("scaling-limited"));
    }

    @Test
    void aMaximumBelowTheLoadIsOnlyAWarningInADisaster() throws Exception {
        start(2);

        assertThat(run(RunKind.DISASTER, MOVES, /* isForced= */ false).findings())
                .extracting(each -> each.finding().severity())
                .containsExactly(Severity.WARNING);
    }

    @Test
    void aFailbackEndsTheMinimumAtTheSiteThatItLeaves() throws Exception {
        start(9);
        run(RunKind.FAILOVER, MOVES, /* isForced= */ false);

        run(RunKind.FAILBACK, MOVES, /* isForced= */ true);

        assertThat(request().orElseThrow().untilMillis())
                .isLessThanOrEqualTo(Instant.now().plusSeconds(120).toEpochMilli());
    }

    @Test
    void aRunThatSucceedsDeletesEarlierRequestsForItsTarget() throws Exception {
        start(9);
        run(RunKind.DISASTER, MOVES, /* isForced= */ false);

        run(RunKind.DISASTER, MOVES, /* isForced= */ false);

        assertThat(ScalingController.read(fleet.store).requests()).containsOnlyKeys("drill 2");
    }

    @Test
    void onlyPlannedRunsTowardsAScaledSiteGetTheStep() throws Exception {
        fleet.apply(UNTIED);
        fleet.report("west", ReportingFleet.traffic(Map.of()));
        assertThat(run(RunKind.FAILOVER, MOVES, /* isForced= */ false).parts())
                .noneMatch(part -> "scale".equals(part.action()));

        assertThat(Stream.of(RunKind.values())
                        .filter(kind ->
                                Runbook.of(plan(PRACTISES).plan(), kind, "east", /* scalesFirst= */ true).stream()
                                        .anyMatch(step -> step.action() instanceof StepAction.ScaleUp)))
                .containsExactly(RunKind.FAILOVER, RunKind.FAILBACK, RunKind.PRACTICE);
    }

    /** Runs the controller of scheduled partial failovers once. */
    private void practise(Instant now) {
        var controller = new PracticeController("east", directory, progress::add);
        var shared = new ConfigRepository(fleet.store);
        var texts = new TreeMap<String, String>();
        shared.texts(shared.newest(), shared.newest().ids()).forEach((id, text) -> texts.put(id.toString(), text));
        var copy = LocalConfigCopy.of(shared.newest(), texts, FleetSecrets.first(""));
        try (var hold = fleet.store.lease(Duration.ofMinutes(1))) {
            LeaderLease lease =
                    Objects.requireNonNull(LeaderLease.tryAcquire(fleet.store, "practice", "east", hold.id(), now));
            controller
                    .observe(new ControllerContext(fleet.store, copy, NodeReport.all(fleet.store), 0, 0, now))
                    .forEach(decision -> controller.act(decision, lease));
        }
    }

    @Test
    void aScheduledPartialFailoverWaitsForItsShare() {
        start(9);
        new DrillStore(fleet.store).schedule("shop", "from: east\nto: west\n" + PRACTISES);

        practise(TUESDAY);
        practise(TUESDAY.plusSeconds(10));
        assertThat(isEastDrained()).isFalse();
        poll();
        practise(TUESDAY.plusSeconds(20));

        assertThat(westSize()).isEqualTo(2);
        assertThat(isEastDrained()).isTrue();
    }

    @Test
    void aScheduledPartialFailoverIsSkippedIfTheCapacityDoesNotCome() {
        start(9);
        new DrillStore(fleet.store).schedule("shop", "from: east\nto: west\n" + PRACTISES);

        practise(TUESDAY);
        practise(TUESDAY.plus(Duration.ofMinutes(12)));

        assertThat(progress.getLast()).contains("was skipped: pool shop");
        assertThat(isEastDrained()).isFalse();
        assertThat(ScalingController.read(fleet.store).requests()).isEmpty();
    }

    /** A node whose load is constant, and too recent for the windows. */
    private final class Node implements ScalingController.Node {
        private final boolean isEast;

        Node(String site) {
            isEast = site.equals("east");
        }

        @Override
        public TaskSupervisor tasks() {
            return new TaskSupervisor();
        }

        @Override
        public List<ScalingPlan> plans() {
            return plans;
        }

        @Override
        public Map<String, PoolLoad> uses() {
            return Map.of("shop", new PoolLoad(0, List.of(), isEast ? 30 : 0, 0, 0, 0, 0, 0));
        }

        @Override
        public long process() {
            return 1;
        }

        @Override
        public Map<String, List<ReplicaEndpoint>> replicas() {
            return Map.of();
        }

        @Override
        public Actuator actuator(ScalingPlan plan) {
            return new Actuator() {
                @Override
                public ActuationStatus follow(ScalingDecision decision) {
                    if (!plan.name().equals("west") || decision.stage() != ScalingDecision.Stage.GROWING) {
                        return ActuationStatus.DONE;
                    }
                    drainedAtGrowth.add(isEastDrained());
                    return growth;
                }

                @Override
                public Integer found() {
                    return plan.name().equals("east") ? 6 : 1;
                }

                @Override
                public boolean become(ScalingPlan next) {
                    return true;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void hear(
                Map<String, ScalingDecision> orders, Map<String, Map<String, List<ReplicaEndpoint>>> replicas) {}

        @Override
        public void tell(ScalingPlan plan, ScalingDecision before, ScalingDecision now) {}
    }
}
