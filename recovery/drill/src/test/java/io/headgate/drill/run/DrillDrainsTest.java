package io.headgate.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.drill.DrillCoordinator;
import io.headgate.drill.plan.PlanReader;
import io.headgate.drill.plan.PlanResult;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.readiness.FailoverReadiness;
import io.headgate.drill.report.DrillReport;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.DrainOwner;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.telemetry.ReadinessFinding;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs drills against a site that other owners have drained too. */
class DrillDrainsTest {
    private static final ConfigEditor.Attribution SIGNATURE = new ConfigEditor.Attribution("", "tester", "");
    private static final PlanResult.Valid PLAN = (PlanResult.Valid)
            PlanReader.read("plan.yaml", "from: east\nto: west\nsteps: { move: { shift: 100% } }", Path.of("/"));

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(30));
    private final ConfigRepository shared = new ConfigRepository(store);
    private final ConfigEditor editor = new ConfigEditor(shared, ConfigFiles.elsewhere(Path.of("/")));

    @TempDir
    private Path directory = Path.of("");

    @BeforeEach
    void configure() {
        var objects = ConfigFiles.objects("front.yaml", """
                sites: { east: {}, west: {} }
                listeners: { web: { bind: "127.0.0.1:8080" } }
                hosts: { "*": { routes: [{ respond: { body: hello } }] } }
                """);
        editor.apply(
                new ConfigEditor.EditRequest(
                        objects, Set.of(), /* isWhole= */ true, /* base= */ null, /* force= */ false),
                SIGNATURE);
    }

    @AfterEach
    void stop() {
        store.close();
        member.close();
    }

    private void drain(String site, DrainOwner owner, @Nullable SiteDrain how) {
        editor.apply(List.of(new ConfigChange.Drain(site, how, owner)), /* force= */ false, SIGNATURE);
    }

    private Set<DrainOwner> owners(String site) {
        return shared.drains(shared.newest(), site).byOwner().keySet();
    }

    private DrillReport run(RunKind kind) throws Exception {
        return run(kind, PLAN);
    }

    private DrillReport run(RunKind kind, String steps) throws Exception {
        return run(kind, (PlanResult.Valid)
                PlanReader.read("plan.yaml", "from: east\nto: west\nsteps: " + steps, directory));
    }

    private DrillReport run(RunKind kind, PlanResult.Valid plan) throws Exception {
        return coordinator().run(kind, plan, directory.resolve("plan.yaml"), /* isForced= */ true);
    }

    private DrillCoordinator coordinator() {
        return new DrillCoordinator(
                new DrillCoordinator.Environment(store, directory, "tester", List.of(), (_, _, _) -> {}, _ -> {}),
                InstantSource.system());
    }

    private List<String> failbackFindings() {
        return FailoverReadiness.of(PLAN.plan(), RunKind.FAILBACK, "west", "east", store, directory).stream()
                .map(ReadinessFinding::id)
                .toList();
    }

    @Test
    void aSiteThatWasDrainedAutomaticallyBeforeADisasterRunStaysDrainedUntilTheFailback() throws Exception {
        drain("east", DrainOwner.AUTOMATIC, SiteDrain.AT_ONCE);
        assertThat(run(RunKind.DISASTER).succeeded()).isTrue();

        drain("east", DrainOwner.AUTOMATIC, null);
        drain("east", DrainOwner.PRACTICE, null);
        assertThat(owners("east")).containsExactly(DrainOwner.DRILL);
        assertThat(failbackFindings()).doesNotContain("site-drained");

        assertThat(run(RunKind.FAILBACK).succeeded()).isTrue();
        assertThat(owners("east")).isEmpty();
    }

    @Test
    void aFailbackDoesNotEndAnOperatorsDrain() throws Exception {
        drain("east", DrainOwner.OPERATOR, SiteDrain.AT_ONCE);
        assertThat(run(RunKind.FAILOVER).succeeded()).isTrue();
        assertThat(failbackFindings()).contains("site-drained");

        DrillReport forced = run(RunKind.FAILBACK);

        assertThat(forced.succeeded()).isFalse();
        assertThat(forced.run().why()).contains("east stays drained by an operator");
        assertThat(owners("east")).containsExactly(DrainOwner.OPERATOR, DrainOwner.DRILL);
    }

    @Test
    void aDisasterRunEndsEveryDrainOfTheSurvivor() throws Exception {
        drain("west", DrainOwner.OPERATOR, SiteDrain.AT_ONCE);
        drain("west", DrainOwner.DRILL, SiteDrain.AT_ONCE);

        assertThat(run(RunKind.DISASTER).succeeded()).isTrue();

        assertThat(owners("west")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{ a: { wait: 1s, only: failover } }", "{ a: { shift: 5% } }"})
    void aDisasterOwnsAFullDrainWhateverItsStepsAndAFailbackEndsIt(String steps) throws Exception {
        drain("east", DrainOwner.AUTOMATIC, SiteDrain.AT_ONCE);

        assertThat(run(RunKind.DISASTER, steps).succeeded()).isTrue();
        assertThat(shared.drains(shared.newest(), "east").byOwner())
                .isEqualTo(Map.of(DrainOwner.DRILL, SiteDrain.AT_ONCE));

        assertThat(run(RunKind.FAILBACK, steps).succeeded()).isTrue();
        assertThat(owners("east")).isEmpty();
    }

    @Test
    void theRollbackOfADisasterEndsItsOwnDrainButNotThatOfAnEarlierRun() throws Exception {
        String failing = "{ a: { shift: 100% }, b: { command: [/nonexistent], undo: nothing } }";

        assertThat(run(RunKind.DISASTER, failing).run().ending()).isEqualTo("put back");
        assertThat(owners("east")).isEmpty();

        run(RunKind.FAILOVER);
        assertThat(run(RunKind.DISASTER, failing).run().ending()).isEqualTo("put back");
        assertThat(owners("east")).containsExactly(DrainOwner.DRILL);
    }

    @Test
    void theRollbackOfADisasterDrainsItsTargetAgain() throws Exception {
        drain("west", DrainOwner.OPERATOR, SiteDrain.AT_ONCE);
        drain("west", DrainOwner.DRILL, SiteDrain.AT_ONCE);

        run(RunKind.DISASTER, "{ a: { command: [/nonexistent], undo: nothing } }");

        assertThat(owners("east")).isEmpty();
        assertThat(owners("west")).containsExactly(DrainOwner.OPERATOR, DrainOwner.DRILL);
    }

    /** The entries are those of release 0.3.0, whose runner died after the first step. */
    @Test
    void aDisasterOfAnEarlierReleaseContinuesWhereItStopped() throws Exception {
        store.put(Bytes.of("/headgate/drill/active"), Bytes.of("1"));
        store.put(Bytes.of("/headgate/drill/runs/0000000001"), Bytes.of("""
                {"id":1,"kind":"disaster","plan":"plan","file":"/plan.yaml","from":"east","to":"west",\
                "begun":"2026-01-01T00:00:00Z","by":"me","ended":null,"ending":null,"why":"","forced":false}"""));
        store.put(Bytes.of("/headgate/drill/texts/0000000001"), Bytes.of("""
                from: east
                to: west
                steps: { once: { command: [/nonexistent], undo: nothing }, move: { shift: 100% } }
                """));
        var done = new RunStateMachine.Input.Ended("once", StepPhase.ACT, 1, new StepOutcome.Done(""));
        DrillRunner.inTurn(store, "old", InstantSource.system(), lease -> {
            DrillStore.append(lease, 1, RunJournalEntry.of(1, 0, new RunStateMachine.Input.Taken("old", 1)), null);
            DrillStore.append(lease, 1, RunJournalEntry.of(2, 0, done), null);
            return lease;
        });

        assertThat(coordinator().resume().run().ending()).isEqualTo("done");
        assertThat(owners("east")).containsExactly(DrainOwner.DRILL);
    }
}
