package io.headgate.drill.run;

import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.StepAction;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Determines whether a run's own steps may start what is down at the target when the run begins. Headgate cannot know
 * what a command, a call or an operator does, so such a run starts with a warning, and the step that needs the target
 * checks it again. Immutable and sans-I/O.
 *
 * @param steps in the order of {@link Runbook#of}
 */
public record TargetPreparation(List<RunbookStep> steps) {
    /** Returns whether a step may start endpoints before the first clients move. */
    public boolean mayStartEndpoints() {
        return before(TargetPreparation::movesClients).anyMatch(TargetPreparation::mayStartAnything);
    }

    /** Returns whether a promotion precedes the first move, which can make running endpoints healthy. */
    public boolean promotesFirst() {
        return before(TargetPreparation::movesClients).anyMatch(StepAction.Promote.class::isInstance);
    }

    /** Returns whether a step may start a data store's standby or fencing agent before its promotion. */
    public boolean mayStartStandby(String store) {
        return before(new StepAction.Promote(store)::equals).anyMatch(TargetPreparation::mayStartAnything);
    }

    /** Returns whether a data store's fence is followed by its promotion, with no step that may start the standby. */
    boolean needsStandbyAtFence(String store) {
        var promotion = new StepAction.Promote(store);
        return steps.stream().map(RunbookStep::action).anyMatch(promotion::equals)
                && before(promotion::equals)
                        .dropWhile(action -> !action.equals(new StepAction.Fence(store)))
                        .noneMatch(TargetPreparation::mayStartAnything);
    }

    private Stream<StepAction> before(Predicate<StepAction> isGoal) {
        return steps.stream()
                .filter(step -> !step.name().equals(Runbook.PRESUMED_GONE))
                .map(RunbookStep::action)
                .takeWhile(isGoal.negate());
    }

    private static boolean movesClients(StepAction action) {
        return action instanceof StepAction.Drain || action instanceof StepAction.Shift;
    }

    private static boolean mayStartAnything(StepAction action) {
        return action instanceof StepAction.Command
                || action instanceof StepAction.Call
                || action instanceof StepAction.Confirm;
    }
}
