package io.headgate.sql.execute.runtime;

import io.headgate.sql.storage.RowCursor;
import org.jspecify.annotations.Nullable;

/** A source that computes its rows one by one. */
public abstract class RowProducer implements RowSource {
    protected final Execution execution;
    private boolean isDone;

    protected RowProducer(Execution execution) {
        this.execution = execution;
    }

    /** Returns the next row, or null at the end, after which it is not called again. */
    protected abstract @Nullable Object @Nullable [] next();

    @Override
    public final int fill(@Nullable Object[][] rows, int max) {
        int count = 0;
        long bytes = 0;
        while (count < max && bytes < RowCursor.BATCH_BYTES && !isDone) {
            execution.checkCancelled();
            @Nullable Object[] row = next();
            if (row == null) {
                isDone = true;
            } else {
                rows[count++] = row;
                bytes += Rows.roughBytes(row);
            }
        }
        return count;
    }
}
