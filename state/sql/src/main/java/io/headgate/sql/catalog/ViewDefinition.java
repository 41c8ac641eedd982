package io.headgate.sql.catalog;

import java.util.List;

/**
 * A view. The names in {@code columns} replace those of the query.
 *
 * @param columns empty, or of type {@code unknown}, for a view from format 1 whose query cannot be bound
 * @param parameters {@code reloptions}, each as {@code name=value}, such as {@code check_option=local}
 */
public record ViewDefinition(
        int oid, String schema, String name, List<ColumnDefinition> columns, String querySql, List<String> parameters)
        implements CatalogRelation {
    public ViewDefinition {
        columns = List.copyOf(columns);
        parameters = List.copyOf(parameters);
    }

    public ViewDefinition withName(String schema, String name) {
        return new ViewDefinition(oid, schema, name, columns, querySql, parameters);
    }

    public ViewDefinition withQuery(List<ColumnDefinition> columns, String querySql) {
        return new ViewDefinition(oid, schema, name, columns, querySql, parameters);
    }
}
