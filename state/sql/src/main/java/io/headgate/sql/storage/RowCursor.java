package io.headgate.sql.storage;

import org.jspecify.annotations.Nullable;

/** The rows of one scan. */
@FunctionalInterface
public interface RowCursor {
    /** A batch of rows ends early at this size, because it does not count against the statement's memory limit. */
    int BATCH_BYTES = 1 << 20;

    /** Stores up to {@code max} rows, each a new array, and returns their number, which is 0 only at the end. */
    int fill(@Nullable Object[][] rows, int max);
}
