package io.headgate.drill.routing;

import static io.headgate.drill.routing.ReportingFleet.UNTIED;
import static io.headgate.drill.routing.ReportingFleet.plan;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.drill.DrillCoordinator;
import io.headgate.drill.plan.PlanResult;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.readiness.FailoverReadiness;
import io.headgate.drill.report.DrillReport;
import io.headgate.drill.run.DrillStore;
import io.headgate.drill.run.OperatorPrompt;
import io.headgate.drill.run.OperatorSignal;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.fleet.membership.ServingState;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import io.headgate.writer.WriterRepository;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs drills towards a site whose endpoints or database are down. */
@Tag("slow")
class UnreadyTargetTest {
    private static final String STARTS_ENDPOINTS =
            "steps: { start: { confirm: Is the shop up }, move: { shift: 100%, timeout: 1s } }";

    @TempDir
    private Path directory;

    private final ReportingFleet fleet = new ReportingFleet();

    @AfterEach
    void stop() {
        fleet.close();
    }

    private void reportWest(String... deadPools) {
        fleet.report(
                "west",
                new NodeTraffic(ServingState.SERVING, List.of(), List.of(), List.of(deadPools), 1, new TreeMap<>()));
    }

    private DrillReport run(RunKind kind, PlanResult.Valid plan, Runnable atConfirmation) throws Exception {
        OperatorPrompt yes = (run, step, _) -> {
            atConfirmation.run();
            new DrillStore(fleet.store).say(run, new OperatorSignal(OperatorSignal.YES, step, "tester"));
        };
        return new DrillCoordinator(
                        new DrillCoordinator.Environment(fleet.store, directory, "tester", List.of(), yes, _ -> {}),
                        InstantSource.system())
                .run(kind, plan, directory.resolve("plan.yaml"), /* isForced= */ false);
    }

    private boolean isEastDrained() {
        var shared = new ConfigRepository(fleet.store);
        return !shared.drains(shared.newest(), "east").byOwner().isEmpty();
    }

    private Severity deadPoolSeverity(PlanResult.Valid plan) {
        return FailoverReadiness.of(plan.plan(), fleet.store, directory).stream()
                .filter(finding -> finding.id().equals("no-live-endpoint"))
                .map(ReadinessFinding::severity)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aPlanThatStartsTheEndpointsRunsWithoutForce() throws Exception {
        fleet.apply(UNTIED);
        reportWest("shop");

        DrillReport report = run(RunKind.FAILOVER, plan(STARTS_ENDPOINTS), () -> reportWest());

        assertThat(report.run().ending()).isEqualTo("done");
        assertThat(isEastDrained()).isTrue();
    }

    @Test
    void noClientsMoveIfTheEndpointsStayDead() throws Exception {
        fleet.apply(UNTIED);
        reportWest("shop");

        DrillReport report = run(RunKind.FAILOVER, plan(STARTS_ENDPOINTS), () -> {});

        assertThat(report.run().why()).contains("no clients were moved: pool shop has no healthy endpoint at west");
        assertThat(isEastDrained()).isFalse();
    }

    private void loseWest() {
        fleet.lose(fleet.report("west", /* traffic= */ null));
    }

    @Test
    void noClientsMoveIfTheLastNodeIsLostDuringAConfirmation() throws Exception {
        fleet.apply(UNTIED);
        reportWest();

        DrillReport report = run(RunKind.FAILOVER, plan(STARTS_ENDPOINTS), this::loseWest);

        assertThat(report.run().why()).contains("no clients were moved: site west has no serving node");
        assertThat(isEastDrained()).isFalse();
    }

    @Test
    void noCommandRunsIfTheLastNodeIsLostDuringAConfirmation() throws Exception {
        fleet.apply(UNTIED);
        reportWest();
        PlanResult.Valid plan = plan("steps: { ask: { confirm: Go }, stop: { command: ['true'], undo: nothing } }");

        assertThat(run(RunKind.FAILOVER, plan, this::loseWest).run().why())
                .startsWith("stop: west cannot take over: sites.west: no Headgate node is running");
    }

    @Test
    void nothingIsFencedIfTheEndpointsStopDuringAConfirmation() throws Exception {
        fleet.apply(UNTIED);
        reportWest();
        PlanResult.Valid plan = plan("""
                stores:
                  orders:
                    commands:
                      sites: [east, west]
                      standing: [sh, -c, 'test $HEADGATE_SITE = east && echo role=primary || echo role=standby']
                      fence: ["false"]
                      unfence: ["true"]
                      promote: ["false"]
                steps: { ask: { confirm: Go }, fence: { fence: orders }, promote: { promote: orders } }
                """);

        assertThat(run(RunKind.FAILOVER, plan, () -> reportWest("shop")).run().why())
                .startsWith("fence: west cannot take over: pools.shop: the pool has no healthy endpoint");
    }

    @Test
    void aStepAfterTheShiftCannotStartTheEndpointsInTime() {
        fleet.apply(UNTIED);
        reportWest("shop");

        assertThat(deadPoolSeverity(plan("steps: { move: { shift: 100% }, start: { confirm: Is the shop up } }")))
                .isEqualTo(Severity.CRITICAL);
    }

    @Test
    void aPromotionCanRepairOnlyEndpointsThatAreRunning() throws Exception {
        PlanResult.Valid plan = plan("""
                stores:
                  orders:
                    commands:
                      { sites: [east, west], standing: [echo, role=standby], fence: ["true"], promote: ["true"] }
                steps: { fence: { fence: orders }, promote: { promote: orders }, move: { shift: 100% } }
                """);
        try (var endpoint = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            fleet.apply(UNTIED.replace("127.0.0.12:9000", "127.0.0.1:" + endpoint.getLocalPort()));
            reportWest("shop");
            assertThat(deadPoolSeverity(plan)).isEqualTo(Severity.WARNING);
        }
        assertThat(deadPoolSeverity(plan)).isEqualTo(Severity.CRITICAL);
    }

    private static PlanResult.Valid unreachableDatabases(String firstSteps) {
        return plan("""
                stores:
                  orders:
                    postgres:
                      guard: 10s
                      programs: /nonexistent
                      login: { user: a }
                      servers:
                        east: { host: 127.0.0.1, port: 1, data: /nonexistent/east }
                        west: { host: 127.0.0.1, port: 2, data: /nonexistent/west }
                steps: { %s fence: { fence: orders }, promote: { promote: orders } }
                """.formatted(firstSteps));
    }

    @Test
    void aDisasterThatCannotPromoteChangesNothing() {
        fleet.apply(UNTIED);

        assertThatThrownBy(() -> run(RunKind.DISASTER, unreachableDatabases(""), () -> {}))
                .hasMessageContaining("only a running standby can be promoted")
                .hasMessageContaining("no fencing agent was ever started at west")
                .hasMessageNotContaining("--force");

        assertThat(new WriterRepository(fleet.store).all()).isEmpty();
        assertThat(isEastDrained()).isFalse();
    }

    @Test
    void aDisasterWhoseFirstStepLeavesTheStandbyDownEndsWithoutAFence() throws Exception {
        fleet.apply(UNTIED);

        DrillReport report = run(RunKind.DISASTER, unreachableDatabases("start: { confirm: Is it up },"), () -> {});

        assertThat(report.run().ending()).isEqualTo("put back");
        assertThat(report.run().why()).contains("east was not fenced, because west cannot take over");
        assertThat(new WriterRepository(fleet.store).all()).isEmpty();
        assertThat(isEastDrained()).isFalse();
    }
}
