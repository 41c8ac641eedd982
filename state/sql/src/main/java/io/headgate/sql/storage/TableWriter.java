package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.store.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes rows. */
@SuppressWarnings({"DoNotCallSuggester", "unused"})
public final class TableWriter implements AutoCloseable {
    public static TableWriter open(QueryContext context, TableDefinition table) {
        throw new UnsupportedOperationException();
    }

    public static TableWriter openForBulkLoad(QueryContext context, TableDefinition table) {
        throw new UnsupportedOperationException();
    }

    public @Nullable Object[] insert(@Nullable Object[] row) {
        throw new UnsupportedOperationException();
    }

    public @Nullable Object @Nullable [] update(Bytes rowId, @Nullable Object[] oldRow, @Nullable Object[] newRow) {
        throw new UnsupportedOperationException();
    }

    public boolean delete(Bytes rowId, @Nullable Object[] oldRow) {
        throw new UnsupportedOperationException();
    }

    public @Nullable StoredRow findConflict(@Nullable Object[] row, List<IndexDefinition> arbiters) {
        throw new UnsupportedOperationException();
    }

    public void lock(Bytes rowId, boolean isExclusive) {}

    @Override
    public void close() {}
}
