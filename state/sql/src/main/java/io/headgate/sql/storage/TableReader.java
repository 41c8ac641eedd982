package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.storage.format.ByteSource;
import io.headgate.sql.storage.format.ColumnDecoder;
import io.headgate.sql.storage.format.EncodedRow;
import io.headgate.sql.storage.format.IndexLayout;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.transaction.KeyScan;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads some columns of a table, through its rows or an index. Immutable, and so part of a plan. */
public final class TableReader {
    /** The column number that stands for a row's key, whose value is a {@code bytea}. */
    public static final int ROW_ID = -1;

    private final TableDefinition table;
    private final StorageId rows;
    private final KeyRange everything;
    private final int filterCount;

    /** Null for {@link #ROW_ID}. */
    private final @Nullable ColumnDecoder[] decoders;

    /** The order of the scan; null for a table's rows in the order of their keys. */
    private final @Nullable IndexLayout order;

    /** The secondary index that is read, or null. */
    private final @Nullable IndexLayout entries;

    /** The keys that have each column's value, if the rows need not be read. */
    private final @Nullable List<KeyColumn> keyColumns;

    /** A column among the keys of the index entry, or of the row. */
    private record KeyColumn(@Nullable IndexLayout layout, int place, boolean isInRowKey) {}

    /**
     * Prepares scans.
     *
     * @param filterCount the number of leading columns that the filter of a scan reads
     */
    public TableReader(TableDefinition table, @Nullable IndexDefinition index, int[] columnNumbers, int filterCount) {
        this.table = table;
        this.filterCount = filterCount;
        rows = StorageId.of(table);
        decoders = new ColumnDecoder[columnNumbers.length];
        for (int i = 0; i < columnNumbers.length; i++) {
            decoders[i] = columnNumbers[i] == ROW_ID ? null : new ColumnDecoder(table.column(columnNumbers[i]));
        }
        order = index == null ? null : new IndexLayout(table, index);
        boolean isSecondary = index != null && !index.isPrimary();
        entries = isSecondary ? order : null;
        everything = index != null && isSecondary ? StorageId.of(index).range() : rows.range();
        keyColumns = entries == null ? null : keyColumns(table, entries, columnNumbers);
    }

    private static @Nullable List<KeyColumn> keyColumns(TableDefinition table, IndexLayout index, int[] numbers) {
        IndexLayout primary =
                table.primaryKey().map(key -> new IndexLayout(table, key)).orElse(null);
        var columns = new ArrayList<KeyColumn>();
        for (int number : numbers) {
            if (number == ROW_ID) {
                columns.add(new KeyColumn(null, 0, true));
            } else if (index.readableKey(number) >= 0) {
                columns.add(new KeyColumn(index, index.readableKey(number), false));
            } else if (primary != null && primary.readableKey(number) >= 0) {
                columns.add(new KeyColumn(primary, primary.readableKey(number), true));
            } else {
                return null;
            }
        }
        return columns;
    }

    /**
     * Starts a scan, which may return rows outside the range.
     *
     * @param filter gets a reused array, in which only the leading columns are set
     */
    public RowCursor open(
            QueryContext context,
            int snapshot,
            @Nullable IndexRange range,
            boolean isBackward,
            @Nullable Predicate<@Nullable Object[]> filter) {
        return new Cursor(context.transaction().keys(), keyRange(range), snapshot, isBackward, filter);
    }

    KeyRange keyRange(@Nullable IndexRange range) {
        if (range == null || order == null) {
            return everything;
        }
        IndexRange.Bound lower = range.lower();
        IndexRange.Bound upper = range.upper();
        return order.range(
                range.equal(),
                lower == null ? null : lower.value(),
                lower != null && lower.isInclusive(),
                upper == null ? null : upper.value(),
                upper != null && upper.isInclusive());
    }

    private final class Cursor implements RowCursor {
        private final TransactionKeys keys;
        private final int snapshot;
        private final @Nullable Predicate<@Nullable Object[]> filter;
        private final KeyScan scan;
        private final EncodedRow row = new EncodedRow(table);
        private final ByteSource key = new ByteSource();
        private final @Nullable Object[] filtered = new Object[decoders.length];

        /** The key of the current entry's row, once it is needed. */
        private @Nullable Bytes rowKey;

        Cursor(
                TransactionKeys keys,
                KeyRange range,
                int snapshot,
                boolean isBackward,
                @Nullable Predicate<@Nullable Object[]> filter) {
            this.keys = keys;
            this.snapshot = snapshot;
            this.filter = filter;
            scan = keys.scan(range, snapshot, isBackward);
        }

        @Override
        public int fill(@Nullable Object[][] target, int max) {
            int count = 0;
            long bytes = 0;
            while (count < max && bytes < BATCH_BYTES && scan.next()) {
                if (!load()) {
                    continue;
                }
                @Nullable Object[] values;
                if (filter == null) {
                    values = new Object[decoders.length];
                    decode(values, 0, values.length);
                } else {
                    decode(filtered, 0, filterCount);
                    if (!filter.test(filtered)) {
                        continue;
                    }
                    values = filtered.clone();
                    decode(values, filterCount, values.length);
                }
                target[count++] = values;
                bytes += row.size();
            }
            return count;
        }

        /** Prepares the current row for decoding, and returns false if the snapshot has none for the entry. */
        private boolean load() {
            if (entries == null) {
                if (decoders.length > 0) {
                    scan.readValue(row);
                }
                return true;
            }
            rowKey = null;
            if (keyColumns != null) {
                return true;
            }
            Bytes value = keys.get(rowKey(), snapshot);
            if (value != null) {
                row.reset(value);
            }
            return value != null;
        }

        private Bytes rowKey() {
            if (entries == null) {
                return scan.key();
            }
            if (rowKey == null) {
                rowKey = rows.key(entries.rowSuffix(key.reset(scan.key()), scan.value()));
            }
            return rowKey;
        }

        private void decode(@Nullable Object[] values, int from, int to) {
            for (int i = from; i < to; i++) {
                ColumnDecoder decoder = decoders[i];
                if (decoder == null) {
                    values[i] = rowKey().toArray();
                } else {
                    values[i] = keyColumns == null ? decoder.read(row) : fromKey(keyColumns.get(i));
                }
            }
        }

        private @Nullable Object fromKey(KeyColumn column) {
            Bytes source = column.isInRowKey() ? rowKey() : scan.key();
            return Objects.requireNonNull(column.layout()).read(key.reset(source), column.place());
        }
    }
}
