package io.headgate.cli.coordination;

import io.headgate.cli.coordination.ObjectDefinition.Formula;
import io.headgate.cli.coordination.ObjectDefinition.Operation;
import io.headgate.cli.coordination.expression.CelExpression.Comparison;
import io.headgate.cli.coordination.expression.CelExpression.Observer;
import io.headgate.cli.coordination.expression.TypeAdvice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Records which guards and limits of an object a search has reached, to detect a search that found nothing because it
 * never came near the behaviour in question. Confined to one thread.
 */
final class SearchCoverage {
    private static final Comparator<Condition> BY_POSITION = Comparator.comparing(
                    (Condition condition) -> condition.formula().source().at())
            .thenComparingInt(condition -> condition.comparison().offset());

    private record Condition(Formula formula, Comparison comparison) {
        String describe() {
            return formula.place(comparison.offset()) + ": the comparison " + comparison.operator();
        }
    }

    /**
     * One use of a comparison. Uses are kept apart, so that a value at its limit does not hide one that is far away.
     *
     * @param call the operation, its arguments and its process; empty in an invariant
     * @param turn counts the evaluations of the comparison within one of its expression, as in {@code all}
     */
    private record Use(String call, int turn) {}

    /** The outcomes of one use, and the distances between its operands. */
    private static final class Approach {
        private final Set<Boolean> outcomes = new HashSet<>();
        private double nearest = Double.POSITIVE_INFINITY;
        private double nearestSerially = Double.POSITIVE_INFINITY;

        /** The largest step by which the distance has shrunk. */
        private double step;

        /** The length of the shortest history that came nearest. */
        private int length;

        void record(boolean holds, double distance, boolean isSerial, int operations) {
            if (distance < nearest) {
                step = outcomes.isEmpty() ? 0 : Math.max(step, nearest - distance);
                nearest = distance;
                length = operations;
            } else if (distance == nearest) {
                length = Math.min(length, operations);
            }
            nearestSerially = isSerial ? Math.min(nearestSerially, distance) : nearestSerially;
            outcomes.add(holds);
        }

        boolean isUnfinished() {
            return step > 0 && nearest > step;
        }

        boolean usesMargin() {
            return nearest < nearestSerially && Double.isFinite(nearestSerially);
        }
    }

    /**
     * A comparison of an invariant that concurrency brought closer to its limit than any serial run did.
     *
     * @param length of the history that came nearest
     */
    record Margin(String description, int length) {}

    private final Set<String> accepted = new HashSet<>();
    private final Set<String> rejected = new HashSet<>();
    private final Map<Condition, Map<Use, Approach>> inOperations = new TreeMap<>(BY_POSITION);
    private final Map<Condition, Map<Use, Approach>> inInvariants = new TreeMap<>(BY_POSITION);

    /** The types of the operands of each test for equality; alike if they ever were. */
    private final Map<Condition, List<String>> operandTypes = new TreeMap<>(BY_POSITION);

    private final Map<Condition, Boolean> wasPresent = new TreeMap<>(BY_POSITION);
    private boolean hasConcurrency;

    void decided(Operation operation, boolean isAccepted) {
        (isAccepted ? accepted : rejected).add(operation.name());
    }

    void ranConcurrently() {
        hasConcurrency = true;
    }

    boolean hasConcurrency() {
        return hasConcurrency;
    }

    /** Returns the observer for one evaluation. Comparisons among the parameters alone are no limits. */
    Observer ofOperation(Formula formula, String call, Set<String> parameters) {
        return new Evaluation(formula, call) {
            @Override
            public void compared(Comparison comparison, boolean holds, double distance) {
                if (!parameters.containsAll(comparison.variables())) {
                    approach(inOperations, comparison).record(holds, distance, /* isSerial= */ true, 0);
                }
            }
        };
    }

    /** Returns the observer for one evaluation, after a history of this length. */
    Observer ofInvariant(Formula formula, boolean isSerial, int length) {
        return new Evaluation(formula, "") {
            @Override
            public void compared(Comparison comparison, boolean holds, double distance) {
                if (!comparison.isExtremum()) {
                    approach(inInvariants, comparison).record(holds, distance, isSerial, length);
                }
            }
        };
    }

    private abstract class Evaluation implements Observer {
        private final Formula formula;
        private final String call;
        private final Map<Integer, Integer> turns = new HashMap<>();

        Evaluation(Formula formula, String call) {
            this.formula = formula;
            this.call = call;
        }

        final Approach approach(Map<Condition, Map<Use, Approach>> all, Comparison comparison) {
            var use = new Use(call, turns.merge(comparison.offset(), 1, Integer::sum));
            return all.computeIfAbsent(new Condition(formula, comparison), _ -> new LinkedHashMap<>())
                    .computeIfAbsent(use, _ -> new Approach());
        }

        @Override
        public final void matched(Comparison comparison, String leftType, String rightType) {
            operandTypes.merge(
                    new Condition(formula, comparison),
                    List.of(leftType, rightType),
                    (earlier, now) -> leftType.equals(rightType) ? now : earlier);
        }

        @Override
        public final void lookedUp(Comparison comparison, boolean isPresent) {
            wasPresent.merge(new Condition(formula, comparison), isPresent, Boolean::logicalOr);
        }
    }

    /** Returns an error for each test for equality whose operands always had different types. */
    List<String> typeErrors() {
        var errors = new ArrayList<String>();
        operandTypes.forEach((condition, types) -> {
            if (!types.getFirst().equals(types.getLast())) {
                errors.add(condition.formula().place(condition.comparison().offset()) + ": "
                        + TypeAdvice.neverEqual(types.getFirst(), types.getLast()));
            }
        });
        return errors;
    }

    List<Margin> margins() {
        var margins = new ArrayList<Margin>();
        inInvariants.forEach((condition, uses) -> uses.values().stream()
                .filter(Approach::usesMargin)
                .max(Comparator.comparingInt(approach -> approach.length))
                .ifPresent(approach -> margins.add(new Margin(
                        condition.describe() + " stayed " + (long) approach.nearestSerially
                                + " away from its limit in serial runs, but only " + (long) approach.nearest
                                + " with concurrent operations.",
                        approach.length))));
        return margins;
    }

    /** Reports the operations and keys that a search never met. */
    void assessUse(ObjectDefinition object, Consumer<String> doubts, Consumer<String> warnings) {
        for (Operation operation : object.operations()) {
            Formula guard = operation.guard();
            if (!accepted.contains(operation.name())) {
                doubts.accept(operation.place() + ": never ran, because its guard was always false. Change the guard,"
                        + " the initial state or the parameters.");
            } else if (guard != null && !rejected.contains(operation.name())) {
                warnings.accept(guard.place() + ": the guard was never false.");
            }
        }
        wasPresent.forEach((condition, isPresent) -> {
            if (!isPresent) {
                warnings.accept(condition.formula().place(condition.comparison().offset())
                        + ": has was never true. Check the spelling of the key.");
            }
        });
    }

    /** Reports the limits that a search may have missed because it left out states. */
    void assessLimits(String advice, Consumer<String> doubts, Consumer<String> warnings) {
        inOperations.forEach((condition, uses) -> unreached(condition, uses)
                .ifPresent(gap -> doubts.accept(
                        condition.describe() + gap + ", so the search may not have reached this limit. " + advice)));
        // A condition that did change may be the one that keeps the state away from an invariant's limit.
        boolean mayBeGuarded = inOperations.entrySet().stream()
                .anyMatch(entry -> !entry.getKey().comparison().isExtremum() && hadBothOutcomes(entry.getValue()));
        inInvariants.forEach((condition, uses) -> uses.values().stream()
                .filter(approach -> approach.isUnfinished() && !approach.usesMargin())
                .findFirst()
                .ifPresent(approach -> (mayBeGuarded ? warnings : doubts)
                        .accept(condition.describe() + " came closer to its limit, but stayed "
                                + (long) approach.nearest + " away. " + advice)));
    }

    private static Optional<String> unreached(Condition condition, Map<Use, Approach> uses) {
        if (!condition.comparison().isExtremum() && !hadBothOutcomes(uses)) {
            return Optional.of(" was always " + uses.values().stream().anyMatch(use -> use.outcomes.contains(true)));
        }
        return uses.entrySet().stream()
                .filter(use ->
                        use.getValue().outcomes.size() == 1 && use.getValue().step > 0 && use.getValue().nearest > 0)
                .findFirst()
                .map(use -> " never changed its outcome for " + use.getKey().call());
    }

    private static boolean hadBothOutcomes(Map<Use, Approach> uses) {
        return uses.values().stream()
                        .flatMap(use -> use.outcomes.stream())
                        .distinct()
                        .count()
                == 2;
    }
}
