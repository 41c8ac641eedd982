package io.headgate.sql.plan;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.BoundTableExpression;
import io.headgate.sql.bind.TableExpressionKind;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.storage.RowExpression;
import io.headgate.sql.storage.StoredExpressions;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.type.DataType;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Compiles the expressions in the definitions of one catalog's tables, each once. Confined to a session. */
public final class StoredExpressionCompiler implements StoredExpressions {
    private final BindContext context;

    /** By the identity of the table, because DDL compiles for definitions that are not in the catalog yet. */
    private final IdentityHashMap<TableDefinition, Map<Object, RowExpression>> compiled = new IdentityHashMap<>();

    private record TypedText(String sql, DataType type, int modifier) {}

    public StoredExpressionCompiler(BindContext context) {
        this.context = context;
    }

    @Override
    public RowExpression compile(TableDefinition table, String sql, DataType type, int modifier) {
        return cached(
                table,
                new TypedText(sql, type, modifier),
                () -> Binder.tableExpression(
                        SqlParser.expression(sql), table, TableExpressionKind.USING, type, modifier, context));
    }

    @Override
    public RowExpression columnDefault(TableDefinition table, ColumnDefinition column) {
        return cached(table, column, () -> Binder.columnDefault(table, column, context));
    }

    private RowExpression cached(TableDefinition table, Object key, Supplier<BoundTableExpression> binder) {
        try {
            return compiled.computeIfAbsent(table, _ -> new HashMap<>())
                    .computeIfAbsent(key, _ -> QueryPlanner.compile(binder.get(), context));
        } catch (SqlException e) {
            throw e.withoutPosition();
        }
    }
}
