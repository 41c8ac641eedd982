package io.headgate.sql.session;

import io.headgate.sql.catalog.ColumnBounds;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.spi.Bound;
import io.headgate.sql.spi.SqlColumn;
import io.headgate.sql.spi.SystemTable;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Presents a {@link SystemTable} to the planner, and converts between its Java values and the engine's. */
final class SystemTableAdapter implements VirtualTable {
    private final int oid;
    private final SystemTable table;
    private final List<SqlColumn> javaColumns;
    private final List<ColumnDefinition> columns;

    SystemTableAdapter(int oid, SystemTable table) {
        this.oid = oid;
        this.table = table;
        javaColumns = table.columns();
        columns = IntStream.range(0, javaColumns.size())
                .mapToObj(i -> ColumnDefinition.of(
                        i + 1,
                        javaColumns.get(i).name(),
                        SystemValues.dataType(javaColumns.get(i).type()),
                        ValueCodec.NO_MODIFIER))
                .toList();
    }

    @Override
    public int oid() {
        return oid;
    }

    @Override
    public String schema() {
        return SchemaCatalog.HEADGATE;
    }

    @Override
    public String name() {
        return table.name();
    }

    @Override
    public List<ColumnDefinition> columns() {
        return columns;
    }

    @Override
    public String comment(int column) {
        return column == 0
                ? table.comment()
                : table.comment(columns.get(column - 1).name());
    }

    @Override
    public Set<String> searchableColumns() {
        return Set.copyOf(table.searchableColumns());
    }

    @Override
    public Iterator<@Nullable Object[]> rows(FunctionContext context, List<ColumnBounds> bounds) {
        var session = (SessionContext) context;
        var javaBounds = new ArrayList<Bound>();
        for (SqlColumn column : javaColumns) {
            for (ColumnBounds each : bounds) {
                if (each.column().equals(column.name())) {
                    Object least = SystemValues.toBound(each.lowest(), column.type());
                    Object most = SystemValues.toBound(each.highest(), column.type());
                    if (least != null || most != null) {
                        javaBounds.add(new Bound(column.name(), least, most));
                    }
                }
            }
        }
        return session.systemTableReads().rows(this, javaBounds).iterator();
    }

    /** Reads the rows within the bounds, and counts them against the statement's memory. */
    List<@Nullable Object[]> read(SystemTable.Request request, List<Bound> bounds, SessionContext context) {
        var rows = new ArrayList<@Nullable Object[]>();
        for (List<@Nullable Object> values : context.guard().withoutTurn(() -> table.rowsWithin(request, bounds))) {
            context.checkCancelled();
            if (rows.size() == SqlLimits.MAX_SYSTEM_TABLE_ROWS) {
                throw tooManyRows();
            }
            @Nullable Object[] row = new Object[columns.size()];
            long bytes = 0;
            for (int i = 0; i < row.length; i++) {
                Object value = values.get(i);
                row[i] = value == null
                        ? null
                        : SystemValues.toEngine(value, javaColumns.get(i).type());
                bytes += RowSizes.value(columns.get(i).type(), row[i]);
            }
            context.reserve(bytes);
            rows.add(row);
        }
        return rows;
    }

    private SqlException tooManyRows() {
        var error = new SqlException(
                SqlState.PROGRAM_LIMIT_EXCEEDED,
                "more than " + SqlLimits.MAX_SYSTEM_TABLE_ROWS + " rows of " + table.name());
        List<String> searchable = table.searchableColumns();
        return searchable.isEmpty() ? error : error.withHint("Filter by " + String.join(", ", searchable) + ".");
    }
}
