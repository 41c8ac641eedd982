package io.headgate.sql.bind;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The values that the columns of a table get when a statement gives them none. */
final class ColumnDefaults {
    private final StatementState statement;
    private final TableDefinition table;

    /** A list of rows can say {@code DEFAULT} many times. */
    private final Map<Integer, Expr> byColumn = new HashMap<>();

    ColumnDefaults(StatementState statement, TableDefinition table) {
        this.statement = statement;
        this.table = table;
    }

    Expr of(ColumnDefinition column) {
        return byColumn.computeIfAbsent(column.number(), _ -> statement.inStoredText(() -> bind(column)));
    }

    private Expr bind(ColumnDefinition column) {
        if (column.identity() != ColumnDefinition.Identity.NONE) {
            var sequence = new Expr.Constant(Types.REGCLASS, Integer.toUnsignedLong(column.identitySequence()));
            return statement
                    .casts()
                    .explicit(
                            statement.functions().call("nextval", List.of(sequence)),
                            column.type(),
                            ValueCodec.NO_MODIFIER);
        }
        if (column.defaultSql() == null) {
            return new Expr.Constant(column.type(), column.modifier(), null);
        }
        try {
            return new TableExpressionBinder(statement, TableExpressionKind.DEFAULT)
                    .bind(SqlParser.expression(column.defaultSql()), table, column.type(), column.modifier())
                    .expression();
        } catch (SqlException e) {
            throw e.within("default of column \"" + column.name() + "\"");
        }
    }
}
