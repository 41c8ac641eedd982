package io.headgate.drill.readiness;

import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.run.DrillRun;
import io.headgate.drill.run.Runbook;
import io.headgate.drill.run.StepTask;
import io.headgate.drill.run.TargetCheck;
import io.headgate.drill.run.TargetPreparation;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.store.Store;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks again that a planned run's target can serve, because the readiness checks may be hours old. The steps that
 * move clients wait for that instead. Thread-safe; blocks.
 *
 * @param folder of the plan's file
 * @param isForced whether the checks are omitted
 */
public record TargetRecheck(Store store, Path folder, boolean isForced) implements TargetCheck {
    @Override
    public @Nullable String before(StepTask task) {
        StepAction action = task.step().action();
        boolean changesWriter = action instanceof StepAction.Fence || action instanceof StepAction.Promote;
        boolean isCustom = action instanceof StepAction.Command || action instanceof StepAction.Call;
        if (!applies(task.run()) || !(changesWriter || isCustom)) {
            return null;
        }
        List<RunbookStep> earlier = earlierSteps(task);
        if (earlier.stream().noneMatch(Runbook::mayAffectClients)) {
            return problem(task, NodeReport.all(store));
        }
        if (!changesWriter || earlier.stream().anyMatch(step -> step.action() instanceof StepAction.Promote)) {
            return null;
        }
        // An earlier step may have stopped the endpoints on purpose.
        return describe(
                task.run(),
                ServingReadiness.of(_ -> false, _ -> false, task.run().to(), NodeReport.all(store)));
    }

    @Override
    public @Nullable String problem(StepTask task, List<NodeReport> nodes) {
        DrillRun run = task.run();
        if (!applies(run)) {
            return null;
        }
        List<RunbookStep> steps = Runbook.of(run);
        var remaining = new TargetPreparation(steps.subList(earlierSteps(task).size(), steps.size()));
        ProxyConfigSnapshot config = ProxyConfigSnapshot.read(run.plan(), store, folder);
        return describe(run, FailoverReadiness.serving(run.plan(), remaining, run.to(), config, nodes));
    }

    /** A disaster has no better site, and the node of a configuration file does not report to the store. */
    private boolean applies(DrillRun run) {
        return !isForced && run.kind() != RunKind.DISASTER && run.plan().configuration() == null;
    }

    private static List<RunbookStep> earlierSteps(StepTask task) {
        return Runbook.of(task.run()).stream()
                .takeWhile(step -> !step.name().equals(task.step().name()))
                .toList();
    }

    private static @Nullable String describe(DrillRun run, List<ReadinessFinding> findings) {
        String reasons = findings.stream()
                .filter(finding -> finding.severity() == Severity.CRITICAL)
                .map(finding -> finding.subject() + ": " + finding.message() + " (" + finding.expected() + ")")
                .collect(Collectors.joining("; "));
        return reasons.isEmpty() ? null : run.to() + " cannot take over: " + reasons;
    }
}
