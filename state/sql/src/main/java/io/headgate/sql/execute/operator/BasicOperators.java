package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Memo;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowBuffer;
import io.headgate.sql.execute.runtime.RowProducer;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.execute.runtime.RowTransformer;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The operators that need no state beyond a position. */
public final class BasicOperators {
    private BasicOperators() {}

    public static Operator values(List<Evaluator[]> rows) {
        @Nullable Object[] noColumns = {};
        return execution -> new RowProducer(execution) {
            private int next;

            @Override
            protected @Nullable Object @Nullable [] next() {
                return next == rows.size() ? null : Evaluator.all(rows.get(next++), noColumns, execution);
            }
        };
    }

    public static Operator filter(Operator input, Evaluator condition) {
        return execution -> new RowTransformer(input.open(execution)) {
            @Override
            protected int transform(@Nullable Object[][] rows, int count) {
                int kept = 0;
                for (int i = 0; i < count; i++) {
                    execution.checkCancelled();
                    if (condition.test(rows[i], execution)) {
                        rows[kept++] = rows[i];
                    }
                }
                return kept;
            }

            @Override
            protected boolean passesLimit() {
                return false;
            }
        };
    }

    /** Returns a filter whose condition is the same for all rows, and that does not open its input in vain. */
    public static Operator gate(Operator input, Evaluator condition) {
        return execution -> execution.evaluate(condition) instanceof Boolean isOpen && isOpen
                ? input.open(execution)
                : RowSource.EMPTY;
    }

    public static Operator project(Operator input, Evaluator[] columns) {
        return execution -> new Projection(input.open(execution), columns, /* keepsInput= */ false, execution);
    }

    /** Returns an operator that appends columns to each row. */
    public static Operator extend(Operator input, Evaluator[] columns) {
        return execution -> new Projection(input.open(execution), columns, /* keepsInput= */ true, execution);
    }

    /** Returns the rows of several inputs, one after the other. */
    public static Operator append(List<Operator> inputs) {
        return execution -> new RowSource() {
            private final Iterator<Operator> remaining = inputs.iterator();
            private RowSource current = RowSource.EMPTY;

            @Override
            public int fill(@Nullable Object[][] rows, int max) {
                int count = current.fill(rows, max);
                while (count == 0 && remaining.hasNext()) {
                    current.close();
                    current = remaining.next().open(execution);
                    count = current.fill(rows, max);
                }
                return count;
            }

            @Override
            public void close() {
                current.close();
            }
        };
    }

    /** Returns an operator that runs its input once, however often it is opened. */
    public static Operator materialize(Operator input, RowShape shape, Memo memo) {
        return execution -> memo.get(execution, memory -> new RowBuffer(input, shape, execution, memory))
                .read();
    }
}
