package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.PlanSteps;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.RowChange;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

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
        if (target.hasSubquery()) {
            throw SqlException.unsupported("writing to a view with a subquery among its columns");
        }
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
        return entry(row, target.project(row));
    }

    private FromEntry entry(List<PlanVariable> row, WriteTarget.Projection projection) {
        FromEntry entry = FromEntry.ofRelation(level, target.relation(), written.alias(), projection.columns());
        row.forEach(variable -> level.statement().origins().put(variable, entry));
        return entry;
    }

    BoundQuery update(SqlQuery.Update update) {
        LogicalPlan.Scan scan = scan();
        Supplier<LogicalPlan> source = from(scan, update.from());
        Expr where = level.condition(update.where(), Clause.WHERE);
        Returning returning = returning(update.returning());
        SetClause set = SetClause.bind(inTable(update.assignments()), table, scan.columns(), level);
        LogicalPlan input = PlanSteps.extend(PlanSteps.filter(source.get(), where), set.shared());
        return returning.above(
                input, new RowChange.Update(Objects.requireNonNull(scan.rowId()), scan.columns(), set.newRow()));
    }

    private List<SqlQuery.Assignment> inTable(List<SqlQuery.Assignment> assignments) {
        if (!target.isView()) {
            return assignments;
        }
        target.requireAssignableColumn();
        var renamed = new ArrayList<SqlQuery.Assignment>();
        for (SqlQuery.Assignment each : assignments) {
            List<SqlExpression> values =
                    each.value() instanceof SqlExpression.RowConstructor row ? row.fields() : List.of(each.value());
            if (values.stream().anyMatch(SqlExpression.Default.class::isInstance)) {
                // PostgreSQL assigns null there, whatever the default of the table's column is.
                throw SqlException.unsupported("SET ... = DEFAULT on a view");
            }
            renamed.add(new SqlQuery.Assignment(
                    each.columns().stream().map(target::inTable).toList(), each.multiple(), each.value()));
        }
        return renamed;
    }

    BoundQuery delete(SqlQuery.Delete delete) {
        LogicalPlan.Scan scan = scan();
        Supplier<LogicalPlan> source = from(scan, delete.using());
        Expr where = level.condition(delete.where(), Clause.WHERE);
        Returning returning = returning(delete.returning());
        return returning.above(
                PlanSteps.filter(source.get(), where),
                new RowChange.Delete(Objects.requireNonNull(scan.rowId()), scan.columns()));
    }

    /** A bound {@code RETURNING} clause, which reads the row as it is stored. */
    record Returning(TableDefinition table, List<PlanVariable> stored, List<BoundQuery.Output> columns) {
        BoundQuery above(LogicalPlan input, RowChange change) {
            return BoundQuery.project(
                    new LogicalPlan.Modify(input, table, change, stored),
                    columns.stream().map(BoundQuery.Output::name).toList(),
                    columns.stream().map(BoundQuery.Output::value).toList());
        }
    }

    /** Binds {@code RETURNING}, with the stored row in place of the first entry in scope, if there is any. */
    Returning returning(List<SqlQuery.Target> targets) {
        List<PlanVariable> stored = FromEntry.variables(table);
        if (targets.isEmpty()) {
            return new Returning(table, stored, List.of());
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
        return new Returning(table, stored, list.outputs());
    }

    LogicalPlan.Scan scan() {
        String name = written.alias() == null ? table.name() : written.alias().name();
        return new LogicalPlan.Scan(table, name, FromEntry.variables(table), FromBinder.rowId());
    }

    private Supplier<LogicalPlan> from(LogicalPlan.Scan scan, List<FromItem> others) {
        WriteTarget.Projection projection = target.project(scan.columns());
        FromSource rows =
                FromSource.of(entry(scan.columns(), projection), PlanSteps.filter(scan, projection.condition()));
        return new FromBinder(level, RowLocks.NONE).bind(rows, others);
    }
}
