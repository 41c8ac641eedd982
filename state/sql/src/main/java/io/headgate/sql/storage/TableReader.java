package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads rows. */
@SuppressWarnings({"DoNotCallSuggester", "unused"})
public final class TableReader {
    /** The column number of a row's key. */
    public static final int ROW_ID = -1;

    public TableReader(TableDefinition table, @Nullable IndexDefinition index, int[] columnNumbers, int filterCount) {}

    public static int exactlyOrderedKeys(IndexDefinition index) {
        return 0;
    }

    public RowCursor open(
            QueryContext context,
            int snapshot,
            @Nullable IndexRange range,
            boolean isBackward,
            @Nullable Predicate<@Nullable Object[]> filter) {
        throw new UnsupportedOperationException();
    }
}
