package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.PlanSteps;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.RowChange;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Binds {@code INSERT}. */
final class InsertBinder {
    /** The rows to insert, with the values for the columns that the statement assigns, by their position. */
    private record Source(LogicalPlan plan, SortedMap<Integer, Expr> values) {}

    private final QueryLevel level;
    private final SqlQuery.Insert insert;
    private final ModificationBinder target;
    private final TableDefinition table;
    private final ColumnDefaults defaults;
    private final List<SqlQuery.TargetColumn> columns;

    /** The positions in the table of the first columns. A view's later ones need not be assignable. */
    private final List<Integer> positions = new ArrayList<>();

    InsertBinder(QueryLevel level, SqlQuery.Insert insert) {
        this.level = level;
        this.insert = insert;
        target = new ModificationBinder(level, insert.table());
        table = target.table();
        defaults = new ColumnDefaults(level.statement(), table);
        WriteTarget written = target.target();
        written.requireAssignableColumn();
        if (insert.columns().isEmpty()) {
            columns = written.relation().columns().stream()
                    .map(column -> new SqlQuery.TargetColumn(column.name(), List.of(), 0))
                    .toList();
        } else {
            columns = insert.columns();
            checkDistinctColumns();
        }
    }

    BoundQuery bind() {
        Source source = switch (insert.source()) {
            case null -> new Source(LogicalPlan.SINGLE_ROW, new TreeMap<>());
            case SqlQuery.Values values
            when values.with() == null && values.tail().equals(SqlQuery.Tail.NONE) ->
                values.rows().size() == 1 ? singleRow(values.rows().getFirst()) : rows(values.rows());
            case SqlQuery query -> query(query);
        };
        List<Expr> row = withDefaults(source.values());

        RowChange.OnConflict onConflict =
                insert.onConflict() == null ? null : new ConflictBinder(level, target).bind(insert.onConflict());
        level.scope().replace(List.of());
        return target.returning(insert.returning()).above(source.plan(), new RowChange.Insert(row, onConflict));
    }

    /** Returns the row that an action of {@code MERGE} inserts. */
    List<Expr> mergedRow() {
        List<SqlExpression> written = insert.source() instanceof SqlQuery.Values values
                ? values.rows().getFirst()
                : List.of();
        return withDefaults(
                level.in(Clause.VALUES, () -> assign(new ConstructorBinder(level).listWithDefaults(written), written)));
    }

    private List<Expr> withDefaults(Map<Integer, Expr> values) {
        var row = new ArrayList<Expr>();
        for (ColumnDefinition column : table.columns()) {
            Expr value = values.get(row.size());
            row.add(value == null ? defaults.of(column) : value);
        }
        return row;
    }

    private Source singleRow(List<SqlExpression> written) {
        SortedMap<Integer, Expr> values = level.in(
                Clause.SINGLE_INSERTED_ROW,
                () -> assign(new ConstructorBinder(level).listWithDefaults(written), written));
        if (level.setReturningCalls() == 0) {
            return new Source(LogicalPlan.SINGLE_ROW, values);
        }
        var assignments = new ArrayList<Assignment>();
        values.values().forEach(value -> assignments.add(new Assignment(PlanVariable.of("value", value), value)));
        LogicalPlan plan = PlanSteps.expandSets(LogicalPlan.SINGLE_ROW, assignments);
        Iterator<Assignment> expanded = assignments.iterator();
        values.replaceAll((_, _) -> expanded.next().value());
        return new Source(plan, values);
    }

    /** Each value is converted to its column on its own, so the rows need no common types. */
    private Source rows(List<List<SqlExpression>> written) {
        var rows = new ArrayList<List<Expr>>();
        var outputs = new TreeMap<Integer, PlanVariable>();
        List<Optional<Expr>> first = null;
        for (List<SqlExpression> row : written) {
            List<Optional<Expr>> bound =
                    level.in(Clause.VALUES, () -> new ConstructorBinder(level).listWithDefaults(row));
            first = Objects.requireNonNullElse(first, bound);
            QueryBinder.checkSameLength(first, bound, row.getFirst().position());
            SortedMap<Integer, Expr> values = level.in(Clause.VALUES, () -> assign(bound, row));
            if (rows.isEmpty()) {
                values.keySet().forEach(position -> {
                    ColumnDefinition column = table.columns().get(position);
                    outputs.put(position, new PlanVariable(column.name(), column.type(), column.modifier()));
                });
            }
            rows.add(List.copyOf(values.values()));
        }
        return new Source(
                new LogicalPlan.Values(List.copyOf(outputs.values()), rows), new TreeMap<Integer, Expr>(outputs));
    }

    private Source query(SqlQuery query) {
        BoundQuery bound = QueryBinder.untyped(query, level.child());
        List<Optional<Expr>> values = bound.values().stream().map(Optional::of).toList();
        List<SqlExpression> written = query instanceof SqlQuery.Select select
                ? select.targets().stream().map(SqlQuery.Target::expression).toList()
                : List.of();
        return new Source(bound.plan(), level.in(Clause.VALUES, () -> assign(values, written)));
    }

    /**
     * Converts the values of a row to their columns.
     *
     * @param written for the positions of errors
     */
    private SortedMap<Integer, Expr> assign(List<Optional<Expr>> values, List<SqlExpression> written) {
        if (values.size() > columns.size()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "INSERT has more expressions than target columns")
                    .at(position(written, columns.size()));
        }
        if (values.size() < insert.columns().size()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "INSERT has more target columns than expressions")
                    .at(columns.get(values.size()).position());
        }
        resolvePositions(values.size());
        var row = new RowAssignments(level, table, defaults);
        for (int i = 0; i < values.size(); i++) {
            int position = positions.get(i);
            ColumnDefinition column = table.columns().get(position);
            try {
                var absent = new Expr.Constant(column.type(), column.modifier(), null);
                row.assign(position, columns.get(i), values.get(i).orElse(null), absent);
            } catch (SqlException e) {
                throw e.at(position(written, i));
            }
        }
        row.checkGenerated(insert.overriding() != SqlQuery.Overriding.NONE);
        if (insert.overriding() == SqlQuery.Overriding.USER_VALUE) {
            row.values()
                    .keySet()
                    .removeIf(position -> table.columns().get(position).identity() != ColumnDefinition.Identity.NONE);
        }
        return row.values();
    }

    private void resolvePositions(int count) {
        while (positions.size() < count) {
            positions.add(RowAssignments.position(table, target.target().inTable(columns.get(positions.size()))));
        }
    }

    private static int position(List<SqlExpression> written, int index) {
        return written.isEmpty()
                ? 0
                : written.get(Math.min(index, written.size() - 1)).position();
    }

    /** Only parts of a column can be listed more than once. */
    private void checkDistinctColumns() {
        var whole = new HashSet<String>();
        var listed = new HashSet<String>();
        for (SqlQuery.TargetColumn column : columns) {
            resolvePositions(positions.size() + 1);
            if ((column.steps().isEmpty() ? listed : whole).contains(column.name())) {
                throw new SqlException(
                                SqlState.DUPLICATE_COLUMN, "column \"" + column.name() + "\" specified more than once")
                        .at(column.position());
            }
            listed.add(column.name());
            if (column.steps().isEmpty()) {
                whole.add(column.name());
            }
        }
    }
}
