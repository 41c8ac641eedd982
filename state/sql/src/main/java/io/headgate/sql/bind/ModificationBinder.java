package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.bind.algebra.PlanSteps;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.RowChange;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Binds {@code UPDATE} and {@code DELETE}, and the target and {@code RETURNING} clause of any modification. */
final class ModificationBinder {
    private final QueryLevel level;
    private final FromItem.Table written;
    private final WriteTarget target;
    private final TableDefinition table;

    ModificationBinder(QueryLevel level, FromItem.Table written) {
        this.level = level;
        this.written = written;
        try {
            target = new WriteTarget(level, FromBinder.relation(written, level.statement()));
        } catch (SqlException e) {
            throw e.at(written.name().position());
        }
        table = target.table();

        level.statement().markWriting();
    }

    WriteTarget target() {
        return target;
    }

    TableDefinition table() {
        return table;
    }

    /** Returns the changed relation as an entry, for a row of its table. */
    FromEntry entry(List<PlanVariable> row) {
        return entry(row, target.project(row), written.alias());
    }

    /** Returns the entry {@code excluded} of {@code ON CONFLICT}. */
    FromEntry excluded(List<PlanVariable> row) {
        FromEntry entry = entry(row, target.project(row), new FromItem.Alias("excluded", List.of()));
        entry.hideSystemColumns();
        return entry;
    }

    private FromEntry entry(List<PlanVariable> row, WriteTarget.Projection projection, FromItem.@Nullable Alias alias) {
        FromEntry entry = FromEntry.ofRelation(level, target.relation(), alias, projection.columns());
        row.forEach(variable -> level.statement().origins().put(variable, entry));
        return entry;
    }

    BoundQuery update(SqlQuery.Update update) {
        LogicalPlan.Scan scan = scan();
        Supplier<LogicalPlan> source = from(scan, update.from());
        Expr where = level.condition(update.where(), Clause.WHERE);
        Returning returning = returning(update.returning());
        SetClause set = SetClause.bind(inTable(update.assignments()), table, scan.columns(), level);
        LogicalPlan input =
                PlanSteps.extend(RowLocks.forUpdate(PlanSteps.filter(source.get(), where), scan, set), set.shared());
        return returning.above(
                input, new RowChange.Update(Objects.requireNonNull(scan.rowId()), scan.columns(), set.newRow()));
    }

    /** Returns the assignments of a {@code SET} clause with the names that the columns have in the table. */
    List<SqlQuery.Assignment> inTable(List<SqlQuery.Assignment> assignments) {
        if (!target.isView()) {
            return assignments;
        }
        target.requireAssignableColumn();
        return assignments.stream()
                .map(each -> new SqlQuery.Assignment(
                        each.columns().stream().map(target::inTable).toList(), each.multiple(), withNullDefaults(each)))
                .toList();
    }

    /** {@code DEFAULT} is null for a view's column, whatever the default of the table's column is. */
    private static SqlExpression withNullDefaults(SqlQuery.Assignment assignment) {
        if (assignment.columns().stream().anyMatch(column -> !column.steps().isEmpty())) {
            return assignment.value();
        }
        UnaryOperator<SqlExpression> replace = value ->
                value instanceof SqlExpression.Default ? new SqlExpression.NullLiteral(value.position()) : value;
        return assignment.multiple() && assignment.value() instanceof SqlExpression.RowConstructor row
                ? new SqlExpression.RowConstructor(
                        row.fields().stream().map(replace).toList(), row.explicit(), row.position())
                : replace.apply(assignment.value());
    }

    BoundQuery delete(SqlQuery.Delete delete) {
        LogicalPlan.Scan scan = scan();
        Supplier<LogicalPlan> source = from(scan, delete.using());
        Expr where = level.condition(delete.where(), Clause.WHERE);
        Returning returning = returning(delete.returning());
        return returning.above(
                RowLocks.forChange(
                        PlanSteps.filter(source.get(), where), scan, RowLockMode.DELETE, /* isOptional= */ false),
                new RowChange.Delete(Objects.requireNonNull(scan.rowId()), scan.columns()));
    }

    /** A bound {@code RETURNING} clause, which reads the row as it is stored. */
    record Returning(WriteTarget target, List<PlanVariable> stored, List<BoundQuery.Output> columns) {
        BoundQuery above(LogicalPlan input, RowChange change) {
            LogicalPlan plan = new LogicalPlan.Modify(input, target.table(), change, stored);
            if (!(change instanceof RowChange.Delete)) {
                for (Expr check : target.checks(stored)) {
                    plan = new LogicalPlan.Filter(plan, check);
                }
            }
            BoundQuery query = BoundQuery.project(
                    plan,
                    columns.stream().map(BoundQuery.Output::name).toList(),
                    columns.stream().map(BoundQuery.Output::value).toList());
            if (target.hasSubquery()) {
                rejectRepeatedSubquery(query.plan());
            }
            return query;
        }
    }

    /** Each use of a view's column repeats its expression, but a subquery's variables must be defined only once. */
    private static void rejectRepeatedSubquery(LogicalPlan plan) {
        Set<LogicalPlan> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        if (ExprSearch.anywhere(plan, part -> part instanceof Expr.Subquery subquery && !seen.add(subquery.plan()))) {
            throw SqlException.unsupported("using a column with a subquery twice in a change to its view");
        }
    }

    /** Binds {@code RETURNING}, with the stored row in place of the first entry in scope, if there is any. */
    Returning returning(List<SqlQuery.Target> targets) {
        List<PlanVariable> stored = FromEntry.variables(table);
        if (targets.isEmpty()) {
            return new Returning(target, stored, List.of());
        }
        List<FromScope.Item> items = level.scope().items();
        level.scope()
                .replace(Stream.concat(
                                Stream.of(FromScope.Item.of(entry(stored))),
                                items.stream().skip(1))
                        .toList());
        var list = new SelectList(level);
        list.bind(targets, Clause.RETURNING);
        list.typeLiterals();
        level.scope().replace(items);
        if (list.columns().isEmpty()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "RETURNING must have at least one column");
        }
        return new Returning(target, stored, list.outputs());
    }

    LogicalPlan.Scan scan() {
        String name = written.alias() == null ? table.name() : written.alias().name();
        return new LogicalPlan.Scan(table, name, FromEntry.variables(table), FromBinder.rowId());
    }

    private Supplier<LogicalPlan> from(LogicalPlan.Scan scan, List<FromItem> others) {
        WriteTarget.Projection projection = target.project(scan.columns());
        FromSource rows = FromSource.of(
                entry(scan.columns(), projection, written.alias()), PlanSteps.filter(scan, projection.condition()));
        return new FromBinder(level, RowLocks.NONE).bind(rows, others);
    }
}
