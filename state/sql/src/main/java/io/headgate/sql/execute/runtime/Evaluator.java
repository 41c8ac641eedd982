package io.headgate.sql.execute.runtime;

import org.jspecify.annotations.Nullable;

/** A compiled expression. */
@FunctionalInterface
public interface Evaluator {
    @Nullable
    Object evaluate(@Nullable Object[] row, Execution execution);

    /** Returns whether a condition is true, rather than false or null. */
    default boolean test(@Nullable Object[] row, Execution execution) {
        return evaluate(row, execution) instanceof Boolean value && value;
    }

    /** Evaluates several expressions, in order, into a new array. */
    static @Nullable Object[] all(Evaluator[] evaluators, @Nullable Object[] row, Execution execution) {
        @Nullable Object[] values = new Object[evaluators.length];
        into(values, evaluators, row, execution);
        return values;
    }

    /** Evaluates several expressions into an array. Returns whether none of the values is null. */
    static boolean into(
            @Nullable Object[] values, Evaluator[] evaluators, @Nullable Object[] row, Execution execution) {
        boolean isComplete = true;
        for (int i = 0; i < evaluators.length; i++) {
            Object value = evaluators[i].evaluate(row, execution);
            values[i] = value;
            isComplete &= value != null;
        }
        return isComplete;
    }
}
