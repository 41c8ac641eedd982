package io.headgate.sql;

import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.h2.api.ErrorCode;
import org.h2.command.ddl.CreateTableData;
import org.h2.engine.SessionLocal;
import org.h2.index.Index;
import org.h2.index.IndexType;
import org.h2.message.DbException;
import org.h2.result.LocalResult;
import org.h2.result.Row;
import org.h2.result.SortOrder;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.TableBase;
import org.h2.table.TableType;
import org.jspecify.annotations.Nullable;

/**
 * A table of the store, as the library sees it that runs statements. It keeps the rows and all indexes in step.
 * Confined to the session's thread.
 */
final class StoredTable extends TableBase {
    /** Of a table that nobody has analyzed. */
    private static final long UNKNOWN_ROWS = 1_000;

    private final Catalog.Table definition;
    private final long rows;
    private final RowLayout layout;
    private final Workspace workspace;
    private final RowNumbers rowNumbers;
    private final ForeignKeys foreignKeys;
    private final List<Index> indexes = new ArrayList<>();
    private final Index scanIndex;
    private long modifiedAt;

    /** What is done with rows whose key is there already; null if that is an error. */
    private @Nullable OnConflict onConflict;

    /** Whether foreign keys of some table lead here. */
    private boolean isParent;

    StoredTable(
            CreateTableData data,
            Catalog.Table definition,
            @Nullable Statistics statistics,
            Workspace workspace,
            RowNumbers rowNumbers,
            ForeignKeys foreignKeys) {
        super(data);
        this.definition = definition;
        this.workspace = workspace;
        this.rowNumbers = rowNumbers;
        this.foreignKeys = foreignKeys;
        layout = new RowLayout(definition);
        rows = statistics == null ? UNKNOWN_ROWS : statistics.rows();
        if (statistics != null) {
            for (int i = 0; i < layout.size(); i++) {
                getColumn(i).setSelectivity(statistics.selectivity().getOrDefault(layout.number(i), 0));
            }
        }
        scanIndex = StoredIndex.scan(this);
        Catalog.Index primary = definition.primaryKey();
        if (primary != null) {
            indexes.add(StoredIndex.primary(this, primary));
        }
        for (Catalog.Index index : definition.indexes()) {
            if (index.isReady()) {
                indexes.add(StoredIndex.secondary(this, index));
            }
        }
        indexes.addAll(GatheredIndex.of(this, workspace.gathered()));
        touch();
    }

    Catalog.Table definition() {
        return definition;
    }

    RowLayout layout() {
        return layout;
    }

    Workspace workspace() {
        return workspace;
    }

    boolean isParent() {
        return isParent;
    }

    void setParent(boolean isParent) {
        this.isParent = isParent;
    }

    void setOnConflict(@Nullable OnConflict onConflict) {
        this.onConflict = onConflict;
    }

    IndexColumn[] columns(Catalog.Index index) {
        return index.parts().stream().map(this::column).toArray(IndexColumn[]::new);
    }

    private IndexColumn column(Catalog.Part part) {
        Column column = getColumn(layout.place(part.column()));
        var indexed =
                new IndexColumn(column.getName(), part.isDescending() ? SortOrder.DESCENDING : SortOrder.ASCENDING);
        indexed.column = column;
        return indexed;
    }

    /** What was read before may differ from what is read now. */
    void touch() {
        workspace.gathered().forget();
        modifiedAt = getDatabase().getNextModificationDataId();
    }

    @Override
    public void convertInsertRow(SessionLocal session, Row row, @Nullable Boolean overridingSystem) {
        layout.convert(row);
        super.convertInsertRow(session, row, overridingSystem);
    }

    @Override
    public void convertUpdateRow(SessionLocal session, Row row, boolean fromTrigger) {
        layout.convert(row);
        super.convertUpdateRow(session, row, fromTrigger);
    }

    @Override
    public void addRow(SessionLocal session, Row row) {
        touch();
        if (definition.primaryKey() == null) {
            do {
                row.setKey(rowNumbers.next());
            } while (workspace.has(layout.key(row)));
        }
        Bytes key = layout.key(row);
        if (mergeIfThere(row, key)) {
            return;
        }
        if (onConflict != null) {
            onConflict.added(key);
        }
        workspace.put(key, layout.encode(row));
        for (Catalog.Index index : definition.indexes()) {
            workspace.put(layout.entryKey(index, row, key), layout.entryValue(index, row, key));
        }
        foreignKeys.changed(this, null, row);
    }

    /** Whether a row with one of its keys was there, and was changed instead. */
    private boolean mergeIfThere(Row row, Bytes key) {
        Catalog.Index primary = definition.primaryKey();
        if (primary != null && workspace.get(key) != null) {
            return merge(primary, row, key);
        }
        for (Catalog.Index index : definition.indexes()) {
            if (layout.isOnly(index, row)) {
                Bytes suffix = workspace.get(layout.entryKey(index, row, key));
                if (suffix != null) {
                    return merge(index, row, layout.rowKey(suffix.toArray()));
                }
            }
        }
        return false;
    }

    private boolean merge(Catalog.Index index, Row row, Bytes there) {
        OnConflict action = onConflict;
        if (action == null) {
            throw duplicate(index, row);
        }
        if (!action.isAbout(index)) {
            // The library would leave out a row for a duplicate key, whichever it is.
            throw refusedDuplicate(index, row);
        }
        Bytes held = workspace.get(there);
        if (held == null || !action.change(new StoredRow(layout, there, held), row)) {
            throw duplicate(index, row);
        }
        return true;
    }

    private void checkUnique(Catalog.Index index, Row row, Bytes key) {
        if (layout.isOnly(index, row) && workspace.get(layout.entryKey(index, row, key)) != null) {
            throw duplicate(index, row);
        }
    }

    private DbException duplicate(Catalog.Index index, Row row) {
        return DbException.get(ErrorCode.DUPLICATE_KEY_1, refusedDuplicate(index, row), index.name());
    }

    private SqlRefused refusedDuplicate(Catalog.Index index, Row row) {
        var names = new ArrayList<String>();
        var values = new ArrayList<String>();
        for (Catalog.Part part : index.parts()) {
            names.add(definition.column(part.column()).name());
            values.add(row.getValue(layout.place(part.column())).getString());
        }
        return new SqlRefused(
                SqlState.UNIQUE_VIOLATION,
                "duplicate key value violates unique constraint \"" + index.name() + "\"",
                0,
                "Key (" + String.join(", ", names) + ")=(" + String.join(", ", values) + ") already exists.");
    }

    @Override
    public void removeRow(SessionLocal session, Row row) {
        touch();
        Bytes key = layout.key(row);
        workspace.delete(key);
        for (Catalog.Index index : definition.indexes()) {
            deleteEntry(index, row, key);
        }
        foreignKeys.changed(this, row, null);
    }

    /** In a unique index that is still being filled, another row's entry may stand where this row's would. */
    private void deleteEntry(Catalog.Index index, Row row, Bytes key) {
        Bytes entry = layout.entryKey(index, row, key);
        Bytes held = index.isReady() || !layout.isOnly(index, row) ? null : workspace.getForUpdate(entry);
        if (held == null || held.equals(layout.entryValue(index, row, key))) {
            workspace.delete(entry);
        }
    }

    /** A row and what it becomes. */
    private record Change(Row before, Bytes beforeKey, Row after, Bytes afterKey) {}

    /** First all that is gone goes, then all that is new comes: rows may change places. */
    @Override
    public void updateRows(SessionLocal session, LocalResult rows, Runnable cancellationCheck) {
        touch();
        var changes = new ArrayList<Change>();
        while (rows.next()) {
            Row before = rows.currentRowForTable();
            rows.next();
            Row after = rows.currentRowForTable();
            changes.add(new Change(before, layout.key(before), after, layout.key(after)));
        }
        changes.forEach(this::removeBefore);
        changes.forEach(this::addAfter);
    }

    @Override
    public void updateRow(SessionLocal session, Row before, Row after) {
        touch();
        var change = new Change(before, layout.key(before), after, layout.key(after));
        removeBefore(change);
        addAfter(change);
    }

    private void removeBefore(Change change) {
        if (!change.beforeKey().equals(change.afterKey())) {
            workspace.delete(change.beforeKey());
        }
        for (Catalog.Index index : definition.indexes()) {
            Bytes entry = layout.entryKey(index, change.before(), change.beforeKey());
            if (isMoved(index, change, entry)) {
                deleteEntry(index, change.before(), change.beforeKey());
            }
        }
    }

    /** Whether a row's entry in an index is another one, or says something else. */
    private boolean isMoved(Catalog.Index index, Change change, Bytes entry) {
        return !change.beforeKey().equals(change.afterKey())
                || !entry.equals(layout.entryKey(index, change.after(), change.afterKey()));
    }

    private void addAfter(Change change) {
        Row row = change.after();
        Bytes key = change.afterKey();
        Catalog.Index primary = definition.primaryKey();
        if (primary != null && !change.beforeKey().equals(key) && workspace.get(key) != null) {
            throw duplicate(primary, row);
        }
        workspace.put(key, layout.encode(row));
        for (Catalog.Index index : definition.indexes()) {
            if (isMoved(index, change, layout.entryKey(index, change.before(), change.beforeKey()))) {
                checkUnique(index, row, key);
                workspace.put(layout.entryKey(index, row, key), layout.entryValue(index, row, key));
            }
        }
        foreignKeys.changed(this, change.before(), row);
    }

    /** {@code SELECT ... FOR UPDATE}: nobody else may have changed the row when this is committed. */
    @Override
    public Row lockRow(SessionLocal session, Row row, int timeoutMillis) {
        workspace.lock(layout.key(row));
        return row;
    }

    @Override
    public boolean isRowLockable() {
        return true;
    }

    @Override
    public Index getScanIndex(@Nullable SessionLocal session) {
        return scanIndex;
    }

    @Override
    public List<Index> getIndexes() {
        return indexes;
    }

    @Override
    public long getMaxDataModificationId() {
        return modifiedAt;
    }

    @Override
    public long getRowCount(SessionLocal session) {
        return getRowCountApproximation(session);
    }

    @Override
    public long getRowCountApproximation(@Nullable SessionLocal session) {
        return rows;
    }

    @Override
    public boolean canGetRowCount(SessionLocal session) {
        return false;
    }

    @Override
    public boolean isDeterministic() {
        return true;
    }

    @Override
    public TableType getTableType() {
        return TableType.TABLE;
    }

    @Override
    public boolean canDrop() {
        return false;
    }

    @Override
    public void close(SessionLocal session) {}

    @Override
    public void checkSupportAlter() {
        throw DbException.getUnsupportedException("ALTER");
    }

    @Override
    public long truncate(SessionLocal session) {
        throw DbException.getUnsupportedException("TRUNCATE");
    }

    @Override
    public Index addIndex(
            SessionLocal session,
            String name,
            int id,
            IndexColumn[] columns,
            int uniqueColumnCount,
            IndexType type,
            boolean isNew,
            String comment) {
        throw DbException.getUnsupportedException("CREATE INDEX");
    }
}
