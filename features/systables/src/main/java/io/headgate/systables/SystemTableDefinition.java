package io.headgate.systables;

import io.headgate.sql.spi.Bound;
import io.headgate.sql.spi.SqlColumn;
import io.headgate.sql.spi.SystemTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A SQL system table: its name, its documented columns, and the source that produces its rows when it is queried.
 *
 * @param told the columns, with their descriptions
 * @param searchableColumns the columns whose bounds {@code source} uses to select rows
 * @param source called when the table is queried
 */
public record SystemTableDefinition(
        String name, String comment, List<SystemColumn> told, List<String> searchableColumns, Source source)
        implements SystemTable {
    /** Where the rows are. Any thread but an event loop. */
    @FunctionalInterface
    public interface Source {
        /** Rows as long as the list of columns; values are of the Java types that the columns' types name. */
        Iterable<List<@Nullable Object>> rows(Request asked, List<Bound> bounds);
    }

    public SystemTableDefinition {
        told = List.copyOf(told);
        searchableColumns = List.copyOf(searchableColumns);
    }

    /** One that always gives all rows. */
    static SystemTableDefinition whole(
            String name,
            String comment,
            List<SystemColumn> told,
            Function<Request, Iterable<List<@Nullable Object>>> rows) {
        return new SystemTableDefinition(name, comment, told, List.of(), (asked, _) -> rows.apply(asked));
    }

    /** Some columns of this table, under another name. */
    public SystemTableDefinition only(String itsName, String itsComment, List<String> columns) {
        List<String> names = told.stream().map(SystemColumn::name).toList();
        int[] places = columns.stream().mapToInt(names::indexOf).toArray();
        return whole(
                itsName,
                itsComment,
                Arrays.stream(places).mapToObj(told::get).toList(),
                asked -> () -> StreamSupport.stream(rows(asked).spliterator(), /* parallel= */ false)
                        .map(row -> {
                            List<@Nullable Object> cells = new ArrayList<>(places.length);
                            for (int place : places) {
                                cells.add(row.get(place));
                            }
                            return cells;
                        })
                        .iterator());
    }

    @Override
    public List<SqlColumn> columns() {
        return told.stream().map(SystemColumn::sql).toList();
    }

    @Override
    public String comment(String column) {
        return told.stream()
                .filter(each -> each.name().equals(column))
                .map(SystemColumn::help)
                .findFirst()
                .orElse("");
    }

    @Override
    public Iterable<List<@Nullable Object>> rows(Request asked) {
        return source.rows(asked, List.of());
    }

    @Override
    public Iterable<List<@Nullable Object>> rowsWithin(Request asked, List<Bound> bounds) {
        return source.rows(asked, bounds);
    }
}
