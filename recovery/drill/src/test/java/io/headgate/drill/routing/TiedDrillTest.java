package io.headgate.drill.routing;

import static io.headgate.drill.routing.ReportingFleet.EAST;
import static io.headgate.drill.routing.ReportingFleet.TIED;
import static io.headgate.drill.routing.ReportingFleet.UNTIED;
import static io.headgate.drill.routing.ReportingFleet.plan;
import static io.headgate.drill.routing.ReportingFleet.traffic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.drill.DrillCoordinator;
import io.headgate.drill.WriterAdministration;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.PlanResult;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.readiness.FailoverReadiness;
import io.headgate.drill.readiness.TargetRecheck;
import io.headgate.drill.report.DrillReport;
import io.headgate.drill.report.DrillVerdict;
import io.headgate.drill.run.DrillRun;
import io.headgate.drill.run.DrillRunner;
import io.headgate.drill.run.DrillStore;
import io.headgate.drill.run.OperatorPrompt;
import io.headgate.drill.run.OperatorSignal;
import io.headgate.drill.run.PlanExecutor;
import io.headgate.drill.run.StepOutcome;
import io.headgate.drill.run.StepPhase;
import io.headgate.drill.run.StepTask;
import io.headgate.failover.FailoverLedger;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.DrainOwner;
import io.headgate.fleet.config.SiteDrains;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.fleet.membership.ServingState;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import io.headgate.testkit.FreePorts;
import io.headgate.writer.WriterRecord;
import io.headgate.writer.WriterRepository;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks readiness and runs drills with traffic that follows a data store. */
@Tag("slow")
class TiedDrillTest {
    @TempDir
    private Path directory;

    private final ReportingFleet fleet = new ReportingFleet();

    @AfterEach
    void stop() {
        fleet.close();
    }

    /** Returns a plan whose data store has its primary at one site, and cannot be fenced. */
    private static PlanResult.Valid orders(String primary) {
        return plan("""
                stores:
                  orders:
                    commands:
                      sites: [east, west]
                      standing: [sh, -c, "[ $HEADGATE_SITE = %s ] && echo role=primary || echo role=standby"]
                      fence: ["false"]
                      promote: ["true"]
                steps: { fence: { fence: orders }, promote: { promote: orders }, move: { shift: 100%% } }
                """.formatted(primary));
    }

    private List<String> findings(PlanResult.Valid plan, Severity severity) {
        return FailoverReadiness.of(plan.plan(), fleet.store, directory).stream()
                .filter(finding -> finding.severity() == severity)
                .map(ReadinessFinding::id)
                .toList();
    }

    private List<String> critical() {
        return findings(orders("east"), Severity.CRITICAL);
    }

    private DrillReport run(RunKind kind, PlanResult.Valid plan) throws Exception {
        OperatorPrompt yes = (run, step, _) ->
                new DrillStore(fleet.store).say(run, new OperatorSignal(OperatorSignal.YES, step, "tester"));
        return new DrillCoordinator(
                        new DrillCoordinator.Environment(fleet.store, directory, "tester", List.of(), yes, _ -> {}),
                        InstantSource.system())
                .run(kind, plan, directory.resolve("plan.yaml"), /* isForced= */ kind != RunKind.DISASTER);
    }

    private WriterRecord record() {
        return Objects.requireNonNull(new WriterRepository(fleet.store).all().get("orders"));
    }

    @Test
    void anUntiedPlanIsReadyUntilItsTargetHasNoLiveEndpoint() {
        fleet.apply(UNTIED);
        fleet.report("west", null);
        assertThat(critical()).isEmpty();
        assertThat(findings(orders("east"), Severity.WARNING)).contains("host-not-tied");
        assertThat(findings(orders("east"), Severity.NOTE)).contains("isolated-site-writes");

        fleet.report(
                "west",
                new NodeTraffic(
                        ServingState.SERVING, List.of(), List.of(), List.of("shop", "unused"), 1, new TreeMap<>()));
        assertThat(critical()).containsExactly("no-live-endpoint");
    }

    /** Returns a plan with a last step, whose data store has its primary where a file says. */
    private PlanResult.Valid ordersThen(String step) throws IOException {
        Path primary = directory.resolve("primary");
        if (Files.notExists(primary)) {
            Files.writeString(primary, "");
        }
        return plan("""
                stores:
                  orders:
                    commands:
                      sites: [east, west]
                      standing: [sh, -c, "grep -q $HEADGATE_SITE $0 && echo role=primary || echo role=standby", %1$s]
                      fence: [sh, -c, ": > $0", %1$s]
                      unfence: ["true"]
                      promote: [sh, -c, "echo $HEADGATE_SITE > $0", %1$s]
                      rejoin: ["true"]
                steps: { first: %2$s, fence: { fence: orders }, promote: { promote: orders } }
                """.formatted(primary, step));
    }

    private SiteDrains drainsOfEast() {
        var shared = new ConfigRepository(fleet.store);
        return shared.drains(shared.newest(), "east");
    }

    @Test
    void aDisasterThatPromotesExcludesTheLostSiteUnlessItIsRolledBack() throws Exception {
        fleet.apply(UNTIED);
        run(RunKind.DISASTER, plan("steps: { move: { shift: 100% } }"));
        assertThat(drainsOfEast().isExcluded()).isFalse();

        DrillReport failed = run(RunKind.DISASTER, ordersThen("{ command: [/nonexistent], undo: nothing }"));
        assertThat(failed.run().ending()).isEqualTo("put back");
        assertThat(drainsOfEast().byOwner()).containsOnlyKeys(DrainOwner.DRILL);
        assertThat(drainsOfEast().isExcluded()).isFalse();

        assertThat(run(RunKind.DISASTER, ordersThen("{ shift: 100% }")).run().ending())
                .isEqualTo("done");
        assertThat(drainsOfEast().isExcluded()).isTrue();
    }

    @Test
    void aFailbackEndsTheExclusionBeforeItsOwnSteps() throws Exception {
        fleet.apply(UNTIED);
        run(RunKind.DISASTER, ordersThen("{ shift: 100% }"));
        assertThat(drainsOfEast().isExcluded()).isTrue();

        DrillReport failed = run(RunKind.FAILBACK, plan("steps: { a: { command: [/nonexistent], undo: nothing } }"));
        assertThat(failed.run().ending()).isEqualTo("put back");
        assertThat(drainsOfEast().byOwner()).containsOnlyKeys(DrainOwner.DRILL);
        assertThat(drainsOfEast().isExcluded()).isFalse();
    }

    @Test
    void aCompletedRunDiscardsTheFailedReadinessCheckThatItHasOvertaken() throws Exception {
        fleet.apply(UNTIED);
        PlanResult.Valid move = plan("steps: { move: { shift: 100% } }");
        assertThat(findings(move, Severity.CRITICAL)).contains("no-node");
        run(RunKind.FAILOVER, plan("steps: { a: { command: [/nonexistent], undo: nothing } }"));
        assertThat(new DrillStore(fleet.store).ready()).hasSize(1);
        run(RunKind.DISASTER, move);
        assertThat(new DrillStore(fleet.store).ready()).isEmpty();
    }

    @Test
    void aCanaryWithoutEndpointsAtTheTargetIsAWarning() {
        String canary = TIED.replace("{ pool: shop }", "{ split: { shop: 100, next: 0 }, canary: next }")
                .replace(
                        "pools: { shop: {",
                        "pools: { next: { endpoints: { east: ['127.0.0.11:1'] } }, shop: { health: { tcp: true },");
        fleet.apply(canary);
        assertThat(findings(orders("east"), Severity.WARNING)).contains("tie-not-at-site");
        assertThat(critical()).doesNotContain("tie-not-at-site");
    }

    @Test
    void aHostIsCheckedOnlyOnItsOwnListeners() {
        int own = FreePorts.next();
        int other = FreePorts.next();
        fleet.apply(UNTIED.replace("8080\" }", own + "\" }, other: { bind: '127.0.0.1:" + other + "' }")
                .replace("routes:", "listeners: [web], routes:")
                .replace("hosts:\n", "hosts:\n  '*': { routes: [{ pool: shop }] }\n"));
        PlanResult.Valid shop =
                plan("services: { shop: { hosts: [shop.example.com] } }\nsteps: { a: { shift: 100% } }");
        assertThat(FailoverReadiness.of(shop.plan(), fleet.store, directory))
                .filteredOn(finding -> finding.id().equals("unreachable"))
                .singleElement()
                .satisfies(finding -> assertThat(finding.message()).contains(":" + own + " "));
    }

    @Test
    void aTieThatCannotWorkIsCritical() {
        fleet.apply(TIED.replace("initial-writer: east", "initial-writer: west"));
        assertThat(critical()).containsExactly("no-node", "writer-not-primary");

        fleet.apply(TIED.replace(", west: [\"127.0.0.12:9000\"]", "").replace("[east, west]", "[east]"));
        assertThat(critical()).containsExactly("no-node", "tie-not-at-site", "tie-not-at-site");

        fleet.apply(TIED.replace("orders", "other"));
        assertThat(findings(orders("east"), Severity.WARNING)).contains("writer-not-promoted");
    }

    @Test
    void afterARestoredBackupDrillsWorkOnceTheWriterIsSet() throws Exception {
        fleet.apply(TIED);
        NodeReport west = fleet.report("west", traffic(Map.of("orders", new WriterRecord(7, 1L << 50, "east"))));
        assertThat(critical()).containsExactly("writer-conflict");
        assertThatThrownBy(() -> run(RunKind.DISASTER, orders("east")))
                .hasMessageContaining("drill writer orders --set");

        WriterRecord set =
                new WriterAdministration(fleet.store).set("orders", "east", "tester", InstantSource.system());
        assertThat(critical()).isEmpty();
        assertThat(new FailoverLedger(fleet.store, "orders").known().generation())
                .isEqualTo(set.generation());

        fleet.lose(west);
        DrillReport report = run(RunKind.DISASTER, orders("west"));
        assertThat(record().site()).isEqualTo("west");
        assertThat(record().isNewerThan(set)).isTrue();
        assertThat(DrillVerdict.of(report).reasons()).anyMatch(reason -> reason.contains("west-1 is lost"));
        assertThat(report.notes()).anyMatch(note -> note.contains("direct database clients are never stopped"));
    }

    @Test
    void theRollbackOfARunInTheWrongDirectionLeavesAWriter() throws Exception {
        fleet.apply(TIED);

        assertThat(run(RunKind.FAILOVER, orders("west")).run().ending()).isEqualTo("put back");
        assertThat(record().site()).isEqualTo("west");
    }

    @Test
    void aPlannedShiftFailsIfANameServerDoesNotApplyIt() throws Exception {
        fleet.apply(UNTIED);
        fleet.report("east", null);
        fleet.report("west", null);
        PlanResult.Valid plan = plan("steps: { move: { shift: 5%, timeout: 1s } }");

        assertThat(firstStep(RunKind.FAILOVER, plan.plan()))
                .isInstanceOf(StepOutcome.Failed.class)
                .asString()
                .contains("east-1 has not applied");
    }

    private StepOutcome firstStep(RunKind kind, DrillPlan plan) throws InterruptedException {
        var run = new DrillRun(1, kind, plan, "east", "west", Instant.EPOCH, "tester");
        var target = new TargetRecheck(fleet.store, directory, /* isForced= */ false);
        try (var executor = new PlanExecutor(
                plan, directory, fleet.store, target, (_, _, _) -> {}, /* isForced= */ false, _ -> {})) {
            return DrillRunner.inTurn(
                    fleet.store,
                    "tester",
                    InstantSource.system(),
                    lease -> executor.carryOut(
                            new StepTask(run, lease, 2, plan.steps().getFirst(), StepPhase.ACT, 1, Map.of())));
        }
    }

    /** The port accepts connections and never responds. The PostgreSQL server also fails its verification. */
    @ParameterizedTest
    @Tag("exhaustive")
    @ValueSource(
            strings = {
                "postgres: { programs: /nonexistent, login: { user: a }, servers: { east: SERVER, west: SERVER } }",
                "patroni: { programs: /nonexistent, login: { user: a }, members: { east: {a: API}, west: {b: API} } }"
            })
    void aDisasterRecordsTheFenceOfASilentServer(String store) throws Exception {
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String spec = store.replace("SERVER", "{ host: 127.0.0.1, port: PORT, data: /nonexistent }")
                    .replace("API", "'http://127.0.0.1:PORT'")
                    .replace("PORT", Integer.toString(silent.getLocalPort()));
            DrillPlan plan = plan("stores: { orders: { " + spec + " } }\nsteps: { fence: { fence: orders } }")
                    .plan();

            assertThat(firstStep(RunKind.DISASTER, plan)).isInstanceOf(StepOutcome.Done.class);
            assertThat(record()).isEqualTo(new WriterRecord(0, 2, null));
        }
    }

    @Test
    @Tag("exhaustive")
    void staleNodesChangeOnlyTheVerdictOfADisaster() throws Exception {
        fleet.apply(TIED);
        fleet.lose(fleet.report("east", traffic(Map.of(), fleet.nameServer(EAST))));
        fleet.report("west", traffic(Map.of()));

        DrillReport report = run(RunKind.DISASTER, orders("west"));

        assertThat(report.parts())
                .allMatch(part -> part.result().equals("done"))
                .anyMatch(part -> part.words().contains("west-1 has no record"));
        assertThat(report.succeeded()).isFalse();
        assertThat(DrillVerdict.of(report).headline()).startsWith("Disaster recovery finished, but east-1, west-1");
    }

    @Test
    void aHostThatHasOnlyTheLostSiteBlocksNeitherTheDisasterNorTheFailback() throws Exception {
        fleet.apply(UNTIED.replace("[east, west]", "[east]"));
        PlanResult.Valid plan = plan("steps: { move: { shift: [50%, 100%] } }");

        assertThat(run(RunKind.DISASTER, plan).succeeded()).isTrue();
        assertThat(run(RunKind.FAILBACK, plan).succeeded()).isTrue();
    }
}
