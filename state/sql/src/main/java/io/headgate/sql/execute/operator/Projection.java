package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.execute.runtime.Rows;
import io.headgate.sql.storage.RowCursor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Computes columns for each input row. If the results are large, it divides a batch of the input into several. */
final class Projection implements RowSource {
    private final RowSource input;
    private final Evaluator[] columns;
    private final boolean keepsInput;
    private final Execution execution;

    /** The input rows that did not fit into the previous batch. */
    private RowSource postponed = EMPTY;

    Projection(RowSource input, Evaluator[] columns, boolean keepsInput, Execution execution) {
        this.input = input;
        this.columns = columns;
        this.keepsInput = keepsInput;
        this.execution = execution;
    }

    @Override
    public int fill(@Nullable Object[][] rows, int max) {
        int count = postponed.fill(rows, 1);
        if (count == 0) {
            count = input.fill(rows, max);
        }
        long bytes = 0;
        for (int i = 0; i < count; i++) {
            if (bytes >= RowCursor.BATCH_BYTES) {
                postponed = RowSource.of(Arrays.<@Nullable Object[]>asList(Arrays.copyOfRange(rows, i, count)));
                return i;
            }
            execution.checkCancelled();
            @Nullable Object[] values = Evaluator.all(columns, rows[i], execution);
            bytes += Rows.roughBytes(values);
            rows[i] = keepsInput ? Rows.concat(rows[i], values) : values;
        }
        return count;
    }

    @Override
    public void expectAtMost(long rows) {
        input.expectAtMost(rows);
    }

    @Override
    public void close() {
        input.close();
    }
}
