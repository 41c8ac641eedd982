package io.headgate.sql.execute.operator;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowOrder;
import io.headgate.sql.execute.runtime.RowSource;
import org.jspecify.annotations.Nullable;

/**
 * {@code OFFSET} and {@code LIMIT}.
 *
 * @param ties the order for {@code WITH TIES}; null without it
 */
public record LimitOperator(
        Operator input,
        Evaluator offset,
        Evaluator count,
        @Nullable RowOrder ties) implements Operator {
    @Override
    public RowSource open(Execution execution) {
        long skipped = execution.evaluate(offset) instanceof Long value ? value : 0;
        if (skipped < 0) {
            throw new SqlException(SqlState.INVALID_ROW_COUNT_IN_RESULT_OFFSET_CLAUSE, "OFFSET must not be negative");
        }
        long wanted = execution.evaluate(count) instanceof Long value ? value : Long.MAX_VALUE;
        if (wanted < 0) {
            throw new SqlException(SqlState.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE, "LIMIT must not be negative");
        }
        if (wanted == 0) {
            return RowSource.EMPTY;
        }
        RowSource source = input.open(execution);
        if (ties == null && wanted < Long.MAX_VALUE - skipped) {
            source.expectAtMost(skipped + wanted);
        }
        return new Run(source, skipped, wanted);
    }

    private final class Run implements RowSource {
        private final RowSource source;
        private long toSkip;
        private long remaining;

        /** The last row within the limit, as long as ties with it may follow. */
        private @Nullable Object @Nullable [] last;

        Run(RowSource source, long toSkip, long remaining) {
            this.source = source;
            this.toSkip = toSkip;
            this.remaining = remaining;
        }

        @Override
        public int fill(@Nullable Object[][] rows, int max) {
            while (toSkip > 0) {
                int skipped = source.fill(rows, (int) Math.min(max, toSkip));
                if (skipped == 0) {
                    return 0;
                }
                toSkip -= skipped;
            }
            if (remaining == 0) {
                return fillTie(rows);
            }
            int filled = source.fill(rows, (int) Math.min(max, remaining));
            remaining -= filled;
            if (remaining == 0) {
                last = rows[filled - 1];
            }
            return filled;
        }

        private int fillTie(@Nullable Object[][] rows) {
            if (ties != null && last != null && source.fill(rows, 1) == 1 && ties.compare(last, rows[0]) == 0) {
                return 1;
            }
            last = null;
            return 0;
        }

        @Override
        public void close() {
            source.close();
        }
    }
}
