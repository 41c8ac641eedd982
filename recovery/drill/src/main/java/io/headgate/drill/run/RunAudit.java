package io.headgate.drill.run;

import io.headgate.drill.plan.Action;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.Step;
import io.headgate.drill.plan.StepGraph;
import io.headgate.drill.report.DrillReport.PartTime;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.ExpectedState;
import io.headgate.failover.StoreCheck;
import io.headgate.failover.StoreSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the data stores that a run has steps for against the state in which it should have left them. */
public final class RunAudit {
    private RunAudit() {}

    /**
     * @param parts what the run has done
     * @param isDone false if the run was rolled back
     */
    public static List<StoreCheck> of(
            Run run, List<Step> steps, List<PartTime> parts, boolean isDone, Map<String, DataStore> stores) {
        Set<String> done = parts.stream()
                .filter(part -> part.part().equals("act") && part.result().equals("done"))
                .map(PartTime::step)
                .collect(Collectors.toSet());
        List<StoreCheck> checks = new ArrayList<>();
        stores.forEach((name, store) -> {
            List<Step> its = steps.stream()
                    .filter(step -> name.equals(StepGraph.target(step)))
                    .toList();
            // Headgate's own store and etcd have no writer to fence and no standby to lose.
            if (!its.isEmpty() && !(run.plan().stores().get(name) instanceof StoreSpec.Headgate)) {
                List<Action> actions = its.stream()
                        .filter(step -> done.contains(step.name()))
                        .map(Step::action)
                        .toList();
                checks.addAll(audit(store, expected(run, actions, isDone)));
            }
        });
        return checks;
    }

    /** @param actions those that were done to one data store, in order */
    private static ExpectedState expected(Run run, List<Action> actions, boolean isDone) {
        boolean isPromoted = isDone && actions.stream().anyMatch(Action.Promote.class::isInstance);
        boolean isRejoined = !actions.isEmpty() && actions.getLast() instanceof Action.Rejoin;
        return new ExpectedState(
                isPromoted ? run.to() : null,
                !isDone || isRejoined ? Set.of(run.from(), run.to()) : Set.of(),
                isDone && run.kind() == RunKind.DISASTER ? run.from() : null);
    }

    private static List<StoreCheck> audit(DataStore store, ExpectedState expected) {
        try {
            return store.audit(expected);
        } catch (DataStoreException e) {
            return List.of(new StoreCheck(
                    store.name(), "one-writer", StoreCheck.Result.UNKNOWN, String.valueOf(e.getMessage())));
        }
    }
}
