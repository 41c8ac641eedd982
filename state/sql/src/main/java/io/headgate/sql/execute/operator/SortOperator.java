package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.MemoryAccount;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowOrder;
import io.headgate.sql.execute.runtime.RowReader;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.execute.runtime.RowSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A sort in memory. Under a limit of n rows, it keeps little more than 2n. */
public record SortOperator(Operator input, RowOrder order, RowShape shape) implements Operator {
    /** Rows beyond twice the limit that are collected between two prunings, so that a small limit prunes rarely. */
    private static final int SLACK = 512;

    @Override
    public RowSource open(Execution execution) {
        return new Run(execution);
    }

    private final class Run implements RowSource {
        private final Execution execution;
        private final MemoryAccount memory;
        private final List<@Nullable Object[]> rows = new ArrayList<>();
        private long limit = Integer.MAX_VALUE;

        /** After a pruning, the last row within the limit: no row that sorts with or after it is needed. */
        private @Nullable Object @Nullable [] cutoff;

        private @Nullable RowSource sorted;

        Run(Execution execution) {
            this.execution = execution;
            memory = new MemoryAccount(execution);
        }

        @Override
        public void expectAtMost(long count) {
            limit = Math.min(limit, count);
        }

        @Override
        public int fill(@Nullable Object[][] batch, int max) {
            if (sorted == null) {
                RowReader.forEach(input, execution, this::add);
                order.sort(rows, execution);
                sorted = RowSource.of(rows);
            }
            return sorted.fill(batch, max);
        }

        private void add(@Nullable Object[] row) {
            if (cutoff != null && order.compare(row, cutoff) >= 0) {
                return;
            }
            memory.reserve(shape.heapBytes(row));
            rows.add(row);
            if (rows.size() > 2 * limit + SLACK) {
                order.sort(rows, execution);
                rows.subList((int) limit, rows.size()).clear();
                cutoff = rows.getLast();
                memory.releaseAll();
                rows.forEach(kept -> memory.reserve(shape.heapBytes(kept)));
            }
        }

        @Override
        public void close() {
            memory.releaseAll();
        }
    }
}
