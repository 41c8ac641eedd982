package io.headgate.sql.storage;

import io.headgate.sql.catalog.CheckConstraint;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.storage.format.LegacyValues;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Computes the generated columns of new rows, and checks their {@code NOT NULL} and {@code CHECK} constraints. */
final class RowChecks {
    private final QueryContext context;
    private final TableDefinition table;

    /** Compiled for the first row, so that an expression that cannot be compiled does not prevent deletions. */
    private @Nullable Compiled compiled;

    private record Generated(int position, RowExpression expression) {}

    private record Check(CheckConstraint constraint, RowExpression expression) {}

    private record Compiled(List<Generated> generated, List<Check> checks) {}

    RowChecks(QueryContext context, TableDefinition table) {
        this.context = context;
        this.table = table;
    }

    /** Returns a row with its generated columns, or throws if it violates a constraint. */
    @Nullable
    Object[] complete(@Nullable Object[] values) {
        if (compiled == null) {
            compiled = compile();
        }
        @Nullable Object[] row = compiled.generated().isEmpty() ? values : values.clone();
        for (Generated column : compiled.generated()) {
            row[column.position()] = column.expression().evaluate(row, context);
        }
        List<ColumnDefinition> columns = table.columns();
        for (int i = 0; i < columns.size(); i++) {
            if (row[i] == null && columns.get(i).isNotNull()) {
                throw ConstraintErrors.notNull(context, table, columns.get(i), row);
            }
        }
        for (Check check : compiled.checks()) {
            if (Objects.equals(check.expression().evaluate(row, context), false)) {
                throw ConstraintErrors.check(context, table, check.constraint(), row);
            }
        }
        if (!table.isTemporary() && context.transaction().isInFormat1()) {
            checkForOlderNodes(row);
        }
        return row;
    }

    private void checkForOlderNodes(@Nullable Object[] row) {
        for (int i = 0; i < table.columns().size(); i++) {
            ColumnDefinition column = table.columns().get(i);
            Object value = row[i];
            if (value != null
                    && !LegacyValues.isReadable(column, value)
                    && context.transaction().hasOlderNodes()) {
                throw LegacyValues.unsupported(column);
            }
        }
    }

    private Compiled compile() {
        var generated = new ArrayList<Generated>();
        for (int i = 0; i < table.columns().size(); i++) {
            ColumnDefinition column = table.columns().get(i);
            String sql = column.generatedSql();
            if (sql != null) {
                generated.add(
                        new Generated(i, context.expressions().compile(table, sql, column.type(), column.modifier())));
            }
        }
        var checks = new ArrayList<Check>();
        for (CheckConstraint check : table.checks()) {
            try {
                checks.add(new Check(
                        check, context.expressions().compile(table, check.sql(), Types.BOOL, ValueCodec.NO_MODIFIER)));
            } catch (SqlException e) {
                throw e.within("check constraint \"" + check.name() + "\"");
            }
        }
        // PostgreSQL reports the first violated constraint in the order of names.
        checks.sort(Comparator.comparing(check -> check.constraint().name()));
        return new Compiled(generated, checks);
    }
}
