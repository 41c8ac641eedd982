package io.headgate.sql.function;

import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of a function. Stateless. The caller applies {@link FunctionSignature#isStrict}, so a strict
 * function never sees null.
 */
public sealed interface FunctionBody {
    /** A function of one argument that is never null. It needs no context, and is the cheapest to call. */
    non-sealed interface Unary<A> extends FunctionBody {
        @Nullable
        Object apply(A value);
    }

    /** Like {@link Unary}, with two arguments. */
    non-sealed interface Binary<A, B> extends FunctionBody {
        @Nullable
        Object apply(A left, B right);
    }

    /** Any function that returns one value. */
    non-sealed interface General extends FunctionBody {
        @Nullable
        Object apply(FunctionArguments arguments);
    }

    /** A function that returns a set, lazily if it can be large. A row with several columns is a {@link RowValue}. */
    non-sealed interface SetReturning extends FunctionBody {
        Iterator<? extends @Nullable Object> apply(FunctionArguments arguments);
    }

    /**
     * An aggregate function.
     *
     * @param factory gets the types and the context, but no values
     * @param skipsNulls whether a row with a null argument is left out
     */
    record Aggregate(Function<FunctionArguments, Accumulator> factory, boolean skipsNulls) implements FunctionBody {}

    /** An ordered-set or hypothetical-set aggregate. */
    non-sealed interface OrderedSet extends FunctionBody {
        /**
         * Computes the result for one group.
         *
         * @param direct the values of the direct arguments; its types continue with those of the aggregated ones
         * @param rows the aggregated arguments of all rows, including nulls, sorted by {@code order}
         */
        @Nullable
        Object apply(FunctionArguments direct, List<@Nullable Object[]> rows, Comparator<@Nullable Object[]> order);
    }

    /** A window function, which the executor implements. */
    enum Window implements FunctionBody {
        ROW_NUMBER,
        RANK,
        DENSE_RANK,
        PERCENT_RANK,
        CUME_DIST,
        NTILE,
        LAG,
        LEAD,
        FIRST_VALUE,
        LAST_VALUE,
        NTH_VALUE
    }

    /**
     * A comparison operator of a B-tree operator family. The planner can use it for indexes and joins.
     *
     * @param order null if both operands have one type, whose codec compares them
     */
    record Comparison(ComparisonOperator operator, @Nullable CrossTypeOrder order) implements FunctionBody {}

    /** Compares values of two different types. */
    interface CrossTypeOrder {
        int compare(Object left, Object right, FunctionContext context);
    }
}
