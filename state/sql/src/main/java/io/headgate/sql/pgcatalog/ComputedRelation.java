package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.ColumnBounds;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.function.FunctionContext;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A relation of {@code pg_catalog} or {@code information_schema} whose rows are computed in each scan. Immutable. */
final class ComputedRelation implements VirtualTable {
    /** The columns that identify the relation which a row describes. Clients nearly always filter on one. */
    private static final Map<String, Set<String>> SEARCHABLE = Map.ofEntries(
            Map.entry("pg_class", Set.of("oid", "relname")),
            Map.entry("pg_attribute", Set.of("attrelid")),
            Map.entry("pg_constraint", Set.of("conrelid")),
            Map.entry("pg_index", Set.of("indrelid")),
            Map.entry("pg_sequence", Set.of("seqrelid")),
            Map.entry("pg_rewrite", Set.of("ev_class")),
            Map.entry("pg_tables", Set.of("tablename")),
            Map.entry("tables", Set.of("table_name")),
            Map.entry("views", Set.of("table_name")),
            Map.entry("pg_indexes", Set.of("tablename")),
            Map.entry("pg_views", Set.of("viewname")),
            Map.entry("columns", Set.of("table_name")));

    private final int oid;
    private final String schema;
    private final String name;
    private final boolean isView;
    private final List<ColumnDefinition> columns;
    private final Consumer<CatalogScan> source;
    private final Map<String, Integer> positions = new HashMap<>();
    private final @Nullable Object[] emptyRow;

    ComputedRelation(
            int oid,
            String schema,
            String name,
            boolean isView,
            List<ColumnDefinition> columns,
            Consumer<CatalogScan> source) {
        this.oid = oid;
        this.schema = schema;
        this.name = name;
        this.isView = isView;
        this.columns = List.copyOf(columns);
        this.source = source;
        emptyRow = new Object[columns.size()];
        for (int i = 0; i < emptyRow.length; i++) {
            ColumnDefinition column = columns.get(i);
            positions.put(column.name(), i);
            emptyRow[i] = column.isNotNull() ? CatalogRow.zero(column.type()) : null;
        }
    }

    @Override
    public int oid() {
        return oid;
    }

    @Override
    public String schema() {
        return schema;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<ColumnDefinition> columns() {
        return columns;
    }

    @Override
    public Set<String> searchableColumns() {
        return SEARCHABLE.getOrDefault(name, Set.of());
    }

    @Override
    public Iterator<@Nullable Object[]> rows(FunctionContext context, List<ColumnBounds> bounds) {
        var scan = new CatalogScan(this, context, bounds);
        source.accept(scan);
        return scan.rows().iterator();
    }

    @Override
    public boolean isSystemView() {
        return isView;
    }

    int positionOf(String column) {
        return Objects.requireNonNull(positions.get(column), column);
    }

    @Nullable
    Object[] emptyRow() {
        return emptyRow.clone();
    }
}
