package io.headgate.cli.coordination;

import io.headgate.cli.coordination.ObjectDefinition.Formula;
import io.headgate.cli.coordination.ObjectDefinition.Operation;
import io.headgate.cli.coordination.expression.CelExpression.Comparison;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Records which guards and limits of an object a search has reached, to detect a search that found nothing because it
 * never came near the behaviour in question. Confined to one thread.
 */
final class SearchCoverage {
    private static final String ADVICE = " Use smaller numbers, or raise states.";

    private static final Comparator<Condition> BY_POSITION = Comparator.comparing(
                    (Condition condition) -> condition.formula().source().at())
            .thenComparingInt(condition -> condition.comparison().offset());

    private record Condition(Formula formula, Comparison comparison) {
        String describe() {
            return formula.place(comparison.offset()) + ": the comparison " + comparison.operator();
        }
    }

    /** The smallest distance between the operands of a comparison, and the largest step by which it has shrunk. */
    private record Approach(double nearest, double step) {
        Approach then(Approach next) {
            return next.nearest < nearest ? new Approach(next.nearest, Math.max(step, nearest - next.nearest)) : this;
        }

        boolean isUnfinished() {
            return step > 0 && nearest > step;
        }
    }

    private final Set<String> accepted = new HashSet<>();
    private final Set<String> rejected = new HashSet<>();
    private final Map<Condition, Set<Boolean>> outcomes = new TreeMap<>(BY_POSITION);
    private final Map<Condition, Approach> approaches = new TreeMap<>(BY_POSITION);

    void accepted(Operation operation) {
        accepted.add(operation.name());
    }

    void rejected(Operation operation) {
        rejected.add(operation.name());
    }

    void comparedInOperation(Formula formula, Comparison comparison, boolean holds) {
        outcomes.computeIfAbsent(new Condition(formula, comparison), _ -> new HashSet<>())
                .add(holds);
    }

    void comparedInInvariant(Formula formula, Comparison comparison, double distance) {
        approaches.merge(new Condition(formula, comparison), new Approach(distance, 0), Approach::then);
    }

    /**
     * Reports the gaps of a search that found nothing.
     *
     * @param hasAllStates whether it started from every state that serial runs reach
     * @param doubts gets the gaps that make it inconclusive
     */
    void assess(ObjectDefinition object, boolean hasAllStates, Consumer<String> doubts, Consumer<String> warnings) {
        for (Operation operation : object.operations()) {
            Formula guard = operation.guard();
            if (!accepted.contains(operation.name())) {
                doubts.accept(operation.place() + ": never ran, because its guard was always false. Change the guard,"
                        + " the initial state or the parameters.");
            } else if (guard != null && !rejected.contains(operation.name())) {
                warnings.accept(guard.place() + ": the guard was never false.");
            }
        }
        if (hasAllStates) {
            return;
        }
        outcomes.forEach((condition, seen) -> {
            if (seen.size() == 1) {
                doubts.accept(condition.describe() + " was always " + seen.contains(true)
                        + ", so the search may not have reached this limit." + ADVICE);
            }
        });
        // A condition that did change may be the one that keeps the state away from an invariant's limit.
        boolean mayBeGuarded = outcomes.values().stream().anyMatch(seen -> seen.size() == 2);
        approaches.forEach((condition, approach) -> {
            if (approach.isUnfinished()) {
                (mayBeGuarded ? warnings : doubts)
                        .accept(condition.describe() + " came closer to its limit, but stayed "
                                + (long) approach.nearest() + " away." + ADVICE);
            }
        });
    }
}
