package io.headgate.autoscale.control;

import io.headgate.autoscale.control.ScalingDecision.Stage;
import io.headgate.autoscale.control.TargetCapacity.State;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares a target with its {@link CapacityFloor}. Immutable and sans-I/O.
 *
 * @param override the operator's manual override; null for none
 * @param isWhole whether all of the floor's load will arrive; otherwise that is an upper bound
 */
record CapacityAssessment(
        ScalingPlan plan,
        ScalingDecision decision,
        CapacityFloor floor,
        @Nullable ManualOverride override,
        boolean isWhole) {

    /** Returns the state before the floor applies: {@link State#PENDING} if the target only has to grow. */
    TargetCapacity expected() {
        TargetCapacity obstacle = obstacle();
        if (obstacle != null) {
            return obstacle;
        }
        if (decision.present() >= floor.size()) {
            return reached();
        }
        TargetCapacity limit = limit();
        String problem = decision.problem();
        if (limit == null && problem != null) {
            return result(
                    State.LIMITED,
                    sizes() + ", and its last change failed: " + problem,
                    "repair its actuator or replicas");
        }
        return limit == null ? result(State.PENDING, sizes(), reserveAdvice()) : limit;
    }

    private String reserveAdvice() {
        String advice = "to have the capacity in a disaster too, ";
        if (decision.held() != null) {
            return advice + "end the hold: " + decision.held();
        }
        if (!plan.config().reserve()) {
            return advice + "use reserve: true and a min-replicas above 0";
        }
        return decision.size() == 0
                ? advice + "use a min-replicas above 0"
                : "its reserve follows the load history, so check again after some minutes at this load";
    }

    /**
     * Returns the progress towards the floor, which the decision has.
     *
     * @param readyByNode the replicas that each of the site's nodes would send clients to
     */
    TargetCapacity progress(Map<String, Integer> readyByNode) {
        TargetCapacity obstacle = obstacle();
        if (obstacle != null) {
            return obstacle;
        }
        String why = "see headgate why scaling " + plan.name();
        if (decision.present() < floor.size()) {
            String problem = decision.problem();
            // A new floor clears earlier failures, so this one is of the attempt to reach it.
            return problem != null && decision.failures() > 0
                    ? result(
                            State.BLOCKED,
                            sizes() + ", and cannot grow: " + problem,
                            "repair its actuator or replicas; " + why)
                    : result(State.PENDING, sizes() + actuatorProblem(), why);
        }
        for (Map.Entry<String, Integer> node : readyByNode.entrySet()) {
            if (node.getValue() < floor.size()) {
                return result(
                        State.PENDING,
                        "needs " + amount(floor.size()) + " at " + site() + ", and " + node.getKey() + " has "
                                + node.getValue() + " healthy" + actuatorProblem(),
                        "see headgate status on " + node.getKey());
            }
        }
        return reached();
    }

    private String actuatorProblem() {
        return Objects.requireNonNullElse(decision.blockers(), List.<ScalingBlocker>of()).stream()
                .filter(blocker -> blocker.hasCause(ScalingBlocker.Cause.ACTUATOR))
                .map(blocker -> ": " + blocker.detail())
                .collect(Collectors.joining());
    }

    /** Returns why waiting would not help; null if it may. */
    private @Nullable TargetCapacity obstacle() {
        if (decision.size() < floor.size() && plan.isAdvice()) {
            return result(State.LIMITED, sizes() + ", and its actuator is advise", "scale it yourself");
        }
        if (decision.size() < floor.size() && decision.stage() == Stage.STOPPED) {
            return decision.autoscaler() == null
                    ? result(
                            stateAt(decision.size()),
                            sizes() + ", and its autoscaling is paused",
                            "run headgate scale resume " + plan.name())
                    : result(
                            State.LIMITED,
                            sizes() + ", and " + decision.autoscaler(),
                            "raise that autoscaler's minimum");
        }
        return null;
    }

    /** Returns why the floor's size is too small, or will not last; null if neither applies. */
    private @Nullable TargetCapacity limit() {
        if (floor.needed() > floor.size()) {
            return result(
                    stateAt(floor.size()),
                    "needs " + amount(floor.needed()) + " at " + site() + ", and its maximum is " + floor.size(),
                    "raise scaling." + plan.name() + (plan.config().isResized() ? ".sizes" : ".max-replicas"));
        }
        if (override != null && override.size() < floor.size() && !override.isOver(floor.untilMillis())) {
            return result(
                    State.LIMITED,
                    "needs " + amount(floor.size()) + " at " + site() + ", but will shrink to " + override.size()
                            + " after the drill, because " + override.by() + " has set that size until "
                            + override.until(),
                    "run headgate scale release " + plan.name());
        }
        return null;
    }

    private TargetCapacity reached() {
        TargetCapacity limit = limit();
        return limit == null ? result(State.READY, "has " + amount(decision.present()) + " at " + site(), "") : limit;
    }

    private State stateAt(int size) {
        return floor.load() > size && (isWhole || size == 0) ? State.BLOCKED : State.LIMITED;
    }

    private String sizes() {
        return "has " + amount(decision.present()) + " at " + site() + " and needs " + floor.size();
    }

    private String amount(int size) {
        return plan.config().isResized() ? "size " + size : size == 1 ? "1 replica" : size + " replicas";
    }

    private String site() {
        return String.valueOf(plan.config().site());
    }

    private TargetCapacity result(State state, String detail, String advice) {
        return new TargetCapacity(plan.name(), plan.config().pool(), state, detail, advice);
    }
}
