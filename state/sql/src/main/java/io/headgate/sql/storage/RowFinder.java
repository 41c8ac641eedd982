package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows with given values in some columns, after all writes so far, through the best index. Null matches null.
 * The transaction depends on what it reads, at every isolation level.
 */
final class RowFinder {
    private final QueryContext context;
    private final TableDefinition table;
    private final int[] positions;
    private final TableReader reader;

    /** For each leading key of the index, its place among the columns. */
    private final List<Integer> keyPlaces;

    RowFinder(QueryContext context, TableDefinition table, List<Integer> columns) {
        this(
                context,
                table,
                columns,
                table.indexes().stream()
                        .filter(index -> index.isReadable()
                                && index.predicateSql() == null
                                && !leadingKeys(index, columns).isEmpty())
                        .max(Comparator.comparingInt((IndexDefinition index) ->
                                        leadingKeys(index, columns).size())
                                .thenComparing(IndexDefinition::isUnique))
                        .orElse(null));
    }

    /** Finds rows by the columns of an index. */
    RowFinder(QueryContext context, TableDefinition table, IndexDefinition index) {
        this(context, table, index.columnNumbers(), index);
    }

    private RowFinder(
            QueryContext context, TableDefinition table, List<Integer> columns, @Nullable IndexDefinition index) {
        this.context = context;
        this.table = table;
        positions = columns.stream().mapToInt(table::position).toArray();
        keyPlaces = index == null ? List.of() : leadingKeys(index, columns);
        int[] read = IntStream.concat(columns.stream().mapToInt(Integer::intValue), IntStream.of(TableReader.ROW_ID))
                .toArray();
        reader = new TableReader(table, index, read, columns.size());
    }

    private static List<Integer> leadingKeys(IndexDefinition index, List<Integer> columns) {
        return index.columnNumbers().stream()
                .map(columns::indexOf)
                .takeWhile(place -> place >= 0)
                .toList();
    }

    boolean exists(List<@Nullable Object> values) {
        return !ids(values, 1).isEmpty();
    }

    /** Returns the keys of the first rows that match. */
    List<Bytes> ids(List<@Nullable Object> values, int limit) {
        var equal = new ArrayList<@Nullable Object>();
        keyPlaces.forEach(place -> equal.add(values.get(place)));
        var range = new IndexRange(equal, null, null);
        context.transaction().keys().dependOn(reader.keyRange(range));
        RowCursor cursor = reader.open(context, TransactionKeys.LATEST, range, false, row -> matches(row, values));
        var ids = new ArrayList<Bytes>();
        @Nullable Object[][] next = new Object[1][];
        while (ids.size() < limit && cursor.fill(next, 1) > 0) {
            ids.add(Bytes.wrap((byte[]) Objects.requireNonNull(next[0][positions.length])));
        }
        return ids;
    }

    private boolean matches(@Nullable Object[] row, List<@Nullable Object> values) {
        for (int i = 0; i < positions.length; i++) {
            if (!ReferenceValues.isSame(table.columns().get(positions[i]).type(), row[i], values.get(i))) {
                return false;
            }
        }
        return true;
    }
}
