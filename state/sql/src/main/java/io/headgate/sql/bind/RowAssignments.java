package io.headgate.sql.bind;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The values that an {@code INSERT} or {@code SET} clause gives to the columns of one row. */
final class RowAssignments {
    private final QueryLevel level;
    private final TableDefinition table;
    private final ColumnDefaults defaults;

    /** The values by the position of the column in the table. */
    private final SortedMap<Integer, Expr> values = new TreeMap<>();

    /** The columns of which only parts are assigned, with the number of assignments. */
    private final Map<Integer, Integer> partial = new HashMap<>();

    /** The columns that were given a value other than {@code DEFAULT}. */
    private final BitSet explicit = new BitSet();

    RowAssignments(QueryLevel level, TableDefinition table, ColumnDefaults defaults) {
        this.level = level;
        this.table = table;
        this.defaults = defaults;
    }

    /** Returns the position in the table of the column that is assigned. */
    static int position(TableDefinition table, SqlQuery.TargetColumn target) {
        if (ColumnResolver.isSystemColumn(target.name())
                && table.column(target.name()).isEmpty()) {
            throw SqlException.unsupported("an assignment to the system column " + target.name())
                    .at(target.position());
        }
        return table.position(table.column(target.name())
                .orElseThrow(() -> new SqlException(
                                SqlState.UNDEFINED_COLUMN,
                                "column \"" + target.name() + "\" of relation \"" + table.name() + "\" does not exist")
                        .at(target.position()))
                .number());
    }

    /**
     * Assigns a value to a column or to a part of it.
     *
     * @param value null for {@code DEFAULT}
     * @param old the column's value before the statement
     */
    void assign(int position, SqlQuery.TargetColumn target, @Nullable Expr value, Expr old) {
        ColumnDefinition column = table.columns().get(position);
        boolean isPartial = !target.steps().isEmpty();
        if (values.containsKey(position) && !(isPartial && partial.containsKey(position))) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR, "multiple assignments to same column \"" + column.name() + "\"");
        }
        if (value == null) {
            if (isPartial) {
                throw SqlException.unsupported("DEFAULT for a part of a column");
            }
            values.put(position, defaults.of(column));
            return;
        }
        explicit.set(position);
        if (!isPartial) {
            values.put(position, convert(value, column));
        } else if (partial.merge(position, 1, Integer::sum) <= SqlLimits.MAX_DEPTH) {
            Expr container = values.getOrDefault(position, old);
            values.put(
                    position,
                    convert(
                            new IndirectionBinder(level).assign(container, target.steps(), value, column.name()),
                            column));
        } else {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "at most " + SqlLimits.MAX_DEPTH + " parts of column \"" + column.name() + "\" can be assigned");
        }
    }

    /** Returns the assigned values by the position of their column. */
    SortedMap<Integer, Expr> values() {
        return values;
    }

    /** Rejects a value for a column that the table generates. An identity column can allow one. */
    void checkGenerated(boolean overridesIdentity) {
        explicit.stream().mapToObj(table.columns()::get).forEach(column -> {
            boolean isIdentity = column.identity() == ColumnDefinition.Identity.ALWAYS;
            if (column.generatedSql() != null || (isIdentity && !overridesIdentity)) {
                throw new SqlException(
                                SqlState.GENERATED_ALWAYS,
                                "cannot assign a non-DEFAULT value to column \"" + column.name() + "\"")
                        .withDetail(
                                isIdentity
                                        ? "It is an identity column defined as GENERATED ALWAYS."
                                        : "It is a generated column.");
            }
        });
    }

    private Expr convert(Expr value, ColumnDefinition column) {
        return level.casts()
                .assign(
                        value,
                        column.type(),
                        column.modifier(),
                        () -> "column \"%s\" is of type %s but expression is of type %s"
                                .formatted(column.name(), column.type(), value.type()));
    }
}
