package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowOrder;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.execute.runtime.RowTransformer;
import io.headgate.sql.execute.runtime.Rows;
import io.headgate.sql.function.FunctionBody;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Appends ranks to rows that arrive sorted. Unlike {@link WindowOperator}, it holds no partition in memory. */
public record RankingOperator(
        Operator input, RowOrder partitioning, RowOrder order, List<FunctionBody.Window> functions)
        implements Operator {
    /** The window functions that need no later row. */
    public static final Set<FunctionBody> FUNCTIONS =
            Set.of(FunctionBody.Window.ROW_NUMBER, FunctionBody.Window.RANK, FunctionBody.Window.DENSE_RANK);

    @Override
    public RowSource open(Execution execution) {
        return new RowTransformer(input.open(execution)) {
            private @Nullable Object @Nullable [] previous;
            private long number;
            private long rank;
            private long denseRank;

            @Override
            protected int transform(@Nullable Object[][] rows, int count) {
                execution.checkCancelled();
                for (int i = 0; i < count; i++) {
                    rows[i] = ranked(rows[i]);
                }
                return count;
            }

            private @Nullable Object[] ranked(@Nullable Object[] row) {
                if (previous == null || partitioning.compare(previous, row) != 0) {
                    number = 1;
                    rank = 1;
                    denseRank = 1;
                } else {
                    number++;
                    if (order.compare(previous, row) != 0) {
                        rank = number;
                        denseRank++;
                    }
                }
                previous = row;
                @Nullable Object[] result = Rows.widen(row, functions.size());
                for (int i = 0; i < functions.size(); i++) {
                    result[row.length + i] = switch (functions.get(i)) {
                        case RANK -> rank;
                        case DENSE_RANK -> denseRank;
                        default -> number;
                    };
                }
                return result;
            }

            // A sort below must not be bounded: it would then order ties differently than without a limit.
            @Override
            protected boolean passesLimit() {
                return false;
            }
        };
    }
}
