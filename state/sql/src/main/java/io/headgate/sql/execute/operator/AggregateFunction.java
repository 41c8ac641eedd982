package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.KeyTable;
import io.headgate.sql.execute.runtime.MemoryAccount;
import io.headgate.sql.execute.runtime.RowOrder;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.function.Accumulator;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.Expr;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A compiled call of an aggregate function, with its {@code FILTER}, {@code DISTINCT} and {@code ORDER BY}. */
public final class AggregateFunction {
    private static final long STATE_BYTES = 64;

    private final Expr.Call call;
    private final Evaluator[] inputs;
    private final @Nullable Evaluator filter;
    private final @Nullable Sorting sorting;

    /**
     * The sorting of a group's inputs before they are aggregated.
     *
     * @param direct the direct arguments of an ordered-set aggregate, over the group's keys
     */
    public record Sorting(RowOrder order, RowShape shape, boolean isDistinct, List<Evaluator> direct) {}

    /** Creates a call whose inputs are the aggregated arguments, followed by any other keys of the order. */
    public AggregateFunction(
            Expr.Call call, Evaluator[] inputs, @Nullable Evaluator filter, @Nullable Sorting sorting) {
        this.call = call;
        this.inputs = inputs.clone();
        this.filter = filter;
        this.sorting = sorting;
    }

    /** Returns an array for {@link #evaluate}. */
    @Nullable
    Object[] newInputs() {
        return new Object[inputs.length];
    }

    /** Evaluates the inputs for a row, and returns whether the row is aggregated. */
    boolean evaluate(@Nullable Object[] values, @Nullable Object[] row, Execution execution) {
        if (filter != null && !filter.test(row, execution)) {
            return false;
        }
        return Evaluator.into(values, inputs, row, execution) || !isSkipped(values);
    }

    private boolean isSkipped(@Nullable Object[] values) {
        if (call.body() instanceof FunctionBody.Aggregate aggregate && aggregate.skipsNulls()) {
            for (int i = 0; i < call.arguments().size(); i++) {
                if (values[i] == null) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the state for one group, which has these keys. */
    Accumulator start(@Nullable Object[] keys, Execution execution, MemoryAccount memory) {
        memory.reserve(STATE_BYTES);
        return sorting == null ? plain(memory) : new Sorted(sorting, keys, execution, memory);
    }

    private Accumulator plain(MemoryAccount memory) {
        return ((FunctionBody.Aggregate) call.body())
                .factory()
                .apply(new FunctionArguments(
                        call.types(), new Object[call.arguments().size()], memory));
    }

    /** Collects the inputs, and aggregates them when the result is wanted. */
    private final class Sorted implements Accumulator {
        private final Sorting sorting;
        private final @Nullable Object[] keys;
        private final Execution execution;
        private final MemoryAccount memory;
        private final List<@Nullable Object[]> rows = new ArrayList<>();
        private final @Nullable KeyTable seen;

        Sorted(Sorting sorting, @Nullable Object[] keys, Execution execution, MemoryAccount memory) {
            this.sorting = sorting;
            this.keys = keys;
            this.execution = execution;
            this.memory = memory;
            seen = sorting.isDistinct() ? new KeyTable(sorting.shape(), memory) : null;
        }

        @Override
        public void add(@Nullable Object[] values) {
            if (seen == null) {
                memory.reserve(sorting.shape().heapBytes(values));
                rows.add(values.clone());
            } else if (seen.add(values)) {
                rows.add(seen.key(seen.size() - 1));
            }
        }

        @Override
        public @Nullable Object result() {
            sorting.order().sort(rows, execution);
            if (call.body() instanceof FunctionBody.OrderedSet body) {
                @Nullable Object[] direct = Evaluator.all(sorting.direct().toArray(Evaluator[]::new), keys, execution);
                return body.apply(new FunctionArguments(call.types(), direct, memory), rows, sorting.order());
            }
            Accumulator accumulator = plain(memory);
            @Nullable Object[] arguments = new Object[call.arguments().size()];
            for (@Nullable Object[] row : rows) {
                execution.checkCancelled();
                System.arraycopy(row, 0, arguments, 0, arguments.length);
                accumulator.add(arguments);
            }
            return accumulator.result();
        }
    }
}
