package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.PlanSteps;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.RowChange;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Binds {@code UPDATE} and {@code DELETE}, and the target and {@code RETURNING} clause of any modification. */
final class ModificationBinder {
    private final QueryLevel level;
    private final FromItem.Table written;
    private final TableDefinition table;

    ModificationBinder(QueryLevel level, FromItem.Table written) {
        this.level = level;
        this.written = written;
        table = writable(
                FromBinder.relation(written, level.statement()), written.name().position());
        level.statement().markWriting();
    }

    private static TableDefinition writable(CatalogRelation relation, int position) {
        if (relation instanceof TableDefinition table) {
            return table;
        }
        SqlException error = switch (relation) {
            case ViewDefinition _ -> SqlException.unsupported("writing to the view \"" + relation.name() + "\"");
            case VirtualTable _ ->
                new SqlException(SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for table " + relation.name())
                        .withDetail("System tables are read-only.");
            default ->
                new SqlException(SqlState.WRONG_OBJECT_TYPE, "cannot change sequence \"" + relation.name() + "\"");
        };
        throw error.at(position);
    }

    TableDefinition table() {
        return table;
    }

    /** Returns the changed table as an entry with the given columns. */
    FromEntry entry(List<PlanVariable> columns) {
        return FromEntry.ofRelation(level, table, written.alias(), columns);
    }

    BoundQuery update(SqlQuery.Update update) {
        LogicalPlan.Scan scan = scan();
        Supplier<LogicalPlan> source = from(scan, update.from());
        Expr where = level.condition(update.where(), Clause.WHERE);
        Returning returning = returning(update.returning());
        SetClause set = SetClause.bind(update.assignments(), table, scan.columns(), level);
        LogicalPlan input = PlanSteps.extend(PlanSteps.filter(source.get(), where), set.shared());
        return returning.above(
                input, new RowChange.Update(Objects.requireNonNull(scan.rowId()), scan.columns(), set.newRow()));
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
        return new FromBinder(level, RowLocks.NONE).bind(FromSource.of(entry(scan.columns()), scan), others);
    }
}
