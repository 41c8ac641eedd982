package io.headgate.sql.execute.runtime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import org.jspecify.annotations.Nullable;

/** A compiled expression. */
@FunctionalInterface
public interface Evaluator {
    /** The most bytes in the columns of a row or the arguments of a call, which no memory limit counts. */
    long MAX_ROW_BYTES = 2L * SqlLimits.MAX_CONTAINER_BYTES;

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
        long bytes = 0;
        for (int i = 0; i < evaluators.length; i++) {
            Object value = evaluators[i].evaluate(row, execution);
            values[i] = value;
            isComplete &= value != null;
            // The first values are bounded by their own limits, so short lists need no check.
            if (i >= 4 && (bytes += Rows.roughBytesOf(value)) > MAX_ROW_BYTES) {
                throw new SqlException(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "the values of a row or a call take more than " + MAX_ROW_BYTES + " bytes");
            }
        }
        return isComplete;
    }
}
