package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.EncodingBuffer;
import io.headgate.sql.storage.format.RowCodec;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.storage.transaction.StagedStorage;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Changes the rows of a table for one statement. It computes generated columns, checks constraints, maintains indexes
 * and queues foreign key work. Rows are arrays with all columns, in the order of the table's definition.
 */
public final class TableWriter implements AutoCloseable {
    private final QueryContext context;
    private final TransactionKeys keys;
    private final RowCodec codec;
    private final RowChecks checks;
    private final RowLocker locker;
    private final LockRequests requests;
    private boolean mayStage;

    private TableDefinition table;
    private StorageId rows;
    private @Nullable IndexEntries primary;
    private List<IndexEntries> secondary = List.of();

    /** Set once a bulk load has outgrown the buffer. */
    private @Nullable StagedStorage staged;

    private TableWriter(QueryContext context, TableDefinition table, boolean mayStage) {
        this.context = context;
        this.table = table;
        this.mayStage = mayStage;
        keys = context.transaction().keys();
        locker = context.transaction().rows();
        requests = context.transaction().requests();
        codec = new RowCodec(table.columns());
        checks = new RowChecks(context, table);
        rows = StorageId.of(table);
        prepareIndexes();
    }

    public static TableWriter open(QueryContext context, TableDefinition table) {
        return new TableWriter(context, table, false);
    }

    /**
     * Opens a table for inserts. If it is empty, or was created or truncated in this transaction, their number is not
     * limited. The load may then move the table to other storage, and so change the catalog.
     */
    public static TableWriter openForBulkLoad(QueryContext context, TableDefinition table) {
        SessionTransaction transaction = context.transaction();
        StorageId rows = StorageId.of(table);
        boolean mayStage = !rows.isTemporary()
                && (transaction.isCreatedHere(rows) || transaction.keys().isEmpty(rows));
        return new TableWriter(context, table, mayStage);
    }

    private void prepareIndexes() {
        secondary = new ArrayList<>();
        for (IndexDefinition index : table.indexes()) {
            var entries = new IndexEntries(table, index, context);
            if (index.isPrimary()) {
                primary = entries;
            } else if (index.hasEntries()) {
                secondary.add(entries);
            }
        }
    }

    /** Inserts a row, and returns it with its generated columns. */
    public @Nullable Object[] insert(@Nullable Object[] values) {
        @Nullable Object[] row = checks.complete(values);
        if (mayStage && staged == null && keys.isHalfFull()) {
            TableLocker tables = context.transaction().tables();
            // A load that would wait for others to replace the table's storage spills instead.
            mayStage = tables.tryLockForLoad(table) || !tables.maySpill();
            if (mayStage) {
                stage();
            }
        }
        Bytes key = primary == null ? newRowNumber() : uniqueRowKey(primary, row);
        put(key, codec.encode(row));
        for (IndexEntries index : secondary) {
            add(index, index.of(key, row));
        }
        if (staged == null) {
            context.transaction().constraints().rowChanged(context, table, null, row);
        }
        return row;
    }

    /** Replaces a row, and returns the new one. Returns null instead if this command has changed the row already. */
    public @Nullable Object @Nullable [] update(Bytes rowId, @Nullable Object[] oldRow, @Nullable Object[] newRow) {
        if (keys.isWrittenByThisCommand(rowId)) {
            return null;
        }
        @Nullable Object[] row = checks.complete(newRow);
        List<IndexEntries.@Nullable Entry> before = storedEntries(rowId, oldRow);
        requests.request(table, rowId, changesKey(oldRow, row) ? RowLockMode.DELETE : RowLockMode.WRITE);
        Bytes key = rowId;
        if (primary != null
                && !primary.layout()
                        .prefix(Objects.requireNonNull(primary.values(row)))
                        .equals(rowId)) {
            keys.put(rowId, null);
            key = uniqueRowKey(primary, row);
            if (context.transaction().isShared(table)) {
                keys.recordMove(rowId, key);
            }
        }
        keys.put(key, codec.encode(row));
        for (int i = 0; i < secondary.size(); i++) {
            IndexEntries index = secondary.get(i);
            IndexEntries.Entry old = before.get(i);
            IndexEntries.Entry now = index.of(key, row);
            if (old == null
                    || now == null
                    || !old.key().equals(now.key())
                    || !old.value().equals(now.value())) {
                remove(index, old);
                add(index, now);
            }
        }
        context.transaction().constraints().rowChanged(context, table, oldRow, row);
        return row;
    }

    /** Returns whether an update changes a column that a foreign key could reference. */
    private boolean changesKey(@Nullable Object[] before, @Nullable Object[] after) {
        for (IndexDefinition index : table.indexes()) {
            if (index.isReferenceable()
                    && !ConstraintQueue.isIdentical(context, table, index.columnNumbers(), before, after)) {
                return true;
            }
        }
        return false;
    }

    /** Deletes a row, and returns false instead if this command has changed it already. */
    public boolean delete(Bytes rowId, @Nullable Object[] oldRow) {
        if (keys.isWrittenByThisCommand(rowId)) {
            return false;
        }
        List<IndexEntries.@Nullable Entry> before = storedEntries(rowId, oldRow);
        requests.request(table, rowId, RowLockMode.DELETE);
        keys.put(rowId, null);
        for (int i = 0; i < secondary.size(); i++) {
            remove(secondary.get(i), before.get(i));
        }
        context.transaction().constraints().rowChanged(context, table, oldRow, null);
        return true;
    }

    /**
     * Returns the row that keeps a {@linkplain #propose proposed} one out of one of the given unique indexes. It waits
     * for the transactions that could change the result.
     *
     * @param locksRow whether the caller may update the row
     */
    public @Nullable StoredRow findConflict(@Nullable Object[] row, List<IndexDefinition> arbiters, boolean locksRow) {
        var wanted = new ArrayList<UniqueKeys.Key>(arbiters.size());
        for (IndexDefinition arbiter : arbiters) {
            if (arbiter.deferral().isDeferrable()) {
                throw new SqlException(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "ON CONFLICT does not support deferrable unique constraints as arbiters");
            }
            IndexEntries index = arbiter.isPrimary()
                    ? Objects.requireNonNull(primary)
                    : secondary.stream()
                            .filter(each -> each.index().oid() == arbiter.oid())
                            .findFirst()
                            .orElseThrow();
            List<@Nullable Object> key = index.values(row);
            if (key != null && index.layout().mustBeUnique(key)) {
                wanted.add(new UniqueKeys.Key(index, key, index.layout().prefix(key)));
            }
        }
        Bytes id = new UniqueKeys(context, table).findConflict(wanted, locksRow);
        if (id == null) {
            return null;
        }
        Bytes stored = Objects.requireNonNull(keys.get(id, TransactionKeys.LATEST));
        return new StoredRow(id, new WholeRows(table).decode(stored), keys.isWrittenByThisCommand(id));
    }

    /**
     * Returns a row for {@code ON CONFLICT} with its generated columns. As in PostgreSQL, it must satisfy the table's
     * checks even if it conflicts.
     */
    public @Nullable Object[] propose(@Nullable Object[] values) {
        return checks.complete(values);
    }

    /** Declares that a row that {@link #findConflict} has locked is not going to be updated. */
    public void leaveUnchanged(Bytes rowId) {
        locker.leaveUnchanged(table, rowId);
    }

    /** Sends the last step of a bulk load. */
    @Override
    public void close() {
        if (staged != null) {
            staged.flush();
        }
    }

    private void put(Bytes key, Bytes value) {
        if (staged == null) {
            keys.put(key, value);
        } else {
            staged.put(key, value);
        }
    }

    private Bytes newRowNumber() {
        while (true) {
            long number = context.transaction().rowNumbers().next();
            Bytes key = rowKey(number);
            if (staged != null ? !staged.hasKey(key) : keys.reserve(new KeyRange(key, rowKey(number + 1)))) {
                requests.requestNumbered(table, key);
                return key;
            }
        }
    }

    private Bytes rowKey(long number) {
        EncodingBuffer key = rows.newKey();
        key.int64(number);
        return key.toBytes();
    }

    private Bytes uniqueRowKey(IndexEntries index, @Nullable Object[] row) {
        List<@Nullable Object> values = Objects.requireNonNull(index.values(row));
        Bytes key = index.layout().prefix(values);
        checkUnique(index, values, key);
        return key;
    }

    private void checkUnique(IndexEntries index, List<@Nullable Object> values, Bytes key) {
        if (staged == null) {
            new UniqueKeys(context, table).claim(new UniqueKeys.Key(index, values, key));
        } else if (staged.hasKey(key)) {
            throw ConstraintErrors.duplicateKey(context, table, index.index(), values);
        }
    }

    private List<IndexEntries.@Nullable Entry> storedEntries(Bytes rowId, @Nullable Object[] row) {
        var entries = new ArrayList<IndexEntries.@Nullable Entry>(secondary.size());
        for (IndexEntries index : secondary) {
            entries.add(
                    index.layout().isExact()
                            ? index.of(rowId, row)
                            : index.ofStored(rowId, Objects.requireNonNull(keys.get(rowId, TransactionKeys.LATEST))));
        }
        return entries;
    }

    private void add(IndexEntries index, IndexEntries.@Nullable Entry entry) {
        if (entry == null) {
            return;
        }
        if (entry.isWholeKey()) {
            checkUnique(index, entry.values(), entry.key());
        } else if (staged == null && index.layout().mustBeUnique(entry.values())) {
            context.transaction()
                    .constraints()
                    .add(new PendingCheck.Unique(
                            table.oid(), index.index().oid(), index.index().deferral(), entry.values()));
        }
        put(entry.key(), entry.value());
    }

    private void remove(IndexEntries index, IndexEntries.@Nullable Entry entry) {
        if (entry == null) {
            return;
        }
        if (!index.index().isReady()
                && entry.isWholeKey()
                && new UniqueKeys(context, table).belongsToAnotherRow(entry)) {
            return;
        }
        if (entry.isWholeKey()) {
            // An insert of the same key waits for this lock.
            requests.request(table, entry.key(), RowLockMode.WRITE);
        }
        keys.put(entry.key(), null);
    }

    /** Moves the table to staged storage. Instead of each row, the whole table is checked afterwards. */
    private void stage() {
        SessionTransaction transaction = context.transaction();
        transaction.tables().lockCatalog();
        transaction.dependOn(table);
        SchemaCatalog catalog = context.catalog();
        rows = transaction.stage(rows);
        var indexes = new ArrayList<IndexDefinition>();
        for (IndexDefinition index : table.indexes()) {
            indexes.add(
                    index.isPrimary()
                            ? index
                            : index.withStorage(
                                    transaction.stage(StorageId.of(index)).number(), index.keyFormat(), true));
        }
        table = table.withStorageId(rows.number()).withIndexes(indexes);
        TableDefinition defined =
                catalog.table(table.oid()).withStorageId(rows.number()).withIndexes(indexes);
        transaction.changeCatalog(catalog.stored().with(defined), catalog.temporary());
        transaction.constraints().tableLoaded(table);
        staged = keys.staged();
        prepareIndexes();
    }
}
