package io.headgate.sql.function.array;

import static io.headgate.sql.type.Types.ANYARRAY;
import static io.headgate.sql.type.Types.ANYNONARRAY;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.Accumulator;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The two forms of {@code array_agg}: of elements, and of arrays, which gain a dimension. */
final class ArrayAggregates {
    private ArrayAggregates() {}

    static void register(FunctionTableBuilder table) {
        table.function("array_agg", ANYNONARRAY).aggregateWithNulls(call -> new OfElements(call, new ArrayList<>()));
        table.function("array_agg", ANYARRAY).aggregateWithNulls(call -> new OfArrays(call, new ArrayList<>()));
    }

    private static void reserve(@Nullable Object value, FunctionArguments call) {
        call.context().reserve(8 + (value == null ? 0 : call.type(0).codec().heapBytes(value)));
    }

    private record OfElements(FunctionArguments call, List<@Nullable Object> elements) implements Accumulator {
        @Override
        public void add(@Nullable Object[] arguments) {
            ArrayValue.checkSize(elements.size() + 1L);
            reserve(arguments[0], call);
            elements.add(arguments[0]);
        }

        @Override
        public @Nullable Object result() {
            return elements.isEmpty() ? null : ArrayValue.of(elements);
        }
    }

    private record OfArrays(FunctionArguments call, List<@Nullable ArrayValue> arrays) implements Accumulator {
        @Override
        public void add(@Nullable Object[] arguments) {
            if (!(arguments[0] instanceof ArrayValue array)) {
                throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "cannot accumulate null arrays");
            }
            ArrayValue first = arrays.isEmpty() ? array : Objects.requireNonNull(arrays.getFirst());
            if (!array.dimensions().equals(first.dimensions())) {
                throw ArraySubscripts.subscriptError("cannot accumulate arrays of different dimensionality");
            }
            if (array.size() == 0) {
                throw ArraySubscripts.subscriptError("cannot accumulate empty arrays");
            }
            reserve(array, call);
            arrays.add(array);
        }

        @Override
        public @Nullable Object result() {
            return arrays.isEmpty() ? null : ArraySubscripts.stack(arrays);
        }
    }
}
