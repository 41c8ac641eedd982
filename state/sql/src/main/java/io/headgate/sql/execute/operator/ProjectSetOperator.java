package io.headgate.sql.execute.operator;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowProducer;
import io.headgate.sql.execute.runtime.RowReader;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.execute.runtime.Rows;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.RowValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Appends the results of set-returning calls, and optionally their ordinal number, to each input row. */
public record ProjectSetOperator(Operator input, List<SetSource> sources, boolean hasOrdinality) implements Operator {
    /** Starts a set for one input row. */
    @FunctionalInterface
    public interface SetEvaluator {
        Iterator<? extends @Nullable Object> start(@Nullable Object[] row, Execution execution);

        /** Returns the set of a call of a set-returning function. */
        static SetEvaluator ofCall(Expr.Call call, FunctionBody.SetReturning body, Evaluator[] arguments) {
            return (row, execution) -> {
                @Nullable Object[] values = new Object[arguments.length];
                if (!Evaluator.into(values, arguments, row, execution)
                        && call.function().isStrict()) {
                    return Collections.emptyIterator();
                }
                return body.apply(new FunctionArguments(call.types(), values, execution.context()));
            };
        }

        /** Returns the set that has only the value of an expression. */
        static SetEvaluator ofValue(Evaluator value) {
            return (row, execution) -> Collections.<@Nullable Object>singletonList(value.evaluate(row, execution))
                    .iterator();
        }
    }

    /** A set, and the columns that it fills: its values, or with {@code expandsRow} their fields. */
    public record SetSource(SetEvaluator evaluator, List<DataType> columns, boolean expandsRow) {}

    @Override
    public RowSource open(Execution execution) {
        return new Run(execution);
    }

    private final class Run extends RowProducer {
        private final RowReader reader = new RowReader(input, execution);
        private final int added =
                sources.stream().mapToInt(source -> source.columns().size()).sum() + (hasOrdinality ? 1 : 0);
        private final List<Iterator<? extends @Nullable Object>> sets = new ArrayList<>();
        private @Nullable Object[] current = {};
        private long ordinal;

        Run(Execution execution) {
            super(execution);
        }

        @Override
        protected @Nullable Object @Nullable [] next() {
            @Nullable Object[] result = advance();
            while (result == null) {
                execution.checkCancelled();
                @Nullable Object[] row = reader.next();
                if (row == null) {
                    return null;
                }
                current = row;
                ordinal = 0;
                sets.clear();
                sources.forEach(source -> sets.add(source.evaluator().start(row, execution)));
                result = advance();
            }
            return result;
        }

        /** Returns the next row for the current input row; null once all sets are exhausted. */
        private @Nullable Object @Nullable [] advance() {
            @Nullable Object[] result = Rows.widen(current, added);
            boolean hasValue = false;
            int position = current.length;
            for (int i = 0; i < sets.size(); i++) {
                SetSource source = sources.get(i);
                if (sets.get(i).hasNext()) {
                    hasValue = true;
                    store(sets.get(i).next(), source, result, position);
                }
                position += source.columns().size();
            }
            if (hasOrdinality) {
                result[result.length - 1] = ++ordinal;
            }
            return hasValue ? result : null;
        }

        @Override
        public void close() {
            reader.close();
        }
    }

    private static void store(@Nullable Object value, SetSource source, @Nullable Object[] result, int position) {
        if (!source.expandsRow()) {
            result[position] = value;
        } else if (value instanceof RowValue row) {
            List<DataType> columns = source.columns();
            for (int i = 0; i < Math.max(row.size(), columns.size()); i++) {
                if (row.size() != columns.size() || !row.fields().get(i).type().isSame(columns.get(i))) {
                    throw new SqlException(
                            SqlState.DATATYPE_MISMATCH,
                            "function return row and query-specified return row do not match");
                }
                result[position + i] = row.get(i);
            }
        }
    }
}
