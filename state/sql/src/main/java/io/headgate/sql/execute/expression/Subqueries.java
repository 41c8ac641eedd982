package io.headgate.sql.execute.expression;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.execute.runtime.EqualityKeys;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.KeyTable;
import io.headgate.sql.execute.runtime.Memo;
import io.headgate.sql.execute.runtime.MemoryAccount;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.OuterBinding;
import io.headgate.sql.execute.runtime.RowBuffer;
import io.headgate.sql.execute.runtime.RowReader;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.execute.runtime.Rows;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Evaluators of subqueries. */
public final class Subqueries {
    private Subqueries() {}

    /**
     * A compiled subquery.
     *
     * @param memo null if it is correlated and volatile, and must run every time
     */
    public record Source(
            Operator operator,
            RowShape shape,
            OuterBinding binding,
            @Nullable Memo memo) {
        <T extends @Nullable Object> T compute(
                @Nullable Object[] row, Execution execution, Function<MemoryAccount, T> function) {
            binding.bind(row, execution);
            if (memo != null) {
                return memo.get(execution, function);
            }
            var memory = new MemoryAccount(execution);
            T result = function.apply(memory);
            memory.releaseAll();
            return result;
        }
    }

    /**
     * The comparison of {@code ANY} or {@code ALL}.
     *
     * @param binding makes the columns of a row of the subquery available to the condition, which gets the outer row
     */
    public record RowTest(OuterBinding binding, Evaluator condition) {}

    public static Evaluator scalar(Source source) {
        return (row, execution) -> source.<@Nullable Object>compute(row, execution, memory -> {
            try (var reader = new RowReader(source.operator(), execution)) {
                @Nullable Object[] first = reader.next();
                if (first != null && reader.next() != null) {
                    throw new SqlException(
                            SqlState.CARDINALITY_VIOLATION,
                            "more than one row returned by a subquery used as an expression");
                }
                if (first == null) {
                    return null;
                }
                memory.reserve(Rows.roughBytes(first));
                return first[0];
            }
        });
    }

    public static Evaluator exists(Source source) {
        return (row, execution) -> source.compute(row, execution, _ -> {
            try (var reader = new RowReader(source.operator(), execution)) {
                return reader.next() != null;
            }
        });
    }

    public static Evaluator array(Source source, DataType type, boolean isMultidimensional) {
        return (row, execution) -> source.compute(row, execution, memory -> {
            List<@Nullable Object> elements = new ArrayList<>();
            RowReader.forEach(source.operator(), execution, each -> {
                memory.reserve(source.shape().heapBytes(each));
                elements.add(each[0]);
            });
            if (isMultidimensional) {
                elements.forEach(Subqueries::requireElements);
            }
            return Containers.array(elements, type, isMultidimensional, execution);
        });
    }

    private static void requireElements(@Nullable Object array) {
        if (array == null) {
            throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "cannot accumulate null arrays");
        }
        if (((ArrayValue) array).size() == 0) {
            throw new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, "cannot accumulate empty arrays");
        }
    }

    /** Returns {@code ANY} or {@code ALL} over the rows of a subquery. */
    public static Evaluator quantified(Source source, RowTest test, boolean isAll) {
        Memo memo = source.memo();
        return (row, execution) -> {
            source.binding().bind(row, execution);
            Operator rows = memo == null
                    ? source.operator()
                    : _ -> memo.get(
                                    execution,
                                    memory -> new RowBuffer(source.operator(), source.shape(), execution, memory))
                            .read();
            return quantify(rows, test, !isAll, row, execution);
        };
    }

    private static @Nullable Boolean quantify(
            Operator rows, RowTest test, boolean decisive, @Nullable Object[] row, Execution execution) {
        boolean hasNull = false;
        try (var reader = new RowReader(rows, execution)) {
            for (@Nullable Object[] each = reader.next(); each != null; each = reader.next()) {
                execution.checkCancelled();
                test.binding().bind(each, execution);
                Object result = test.condition().evaluate(row, execution);
                if (result == null) {
                    hasNull = true;
                } else if ((Boolean) result == decisive) {
                    return decisive;
                }
            }
        }
        return hasNull ? null : !decisive;
    }

    private record HashedRows(KeyTable complete, KeyTable withNulls) {}

    /** Returns {@code IN} over a hash table of the rows of a subquery. */
    public static Evaluator hashed(Source source, EqualityKeys keys) {
        return (row, execution) -> {
            HashedRows rows = source.compute(row, execution, memory -> hash(source, keys, execution, memory));
            if (rows.complete().size() + rows.withNulls().size() == 0) {
                return false;
            }
            @Nullable Object[] key = new Object[keys.outer().length];
            if (Evaluator.into(key, keys.outer(), row, execution)) {
                if (rows.complete().find(key) != KeyTable.ABSENT) {
                    return true;
                }
            } else if (mayMatch(rows.complete(), key, keys.shape(), execution)) {
                return null;
            }
            return mayMatch(rows.withNulls(), key, keys.shape(), execution) ? null : false;
        };
    }

    private static HashedRows hash(Source source, EqualityKeys keys, Execution execution, MemoryAccount memory) {
        var rows = new HashedRows(new KeyTable(keys.shape(), memory), new KeyTable(keys.shape(), memory));
        @Nullable Object[] key = new Object[keys.inner().length];
        RowReader.forEach(source.operator(), execution, each -> {
            boolean isComplete = Evaluator.into(key, keys.inner(), each, execution);
            (isComplete ? rows.complete() : rows.withNulls()).add(key);
        });
        return rows;
    }

    /** Returns whether a table has a key that differs from another only where one of them is null. */
    private static boolean mayMatch(KeyTable table, @Nullable Object[] key, RowShape shape, Execution execution) {
        for (int number = 0; number < table.size(); number++) {
            execution.checkCancelled();
            @Nullable Object[] left = key.clone();
            @Nullable Object[] right = table.key(number).clone();
            for (int i = 0; i < left.length; i++) {
                if (left[i] == null || right[i] == null) {
                    left[i] = null;
                    right[i] = null;
                }
            }
            if (shape.areEqual(left, right)) {
                return true;
            }
        }
        return false;
    }
}
