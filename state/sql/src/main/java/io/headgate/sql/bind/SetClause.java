package io.headgate.sql.bind;

import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A bound {@code SET} clause of {@code UPDATE} or {@code ON CONFLICT}.
 *
 * @param shared the rows of subqueries that assign several columns, which {@code newRow} takes fields of
 */
record SetClause(List<Assignment> shared, List<Expr> newRow) {
    static SetClause bind(
            List<SqlQuery.Assignment> assignments, TableDefinition table, List<PlanVariable> oldRow, QueryLevel level) {
        return level.in(Clause.UPDATE, () -> {
            var shared = new ArrayList<Assignment>();
            // All values are bound before any is converted, which matters for the types of parameters.
            List<List<Optional<Expr>>> values = assignments.stream()
                    .map(each -> values(each, shared, level))
                    .toList();
            assignments.forEach(each -> each.columns().forEach(column -> RowAssignments.position(table, column)));
            var row = new RowAssignments(level, table, new ColumnDefaults(level.statement(), table));
            for (int i = 0; i < assignments.size(); i++) {
                List<SqlQuery.TargetColumn> targets = assignments.get(i).columns();
                for (int j = 0; j < targets.size(); j++) {
                    int position = RowAssignments.position(table, targets.get(j));
                    try {
                        row.assign(
                                position, targets.get(j), values.get(i).get(j).orElse(null), oldRow.get(position));
                    } catch (SqlException e) {
                        throw e.at(assignments.get(i).value().position());
                    }
                }
            }
            row.checkGenerated(/* overridesIdentity= */ false);
            var newRow = new ArrayList<Expr>(oldRow);
            row.values().forEach(newRow::set);
            return new SetClause(shared, newRow);
        });
    }

    /** Returns a value for each column of an assignment; an empty one for {@code DEFAULT}. */
    private static List<Optional<Expr>> values(
            SqlQuery.Assignment assignment, List<Assignment> shared, QueryLevel level) {
        SqlExpression source = assignment.value();
        try {
            List<Optional<Expr>> values;
            if (!assignment.multiple()) {
                values = List.of(
                        source instanceof SqlExpression.Default ? Optional.empty() : Optional.of(level.bind(source)));
            } else if (source instanceof SqlExpression.RowConstructor row) {
                values = new ConstructorBinder(level).listWithDefaults(row.fields());
            } else if (source instanceof SqlExpression.Subquery subquery) {
                Expr row = new SubqueryBinder(level).row(subquery.query());
                shared.add(new Assignment(PlanVariable.of("row", row), row));
                values = IndirectionBinder.fieldsOf(shared.getLast().variable()).stream()
                        .map(Optional::of)
                        .toList();
            } else {
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "source for a multiple-column UPDATE item must be a sub-SELECT or ROW() expression");
            }
            if (values.size() != assignment.columns().size()) {
                throw new SqlException(SqlState.SYNTAX_ERROR, "number of columns does not match number of values");
            }
            return values;
        } catch (SqlException e) {
            throw e.at(source.position());
        }
    }
}
