package io.headgate.sql.storage;

import org.jspecify.annotations.Nullable;

/** The rows of one scan. */
@FunctionalInterface
public interface RowCursor {
    /** Stores up to {@code max} rows, each a new array, and returns their number, which is 0 only at the end. */
    int fill(@Nullable Object[][] rows, int max);
}
