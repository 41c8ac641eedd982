package io.headgate.pgwire;

import io.headgate.sql.CatalogTable;
import io.headgate.sql.SqlColumn;
import io.headgate.sql.SqlType;
import io.headgate.sql.TableShape;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One table of the emulated PostgreSQL catalog, whose rows are computed from the existing tables. */
record PgCatalogTable(
        String name, List<SqlColumn> columns, Function<List<TableShape>, List<List<@Nullable Object>>> rowsOf)
        implements CatalogTable {
    /**
     * A table.
     *
     * @param columns names, each with its type behind a colon unless that is {@code text}
     */
    static PgCatalogTable of(
            String name, String columns, Function<List<TableShape>, List<List<@Nullable Object>>> rowsOf) {
        return new PgCatalogTable(
                name,
                Arrays.stream(columns.strip().split("\\s+", -1))
                        .map(PgCatalogTable::column)
                        .toList(),
                rowsOf);
    }

    /** A table of something that does not exist here. */
    static PgCatalogTable empty(String name, String columns) {
        return of(name, columns, _ -> List.of());
    }

    private static SqlColumn column(String text) {
        int colon = text.indexOf(':');
        return colon < 0
                ? new SqlColumn(text, SqlType.TEXT)
                : new SqlColumn(
                        text.substring(0, colon),
                        SqlType.valueOf(text.substring(colon + 1).toUpperCase(Locale.ROOT)));
    }

    @Override
    public String comment() {
        return "Same as in PostgreSQL.";
    }

    @Override
    public Iterable<? extends List<@Nullable Object>> rows(Asked asked, List<TableShape> tables) {
        return rowsOf.apply(tables);
    }
}
