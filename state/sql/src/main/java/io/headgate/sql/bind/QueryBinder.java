package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.typing.CastBuilder;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.ImplicitCollation;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;

/** Binds a query or data-modifying statement in a new query level. */
final class QueryBinder {
    private final QueryLevel level;
    private final boolean leavesLiteralsUntyped;
    private final RowLocks inheritedLocks;

    private QueryBinder(QueryLevel level, boolean leavesLiteralsUntyped, RowLocks inheritedLocks) {
        this.level = level;
        this.leavesLiteralsUntyped = leavesLiteralsUntyped;
        this.inheritedLocks = inheritedLocks;
    }

    static BoundQuery typed(SqlQuery query, QueryLevel level) {
        return typed(query, level, RowLocks.NONE);
    }

    /** Binds a subquery or view to which a locking clause of the enclosing query may apply. */
    static BoundQuery typed(SqlQuery query, QueryLevel level, RowLocks inheritedLocks) {
        return new QueryBinder(level, /* leavesLiteralsUntyped= */ false, inheritedLocks).bind(query);
    }

    /** Binds a query whose consumer decides the types of the literals and parameters in its select list. */
    static BoundQuery untyped(SqlQuery query, QueryLevel level) {
        return new QueryBinder(level, /* leavesLiteralsUntyped= */ true, RowLocks.NONE).bind(query);
    }

    static boolean writes(SqlQuery query) {
        return query instanceof SqlQuery.Insert
                || query instanceof SqlQuery.Update
                || query instanceof SqlQuery.Delete
                || query instanceof SqlQuery.Merge;
    }

    static boolean returnsRows(SqlQuery query) {
        return switch (query) {
            case SqlQuery.Select _, SqlQuery.Values _, SqlQuery.SetOperation _ -> true;
            case SqlQuery.Insert insert -> !insert.returning().isEmpty();
            case SqlQuery.Update update -> !update.returning().isEmpty();
            case SqlQuery.Delete delete -> !delete.returning().isEmpty();
            case SqlQuery.Merge _ -> false;
        };
    }

    private BoundQuery bind(SqlQuery query) {
        return level.statement().nested(() -> {
            level.withClause().declare(query.with());
            return level.withClause().around(body(query));
        });
    }

    private BoundQuery body(SqlQuery query) {
        return switch (query) {
            case SqlQuery.Select select ->
                new SelectBinder(level, select, inheritedLocks.and(select.tail().locking()))
                        .bind(leavesLiteralsUntyped);
            case SqlQuery.Values values -> values(values);
            case SqlQuery.SetOperation operation -> {
                inheritedLocks.and(operation.tail().locking()).reject("UNION, INTERSECT or EXCEPT");
                yield withTail(
                        new SetOperationBinder(level).bind(operation.first(), operation.branches()),
                        operation.tail(),
                        level);
            }
            case SqlQuery.Insert insert -> new InsertBinder(level, insert).bind();
            case SqlQuery.Update update -> new ModificationBinder(level, update.table()).update(update);
            case SqlQuery.Delete delete -> new ModificationBinder(level, delete.table()).delete(delete);
            case SqlQuery.Merge merge -> new MergeBinder(level, merge).bind();
        };
    }

    private BoundQuery values(SqlQuery.Values values) {
        RowLocks.NONE.and(values.tail().locking()).reject("VALUES");
        var rows = new ArrayList<List<Expr>>();
        var collatedC = new BitSet();
        for (List<SqlExpression> row : values.rows()) {
            rows.add(new ArrayList<>(level.in(Clause.VALUES, () -> new ConstructorBinder(level).list(row))));
            checkSameLength(rows.getFirst(), rows.getLast(), row.getFirst().position());
            row.forEach(level.statement().collations()::checkOutput);
            markCollatedC(row, rows.getLast(), collatedC);
        }
        var outputs = new ArrayList<PlanVariable>();
        for (int i = 0; i < rows.getFirst().size(); i++) {
            int column = i;
            try {
                List<Expr> unified = level.casts()
                        .unify(rows.stream().map(row -> row.get(column)).toList(), "VALUES");
                for (int row = 0; row < rows.size(); row++) {
                    rows.get(row).set(column, unified.get(row));
                }
                outputs.add(new PlanVariable(
                        "column" + (column + 1),
                        CastBuilder.typeOf(unified),
                        CastBuilder.commonModifier(unified),
                        collatedC.get(column)));
            } catch (SqlException e) {
                throw e.at(values.rows().getLast().getFirst().position());
            }
        }
        BoundQuery query = BoundQuery.of(
                new LogicalPlan.Values(outputs, rows),
                outputs.stream().map(PlanVariable::name).toList(),
                outputs);
        level.statement().note(notes -> notes.rows.put(values, rows));
        if (values.tail().equals(SqlQuery.Tail.NONE)) {
            return query;
        }
        FromEntry entry = FromEntry.ofQuery(level, query, new FromItem.Alias("*VALUES*", List.of()));
        level.statement().note(notes -> entry.describe(null, notes));
        var tail = new QueryTail(level, selectAll(entry, level), values.tail());
        tail.bindLimit();
        if (level.aggregation().hasCalls() || level.windows().hasCalls()) {
            throw SqlException.unsupported("an aggregate or window function in the ORDER BY of VALUES");
        }
        return tail.finish(query.plan(), UnaryOperator.identity());
    }

    private void markCollatedC(List<SqlExpression> written, List<Expr> row, BitSet columns) {
        boolean hasStar = written.stream().anyMatch(ConstructorBinder::isStar);
        for (int i = 0; i < row.size(); i++) {
            if (hasStar
                    ? ImplicitCollation.isC(row.get(i))
                    : level.statement().collations().isC(written.get(i), row.get(i))) {
                columns.set(i);
            }
        }
    }

    static void checkSameLength(List<?> firstRow, List<?> row, int position) {
        if (row.size() != firstRow.size()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "VALUES lists must all be the same length").at(position);
        }
    }

    /** Applies the clauses that follow a set operation. */
    static BoundQuery withTail(BoundQuery query, SqlQuery.Tail clauses, QueryLevel level) {
        if (clauses.equals(SqlQuery.Tail.NONE)) {
            return query;
        }
        SelectList list = selectAll(FromEntry.ofQuery(level, query, null), level);
        var tail = new QueryTail(level, list, clauses);
        if (list.entries().size() > query.outputs().size()) {
            throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "invalid UNION/INTERSECT/EXCEPT ORDER BY clause")
                    .withDetail("Only result columns can be used, not expressions.")
                    .at(list.entries().getLast().position());
        }
        level.statement()
                .note(notes -> clauses.orderBy()
                        .forEach(item -> notes.columnNumbers.put(
                                item.expression(), query.values().indexOf(notes.values.get(item.expression())) + 1)));
        level.scope().replace(List.of());
        tail.bindLimit();
        return tail.finish(query.plan(), UnaryOperator.identity());
    }

    private static SelectList selectAll(FromEntry entry, QueryLevel level) {
        level.scope().add(entry);
        var list = new SelectList(level);
        entry.columns().forEach(column -> list.add(new BoundQuery.Output(column.name(), column.value()), 0));
        return list;
    }
}
