package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.storage.format.IndexLayout;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.transaction.KeyScan;
import io.headgate.sql.storage.transaction.StagedStorage;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.store.Bytes;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the entries of a new secondary index for the rows that its table has. */
public final class IndexBuilder {
    /** An index that takes at most a tenth of a commit is built in its transaction rather than online. */
    private static final int SMALL_INDEXES_PER_COMMIT = 10;

    private IndexBuilder() {}

    /**
     * Builds an index of the current catalog, and returns its definition afterwards, which may name other storage.
     *
     * <p>Other writers of the table wait until the transaction ends. To avoid that, a large index that {@code
     * mayBeOnline} is committed as not ready, so that others maintain it, and filled by a schema job that the commit
     * waits for.
     */
    public static IndexDefinition build(QueryContext context, IndexDefinition index, boolean mayBeOnline) {
        SessionTransaction transaction = context.transaction();
        TransactionKeys keys = transaction.keys();
        TableDefinition table = context.catalog().table(index.table());
        StorageId rows = StorageId.of(table);
        var entries = new IndexEntries(table, index, context);
        if (mayBeOnline
                && !rows.isTemporary()
                && !transaction.isCreatedHere(rows)
                && !index.deferral().isDeferrable()
                && (transaction.tables().isConcurrent() || hasManyRows(keys, rows))) {
            transaction.buildAfterCommit(entries);
            return index.withStorage(index.storageId(), index.keyFormat(), false);
        }
        transaction.dependOn(table);
        StagedStorage staged = null;
        for (KeyScan scan = keys.scan(rows); scan.next(); ) {
            if (staged == null && !rows.isTemporary() && keys.isHalfFull()) {
                int moved = transaction.stage(StorageId.of(index)).number();
                entries = new IndexEntries(table, index.withStorage(moved, index.keyFormat(), true), context);
                staged = keys.staged();
            }
            write(entries, entries.ofStored(scan.key(), scan.value()), keys, staged);
        }
        if (staged != null) {
            staged.flush();
        }
        if (index.deferral().isDeferrable() && hasDuplicates(context, table, entries.index())) {
            throw ConstraintErrors.notUnique(table, index);
        }
        return entries.index();
    }

    private static boolean hasManyRows(TransactionKeys keys, StorageId rows) {
        KeyScan scan = keys.scanUnchecked(rows);
        int few = keys.maxCommitWrites() / SMALL_INDEXES_PER_COMMIT;
        int count = 0;
        while (count <= few && scan.next()) {
            count++;
        }
        return count > few;
    }

    private static void write(
            IndexEntries entries,
            IndexEntries.@Nullable Entry entry,
            TransactionKeys keys,
            @Nullable StagedStorage staged) {
        if (entry == null) {
            return;
        }
        if (entry.isWholeKey()
                && (staged == null
                        ? keys.get(entry.key(), TransactionKeys.LATEST) != null
                        : staged.hasKey(entry.key()))) {
            throw ConstraintErrors.notUnique(entries.table(), entries.index());
        }
        if (staged == null) {
            keys.put(entry.key(), entry.value());
        } else {
            staged.put(entry.key(), entry.value());
        }
    }

    /** Checks all entries of a deferrable unique constraint. */
    static void checkDeferrable(QueryContext context, IndexDefinition index) {
        TableDefinition table = context.catalog().table(index.table());
        if (hasDuplicates(context, table, index)) {
            throw ConstraintErrors.notUnique(table, index);
        }
    }

    private static boolean hasDuplicates(QueryContext context, TableDefinition table, IndexDefinition index) {
        var layout = new IndexLayout(table, index);
        int[] columns =
                index.columnNumbers().stream().mapToInt(Integer::intValue).toArray();
        RowCursor cursor =
                new TableReader(table, index, columns, 0).open(context, TransactionKeys.LATEST, null, false, null);
        @Nullable Object[][] next = new Object[1][];
        Bytes previous = Bytes.EMPTY;
        while (cursor.fill(next, 1) > 0) {
            List<@Nullable Object> values = Arrays.<@Nullable Object>asList(next[0]);
            Bytes key = layout.prefix(values);
            if (key.equals(previous) && layout.mustBeUnique(values)) {
                return true;
            }
            previous = key;
        }
        return false;
    }
}
