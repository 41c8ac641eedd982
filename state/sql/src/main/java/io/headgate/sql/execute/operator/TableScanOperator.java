package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.OperatorProfile;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.storage.IndexRange;
import io.headgate.sql.storage.RowCursor;
import io.headgate.sql.storage.TableReader;
import java.util.Iterator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table, or ranges of one of its indexes.
 *
 * @param ranges null for all rows
 * @param filter uses only the columns that the reader decodes first
 */
public record TableScanOperator(
        TableReader reader,
        @Nullable IndexRanges ranges,
        boolean isBackward,
        @Nullable Evaluator filter) implements Operator {
    @Override
    public RowSource open(Execution execution) {
        Predicate<@Nullable Object[]> test = test(execution);
        if (ranges == null) {
            return reader.open(execution.query(), execution.snapshot(), null, isBackward, test)::fill;
        }
        Iterator<IndexRange> remaining = ranges.evaluate(execution);
        return new RowSource() {
            private @Nullable RowCursor cursor;

            @Override
            public int fill(@Nullable Object[][] rows, int max) {
                int count = cursor == null ? 0 : cursor.fill(rows, max);
                while (count == 0 && remaining.hasNext()) {
                    execution.checkCancelled();
                    cursor = reader.open(execution.query(), execution.snapshot(), remaining.next(), isBackward, test);
                    count = cursor.fill(rows, max);
                }
                return count;
            }
        };
    }

    private @Nullable Predicate<@Nullable Object[]> test(Execution execution) {
        Evaluator condition = filter;
        if (condition == null) {
            return null;
        }
        OperatorProfile profile = execution.profile(this);
        return row -> {
            boolean passes = condition.test(row, execution);
            if (!passes && profile != null) {
                profile.countRemovedRow();
            }
            return passes;
        };
    }
}
