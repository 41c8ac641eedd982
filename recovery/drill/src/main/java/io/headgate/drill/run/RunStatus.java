package io.headgate.drill.run;

import io.headgate.drill.plan.PlanReader;
import io.headgate.drill.plan.PlanResult;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.report.RunRecord;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.store.Store;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The status of the drill run in progress, and of each of its steps.
 *
 * @param runner who carries it out; null: nobody does, and somebody has to go on with it
 * @param isForward whether it goes on; if not, everything is put back
 * @param isCommitted whether it can still be put back
 * @param why the direction was changed last; empty if it never was
 * @param steps in their order; none of a rehearsal
 */
public record RunStatus(
        RunRecord run,
        @Nullable String runner,
        boolean isForward,
        boolean isCommitted,
        String why,
        List<StepStatus> steps) {
    /**
     * A step.
     *
     * @param state such as {@code doing, failed 2 times}
     * @param words what was said of it last
     * @param canBeSkipped whether somebody may say now that it does not matter
     */
    public record StepStatus(String step, String state, int attempt, String words, boolean canBeSkipped) {}

    public RunStatus {
        steps = List.copyOf(steps);
    }

    /** Describes whether the run can be rolled back. Only a runner notices the new primary's first write. */
    public String describeRollback() {
        if (isCommitted) {
            return "rollback is no longer possible";
        }
        return "rollback is still possible" + (runner == null ? ", unless a new primary has accepted a write" : "");
    }

    /** Empty if no run is under way. */
    public static Optional<RunStatus> of(Store store) {
        var drills = new DrillStore(store);
        return drills.active().map(run -> of(run, drills, LeaderLease.holder(store, DrillRunner.TURN)));
    }

    /**
     * The site at which a rehearsal is under way, with words that say so. Empty if there is none; one whose process was
     * killed is over, whatever the store still has of it.
     */
    public static Map<String, String> rehearsed(Store store) {
        return new DrillStore(store)
                .active()
                .filter(run -> run.kind().equals(RunKind.REHEARSAL.word()))
                .filter(_ -> LeaderLease.holder(store, DrillRunner.TURN) != null)
                .map(run -> Map.of(
                        run.to(), "site " + run.to() + " is rehearsing " + run.plan() + " (drill " + run.id() + ")"))
                .orElse(Map.of());
    }

    /** Returns the times of the steps that have started so far; none for a rehearsal. */
    public RunTimeline timeline(DrillStore drills) {
        List<RunbookStep> runbook = runbook(run, drills);
        return runbook == null
                ? new RunTimeline(List.of(), List.of())
                : RunTimeline.of(runbook, drills.journal(run.id()));
    }

    /** Returns null for a rehearsal, and for a plan that this release cannot read. */
    private static @Nullable List<RunbookStep> runbook(RunRecord run, DrillStore drills) {
        PlanResult read =
                PlanReader.read(run.file(), drills.text(run.id()), Path.of("").toAbsolutePath());
        if (run.kind().equals(RunKind.REHEARSAL.word()) || !(read instanceof PlanResult.Valid valid)) {
            return null;
        }
        return Runbook.of(DrillRun.of(run, valid.plan()));
    }

    private static RunStatus of(RunRecord run, DrillStore drills, @Nullable String runner) {
        List<RunbookStep> runbook = runbook(run, drills);
        if (runbook == null) {
            return new RunStatus(run, runner, /* isForward= */ true, /* isCommitted= */ false, "", List.of());
        }
        var machine = new RunStateMachine(runbook);
        for (RunJournalEntry entry : drills.journal(run.id())) {
            List<RunStateMachine.Effect> _ = machine.step(entry.input(), entry.millis());
        }
        return new RunStatus(run, runner, !machine.isBack(), machine.isCommitted(), machine.why(), machine.views());
    }
}
