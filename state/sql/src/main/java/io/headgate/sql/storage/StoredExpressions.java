package io.headgate.sql.storage;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.type.DataType;

/** Compiles the SQL text in the definition of a table. */
public interface StoredExpressions {
    /** Compiles an expression over the table's columns, and casts it to a type as an assignment does. */
    RowExpression compile(TableDefinition table, String sql, DataType type, int modifier);

    /** Compiles the default of a column, which is null if it has none. */
    RowExpression columnDefault(TableDefinition table, ColumnDefinition column);
}
