package io.headgate.sql;

import io.headgate.sql.RowCodec.ByteSink;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.List;
import java.util.Objects;
import org.h2.command.query.AllColumnsForPlan;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.index.IndexType;
import org.h2.index.SingleRowCursor;
import org.h2.result.SearchRow;
import org.h2.result.SortOrder;
import org.h2.table.IndexColumn;
import org.h2.table.TableFilter;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * A way to the rows of a {@link StoredTable}: all of them, by primary key, or by an index. What it finds may be more
 * than was asked for, never less: the library compares again. {@link StoredTable} writes what is read here.
 */
final class StoredIndex extends ReadIndex {
    private final StoredTable stored;

    /** Null if all rows are looked at. */
    private final Catalog.@Nullable Index definition;

    private final boolean isPrimary;

    private StoredIndex(
            StoredTable table,
            Catalog.@Nullable Index definition,
            boolean isPrimary,
            IndexColumn[] columns,
            IndexType type) {
        super(
                table,
                definition == null ? table.getName() + "_rows" : definition.name(),
                columns,
                definition != null && definition.isUnique() ? columns.length : 0,
                type);
        stored = table;
        this.definition = definition;
        this.isPrimary = isPrimary;
    }

    static StoredIndex scan(StoredTable table) {
        return new StoredIndex(
                table,
                /* definition= */ null,
                /* isPrimary= */ false,
                IndexColumn.wrap(table.getColumns()),
                IndexType.createScan(false));
    }

    static StoredIndex primary(StoredTable table, Catalog.Index definition) {
        return new StoredIndex(
                table,
                definition,
                /* isPrimary= */ true,
                table.columns(definition),
                IndexType.createPrimaryKey(false, false));
    }

    static StoredIndex secondary(StoredTable table, Catalog.Index definition) {
        IndexColumn[] columns = table.columns(definition);
        return new StoredIndex(
                table,
                definition,
                /* isPrimary= */ false,
                columns,
                definition.isUnique()
                        ? IndexType.createUnique(false, false, columns.length, org.h2.engine.NullsDistinct.DISTINCT)
                        : IndexType.createNonUnique(false));
    }

    /** Another object for the same index. */
    StoredIndex copy() {
        return new StoredIndex(stored, definition, isPrimary, getIndexColumns(), getIndexType());
    }

    @Override
    public Cursor find(SessionLocal session, @Nullable SearchRow first, @Nullable SearchRow last, boolean isReverse) {
        KeyRange range = isReverse ? range(session, last, first) : range(session, first, last);
        return cursor(
                isReverse
                        ? stored.workspace().scanDown(range)
                        : stored.workspace().scan(range));
    }

    private Cursor cursor(Scan scan) {
        Cursor cursor = definition == null || isPrimary
                ? new StoredCursor.OfRows(
                        stored.layout(), scan, stored.workspace().isReading())
                : new StoredCursor.OfEntries(stored, definition, scan);
        return stored.workspace().meters().counted(this, cursor);
    }

    /**
     * H2 trusts only a row id index to keep its order under {@code FOR UPDATE}, because locking may return a newer row;
     * with any other it locks all matching rows and sorts them. Here locking returns the row that was read.
     */
    @Override
    public boolean isRowIdIndex() {
        return definition != null;
    }

    /** For {@code min} and {@code max} of all rows. */
    @Override
    public boolean canGetFirstOrLast() {
        return definition != null;
    }

    /** The first or the last row whose first column is not null. */
    @Override
    public Cursor findFirstOrLast(SessionLocal session, boolean isFirst) {
        Catalog.Index index = Objects.requireNonNull(definition);
        KeyRange all = isPrimary ? Keys.rows(stored.definition().id()) : Keys.entries(index.id());
        KeyRange values = KeyCodec.withoutNulls(all, index.parts().getFirst().isDescending());
        Cursor found = cursor(
                isFirst ? stored.workspace().scan(values) : stored.workspace().scanDown(values));
        return new SingleRowCursor(found.next() ? found.get() : null);
    }

    private KeyRange range(SessionLocal session, @Nullable SearchRow first, @Nullable SearchRow last) {
        Catalog.Index index = definition;
        if (index == null) {
            return Keys.rows(stored.definition().id());
        }
        KeyRange all = isPrimary ? Keys.rows(stored.definition().id()) : Keys.entries(index.id());
        Bytes from = first == null ? all.from() : bound(session, all.from(), index.parts(), first, /* isEnd= */ false);
        Bytes to = last == null ? null : bound(session, all.from(), index.parts(), last, /* isEnd= */ true);
        KeyRange upTo = to == null ? all : KeyRange.prefix(to);
        if (to == null && first != null && isBeforeNulls(index.parts().getFirst(), first)) {
            upTo = KeyCodec.withoutNulls(all, /* isDescending= */ false);
        }
        return new KeyRange(from, upTo.to());
    }

    /** Whether what is looked for is compared with a value, which nulls never match, and they come last. */
    private boolean isBeforeNulls(Catalog.Part part, SearchRow first) {
        Value value = first.getValue(stored.layout().place(part.column()));
        return !part.isDescending() && value != null && !Values.isNull(value);
    }

    /** Where keys begin or end that have the first values of a row, as many as are there. */
    private Bytes bound(SessionLocal session, Bytes head, List<Catalog.Part> parts, SearchRow row, boolean isEnd) {
        var key = new ByteSink();
        key.octets(head.toArray());
        for (Catalog.Part part : parts) {
            int place = stored.layout().place(part.column());
            Value value = row.getValue(place);
            if (value == null) {
                break;
            }
            ColumnType type = stored.layout().type(place);
            Value nearest = KeyCodec.nearest(value, type, isEnd != part.isDescending(), session);
            if (nearest == null) {
                break;
            }
            KeyCodec.write(key, nearest, type, part.isDescending());
            if (!nearest.equals(value)) {
                // It is rounded, so what follows it would leave out rows.
                break;
            }
        }
        return key.toBytes();
    }

    @Override
    public double getCost(
            SessionLocal session,
            int @Nullable [] masks,
            TableFilter[] filters,
            int filter,
            SortOrder sortOrder,
            AllColumnsForPlan allColumns,
            boolean isSelect) {
        long rows = stored.getRowCountApproximation(session);
        if (isPrimary) {
            // The rows themselves are in this order, so nothing has to be looked up.
            return 10 * (getCostRangeIndex(masks, rows, filters, filter, sortOrder, false, allColumns, false) + 10);
        }
        boolean isScan = definition == null;
        long cost = getCostRangeIndex(masks, rows, filters, filter, sortOrder, isScan, allColumns, isSelect);
        // To read all of an index is no cheaper than all rows, whose values are read only when they are asked for.
        return 10 * (isScan ? cost : cost + 20);
    }

    @Override
    public boolean isFindUsingFullTableScan() {
        return definition == null;
    }

    @Override
    public @Nullable String getCreateSQL() {
        return definition == null ? null : super.getCreateSQL();
    }
}
