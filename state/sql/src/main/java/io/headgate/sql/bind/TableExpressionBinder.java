package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.bind.typing.CastBuilder;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Binds an expression outside a query, with the columns of at most one table in scope. */
final class TableExpressionBinder {
    private final QueryLevel level;
    private final TableExpressionKind kind;

    TableExpressionBinder(StatementState statement, TableExpressionKind kind) {
        level = QueryLevel.top(statement);
        this.kind = kind;
    }

    BoundTableExpression bind(
            SqlExpression expression, @Nullable TableDefinition table, @Nullable DataType target, int modifier) {
        List<PlanVariable> columns = List.of();
        if (table != null && kind != TableExpressionKind.DEFAULT) {
            columns = FromEntry.variables(table);
            level.scope().add(FromEntry.ofRelation(level, table, null, columns));
        }
        Expr value = level.bind(expression, kind.clause);
        try {
            if (kind == TableExpressionKind.GENERATED && table != null) {
                rejectGeneratedColumns(value, table, columns);
            }
            // The assignment to the column is not part of the expression, so it need not be immutable.
            if (kind.mustBeImmutable() && ExprSearch.volatility(value) != FunctionSignature.Volatility.IMMUTABLE) {
                throw new SqlException(
                        SqlState.INVALID_OBJECT_DEFINITION, "functions in " + kind.clause + " must be immutable");
            }
            return new BoundTableExpression(convert(value, target, modifier), columns);
        } catch (SqlException e) {
            throw e.at(expression.position());
        }
    }

    private Expr convert(Expr value, @Nullable DataType target, int modifier) {
        CastBuilder casts = level.casts();
        if (kind.isCondition()) {
            return casts.argument(value, Types.BOOL, kind == TableExpressionKind.CHECK ? "CHECK" : "WHERE");
        }
        if (target == null) {
            return casts.typed(value);
        }
        return casts.assign(
                value,
                target,
                modifier,
                () -> "an expression of type " + value.type() + " cannot be assigned to type " + target);
    }

    private static void rejectGeneratedColumns(Expr value, TableDefinition table, List<PlanVariable> columns) {
        for (int i = 0; i < columns.size(); i++) {
            ColumnDefinition column = table.columns().get(i);
            if (column.generatedSql() != null && Exprs.contains(value, columns.get(i)::equals)) {
                throw new SqlException(
                        SqlState.INVALID_OBJECT_DEFINITION,
                        "cannot use generated column \"" + column.name() + "\" in column generation expression");
            }
        }
    }
}
