package io.headgate.sql.execute.runtime;

import org.jspecify.annotations.Nullable;

/** The counters of one operator under {@code EXPLAIN ANALYZE}. */
public final class OperatorProfile {
    private long loops;
    private long rows;
    private long removedRows;

    /** Returns a source that counts the rows of one more loop. */
    public RowSource count(RowSource source) {
        loops++;
        return new RowTransformer(source) {
            @Override
            protected int transform(@Nullable Object[][] batch, int count) {
                rows += count;
                return count;
            }
        };
    }

    public void countRemovedRow() {
        removedRows++;
    }

    public long loops() {
        return loops;
    }

    /** Returns the rows of all loops. */
    public long rows() {
        return rows;
    }

    /** Returns the rows that a scan has read and its filter has rejected. */
    public long removedRows() {
        return removedRows;
    }
}
