package io.headgate.sql.session;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.pgcatalog.PgCatalog;
import io.headgate.sql.storage.QueryContext;
import io.headgate.sql.syntax.tree.QualifiedName;
import java.util.LinkedHashSet;
import java.util.List;

/** Resolves the relations that {@code COPY} and {@code LOCK} name. */
final class RelationNames {
    private RelationNames() {}

    static CatalogRelation resolve(QualifiedName name, QueryContext context) {
        if (name.database() != null && !name.database().equals(PgCatalog.DATABASE)) {
            throw SqlException.unsupported("a reference to another database");
        }
        SchemaCatalog catalog = context.catalog();
        String schema = name.schema();
        return catalog.queriedRelation(schema, name.name())
                .orElseThrow(() -> schema != null && catalog.schema(schema).isEmpty()
                        ? new SqlException(SqlState.INVALID_SCHEMA_NAME, "schema \"" + schema + "\" does not exist")
                        : new SqlException(SqlState.UNDEFINED_TABLE, "relation \"" + name + "\" does not exist"));
    }

    /** Returns the columns in the list of a {@code COPY}, or all that are not generated if the list is empty. */
    static List<ColumnDefinition> copiedColumns(CatalogRelation table, List<String> names) {
        if (names.isEmpty()) {
            return table.columns().stream()
                    .filter(column -> column.generatedSql() == null)
                    .toList();
        }
        var columns = new LinkedHashSet<ColumnDefinition>();
        for (String name : names) {
            ColumnDefinition column = table.columns().stream()
                    .filter(each -> each.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new SqlException(
                            SqlState.UNDEFINED_COLUMN,
                            "column \"" + name + "\" of relation \"" + table.name() + "\" does not exist"));
            if (column.generatedSql() != null) {
                throw new SqlException(
                        SqlState.INVALID_COLUMN_REFERENCE, "column \"" + name + "\" is a generated column");
            }
            if (!columns.add(column)) {
                throw new SqlException(SqlState.DUPLICATE_COLUMN, "column \"" + name + "\" specified more than once");
            }
        }
        return List.copyOf(columns);
    }

    static List<String> names(List<ColumnDefinition> columns) {
        return columns.stream().map(ColumnDefinition::name).toList();
    }
}
