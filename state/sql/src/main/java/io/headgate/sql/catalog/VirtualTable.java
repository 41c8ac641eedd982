package io.headgate.sql.catalog;

import io.headgate.sql.function.FunctionContext;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A read-only table whose rows are computed: a system table, or a table of {@code pg_catalog}. */
public non-sealed interface VirtualTable extends CatalogRelation {
    @Override
    List<ColumnDefinition> columns();

    /** Returns whether PostgreSQL defines this relation as a view. */
    default boolean isSystemView() {
        return false;
    }

    /** Returns the names of the columns whose bounds make {@link #rows} cheaper. */
    default Set<String> searchableColumns() {
        return Set.of();
    }

    /** Returns the comment on a column by its number, or on the table for 0; empty if there is none. */
    default String comment(int column) {
        return "";
    }

    /** Returns rows with all columns. They may include rows outside the bounds. */
    Iterator<@Nullable Object[]> rows(FunctionContext context, List<ColumnBounds> bounds);
}
