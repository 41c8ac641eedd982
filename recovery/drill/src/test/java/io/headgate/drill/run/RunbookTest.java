package io.headgate.drill.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.drill.DrillCoordinator;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.PlanReader;
import io.headgate.drill.plan.PlanResult;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.report.DrillReport;
import io.headgate.drill.report.RunRecord;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the runbooks of one plan for its three kinds of run. */
class RunbookTest {
    private static final String SITES = """
            from: east
            to: west
            sites:
              east: { variables: { app: 10.0.1.10 }, networks: [10.0.0.0/16] }
              west: { variables: { app: 10.1.1.10 }, networks: [10.1.0.0/16] }
            steps:
            """;

    @TempDir
    private Path directory;

    private static PlanResult read(String steps) {
        return PlanReader.read("plan.yaml", SITES + steps.indent(2), Path.of("/plans"));
    }

    private static DrillPlan plan(String steps) {
        return ((PlanResult.Valid) read(steps)).plan();
    }

    private static List<String> problems(String steps) {
        return read(steps).problems().stream().map(ConfigProblem::toString).toList();
    }

    @Test
    void aFailbackSwapsTheSites() {
        DrillPlan plan = plan("""
                a: { command: [ssh, "${source.app}", "${target.site}", "$${source.app}", "${HOME}"], undo: nothing }
                b: { http: { post: "http://${target.app}/start" }, undo: nothing }
                """);

        assertThat(Runbook.of(plan, RunKind.FAILOVER, "east").getFirst().action())
                .isEqualTo(new StepAction.Command(List.of("ssh", "10.0.1.10", "west", "${source.app}", "${HOME}")));
        List<RunbookStep> back = Runbook.of(plan, RunKind.FAILBACK, "west");
        assertThat(back.getFirst().action())
                .isEqualTo(new StepAction.Command(List.of("ssh", "10.1.1.10", "east", "${source.app}", "${HOME}")));
        assertThat(((StepAction.Call) back.get(1).action()).request().url()).isEqualTo("http://10.0.1.10/start");
    }

    @Test
    void anOmittedStepPassesItsPredecessorsOn() {
        DrillPlan plan = plan("a: { wait: 1s }\nb: { wait: 1s, only: failover }\nc: { wait: 1s }");

        assertThat(Runbook.of(plan, RunKind.FAILOVER, "east"))
                .extracting(RunbookStep::name)
                .containsExactly("a", "b", "c");
        List<RunbookStep> disaster = Runbook.of(plan, RunKind.DISASTER, "east");
        assertThat(disaster).extracting(RunbookStep::name).containsExactly("drain lost site", "a", "c");
        assertThat(disaster.getLast().after()).containsExactly("a");
    }

    @Test
    void aDisasterDrainsAfterTheOpeningQuestionAndBeforeEveryOtherStep() {
        DrillPlan plan = plan("ask: { confirm: Ready }\na: { wait: 1s }\nb: { confirm: Again, after: ask }");

        assertThat(Runbook.of(plan, RunKind.DISASTER, "east"))
                .extracting(step -> step.name() + step.after())
                .containsExactly("ask[]", "drain lost site[ask]", "a[drain lost site]", "b[drain lost site]");
    }

    @Test
    void fixedHostsAndUnknownVariablesAreReportedOnce() {
        assertThat(problems("a: { command: [ssh, root@10.0.7.7], undo: nothing }"))
                .singleElement()
                .asString()
                .contains("steps.a", "a disaster cannot complete");
        assertThat(problems("a: { command: [ssh, jobs.east.example.com], undo: nothing }"))
                .singleElement()
                .asString()
                .contains("a disaster cannot complete");
        assertThat(problems("a: { command: [ssh, 10.1.1.10], undo: nothing }"))
                .singleElement()
                .asString()
                .contains("a failback");
        assertThat(problems("a: { command: [ssh, \"${source.db}\"], undo: nothing }"))
                .singleElement()
                .asString()
                .contains("sites.east.variables.db");
        assertThat(problems("a: { command: [ssh, 10.0.7.7], undo: nothing, only: [failover] }"))
                .isEmpty();
        assertThat(PlanReader.read(Path.of("../../docs/examples/drill.yaml")).problems())
                .isEmpty();
    }

    @Test
    void onlyADisasterIgnoresAFailedStepOfTheSourceSite() throws Exception {
        String steps = "a: { command: [\"false\", \"${source.app}\"], undo: nothing }";

        assertThat(run(RunKind.DISASTER, steps).parts())
                .extracting(DrillReport.PartTime::result)
                .containsExactly("done", "ignored");
        assertThat(run(RunKind.FAILOVER, steps).run().ending()).isEqualTo("put back");
        assertThat(run(RunKind.DISASTER, steps.replace("nothing", "nothing, only: disaster"))
                        .run()
                        .ending())
                .isEqualTo("put back");
    }

    @Test
    void aForcedDisasterAbandonsAStuckRunAndUndrainsItsTarget() throws Exception {
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Duration.ofSeconds(30))) {
            var editor = new ConfigEditor(new ConfigRepository(store), ConfigFiles.elsewhere(directory));
            var objects = ConfigFiles.objects("front.yaml", """
                    sites: { east: { addresses: ["10.0.1.5"] }, west: { addresses: ["10.1.1.5"] } }
                    listeners: { web: { bind: "0.0.0.0:8080" } }
                    hosts: { "*": { routes: [{ respond: { body: hello } }] } }
                    """);
            editor.apply(
                    new ConfigEditor.EditRequest(
                            objects, Set.of(), /* isWhole= */ true, /* base= */ null, /* force= */ false),
                    new ConfigEditor.Attribution(Instant.EPOCH.toString(), "tester", ""));
            var drills = new DrillCoordinator(
                    new DrillCoordinator.Environment(store, directory, "tester", List.of(), (_, _, _) -> {}, _ -> {}),
                    InstantSource.system());
            var plan = (PlanResult.Valid) read("move: { shift: 100% }");
            Path file = directory.resolve("plan.yaml");
            drills.run(RunKind.FAILOVER, plan, file, /* isForced= */ true);
            var stuck = new RunRecord(
                    0, "failback", "plan", "", "west", "east", Instant.EPOCH.toString(), "tester", null, null, "");
            long id = DrillRunner.inTurn(
                    store,
                    "gone",
                    InstantSource.system(),
                    turn -> new DrillStore(store).begin(turn, stuck, plan.text()));

            assertThatThrownBy(() -> drills.disaster(plan, file, "west", /* isForced= */ false))
                    .hasMessageContaining("add --force");
            assertThat(drills.disaster(plan, file, "west", /* isForced= */ true).succeeded())
                    .isTrue();

            assertThat(new DrillStore(store).run(id).orElseThrow().ending()).isEqualTo("failed");
            assertThat(ProxyConfigSnapshot.read(plan.plan(), store, directory)
                            .configuration()
                            .sites())
                    .filteredOn(site -> site.drain() != null)
                    .extracting(SiteConfig::name)
                    .containsExactly("west");
        }
    }

    private DrillReport run(RunKind kind, String steps) throws Exception {
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Duration.ofSeconds(30))) {
            var around =
                    new DrillCoordinator.Environment(store, directory, "tester", List.of(), (_, _, _) -> {}, _ -> {});
            return new DrillCoordinator(around, InstantSource.system())
                    .run(kind, (PlanResult.Valid) read(steps), directory.resolve("plan.yaml"), /* isForced= */ true);
        }
    }
}
