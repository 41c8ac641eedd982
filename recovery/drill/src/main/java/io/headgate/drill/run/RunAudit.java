package io.headgate.drill.run;

import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.plan.StepGraph;
import io.headgate.drill.report.DrillReport.PartTime;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreCheck;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.ExpectedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the data stores that a run has steps for against the state in which it should have left them. */
public final class RunAudit {
    private RunAudit() {}

    /**
     * Returns the checks of a finished run.
     *
     * @param parts what the run has done
     * @param isDone false if the run was rolled back
     */
    public static List<DataStoreCheck> of(
            DrillRun run,
            List<RunbookStep> steps,
            List<PartTime> parts,
            boolean isDone,
            Map<String, DataStore> stores) {
        Set<String> done = parts.stream()
                .filter(part -> part.part().equals("act") && part.result().equals("done"))
                .map(PartTime::step)
                .collect(Collectors.toSet());
        List<DataStoreCheck> checks = new ArrayList<>();
        stores.forEach((name, store) -> {
            List<RunbookStep> its = steps.stream()
                    .filter(step -> name.equals(StepGraph.target(step)))
                    .toList();
            // Headgate's own store and etcd have no writer to fence and no standby to lose.
            if (!its.isEmpty() && !(run.plan().stores().get(name) instanceof DataStoreSpec.Headgate)) {
                List<StepAction> actions = its.stream()
                        .filter(step -> done.contains(step.name()))
                        .map(RunbookStep::action)
                        .toList();
                checks.addAll(audit(store, expected(run, actions, isDone)));
            }
        });
        return checks;
    }

    /** @param actions those that were done to one data store, in order */
    private static ExpectedState expected(DrillRun run, List<StepAction> actions, boolean isDone) {
        boolean isPromoted = isDone && actions.stream().anyMatch(StepAction.Promote.class::isInstance);
        boolean isRejoined = !actions.isEmpty() && actions.getLast() instanceof StepAction.Rejoin;
        return new ExpectedState(
                isPromoted ? run.to() : null,
                !isDone || isRejoined ? Set.of(run.from(), run.to()) : Set.of(),
                isDone && run.kind() == RunKind.DISASTER ? run.from() : null);
    }

    private static List<DataStoreCheck> audit(DataStore store, ExpectedState expected) {
        try {
            return store.audit(expected);
        } catch (DataStoreException e) {
            return List.of(new DataStoreCheck(
                    store.name(), "one-writer", DataStoreCheck.Result.UNKNOWN, String.valueOf(e.getMessage())));
        }
    }
}
