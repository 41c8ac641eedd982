package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.sql.type.DataType;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows with given values in some columns, after all writes so far, through the best index. Null matches null.
 * A transaction with one snapshot depends on what it reads. At {@code READ COMMITTED} that is the caller's duty.
 */
final class RowFinder {
    private final QueryContext context;
    private final List<DataType> columnTypes;
    private final List<DataType> types;
    private final TableReader reader;

    /** For each leading key of the index, its place among the columns. */
    private final List<Integer> keyPlaces;

    /** Finds rows by values of some types. A column of another type is cast to it, and no index serves that column. */
    RowFinder(QueryContext context, TableDefinition table, List<Integer> columns, List<DataType> types) {
        this(
                context,
                table,
                columns,
                types,
                table.indexes().stream()
                        .filter(index -> index.isReadable()
                                && index.predicateSql() == null
                                && !leadingKeys(table, index, columns, types).isEmpty())
                        .max(Comparator.comparingInt(
                                        (IndexDefinition index) -> leadingKeys(table, index, columns, types)
                                                .size())
                                .thenComparing(IndexDefinition::isUnique))
                        .orElse(null));
    }

    /** Finds rows by the columns of an index. */
    RowFinder(QueryContext context, TableDefinition table, IndexDefinition index) {
        this(context, table, index.columnNumbers(), ReferenceValues.types(table, index.columnNumbers()), index);
    }

    private RowFinder(
            QueryContext context,
            TableDefinition table,
            List<Integer> columns,
            List<DataType> types,
            @Nullable IndexDefinition index) {
        this.context = context;
        this.types = types;
        columnTypes = ReferenceValues.types(table, columns);
        keyPlaces = index == null ? List.of() : leadingKeys(table, index, columns, types);
        int[] read = IntStream.concat(columns.stream().mapToInt(Integer::intValue), IntStream.of(TableReader.ROW_ID))
                .toArray();
        reader = new TableReader(table, index, read, columns.size());
    }

    private static List<Integer> leadingKeys(
            TableDefinition table, IndexDefinition index, List<Integer> columns, List<DataType> types) {
        return index.columnNumbers().stream()
                .map(columns::indexOf)
                .takeWhile(place ->
                        place >= 0 && table.column(columns.get(place)).type().isSame(types.get(place)))
                .toList();
    }

    boolean exists(List<@Nullable Object> values) {
        return !ids(values, 1).isEmpty();
    }

    @Nullable
    Bytes first(List<@Nullable Object> values) {
        List<Bytes> ids = ids(values, 1);
        return ids.isEmpty() ? null : ids.getFirst();
    }

    /** Returns the keys of the first rows that match. */
    List<Bytes> ids(List<@Nullable Object> values, int limit) {
        return next(open(values, TransactionKeys.LATEST), limit);
    }

    /** Starts a search in a snapshot, whose results {@link #next} returns. */
    RowCursor open(List<@Nullable Object> values, int snapshot) {
        if (!context.transaction().isReadCommitted()) {
            context.transaction().keys().dependOn(range(values));
        }
        return reader.open(context, snapshot, indexRange(values), false, row -> matches(row, values));
    }

    List<Bytes> next(RowCursor cursor, int limit) {
        var ids = new ArrayList<Bytes>();
        @Nullable Object[][] next = new Object[1][];
        while (ids.size() < limit && cursor.fill(next, 1) > 0) {
            ids.add(Bytes.wrap((byte[]) Objects.requireNonNull(next[0][types.size()])));
        }
        return ids;
    }

    /** Returns the keys that a search reads. */
    KeyRange range(List<@Nullable Object> values) {
        return reader.keyRange(indexRange(values));
    }

    private IndexRange indexRange(List<@Nullable Object> values) {
        var equal = new ArrayList<@Nullable Object>();
        keyPlaces.forEach(place -> equal.add(values.get(place)));
        return new IndexRange(equal, null, null);
    }

    /** Returns whether the searched columns of a row, in their order, have some values. */
    boolean matches(@Nullable Object[] row, List<@Nullable Object> values) {
        for (int i = 0; i < types.size(); i++) {
            Object value = ReferenceValues.cast(row[i], columnTypes.get(i), types.get(i), context);
            if (!ReferenceValues.isSame(types.get(i), value, values.get(i))) {
                return false;
            }
        }
        return true;
    }
}
