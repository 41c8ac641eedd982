package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.bind.algebra.PlanSteps;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.SortKey;
import io.headgate.sql.syntax.tree.SortItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Binds {@code ORDER BY}, {@code DISTINCT} and {@code LIMIT}, and places the select list among them. */
final class QueryTail {
    private record OrderKey(SelectList.Entry entry, boolean isDescending, boolean nullsFirst) {}

    private static final Expr NO_LIMIT = new Expr.Constant(Types.INT8, null);

    private final QueryLevel level;
    private final SelectList list;
    private final SqlQuery.Tail tail;
    private final SequencedMap<SelectList.Entry, OrderKey> order = new LinkedHashMap<>();
    private final SequencedSet<SelectList.Entry> distinct = new LinkedHashSet<>();
    private final Map<SelectList.Entry, PlanVariable> variables = new HashMap<>();
    private boolean isDistinctOn;
    private Expr offset = NO_LIMIT;
    private Expr count = NO_LIMIT;

    /** Binds {@code ORDER BY}. */
    QueryTail(QueryLevel level, SelectList list, SqlQuery.Tail tail) {
        this.level = level;
        this.list = list;
        this.tail = tail;
        for (SortItem item : tail.orderBy()) {
            SelectList.Entry entry = list.key(item.expression(), Clause.ORDER_BY);
            order.putIfAbsent(entry, new OrderKey(entry, item.descending(), item.nullsFirst()));
        }
    }

    void bindDistinct(SqlQuery.Select select) {
        if (!select.distinctOn().isEmpty()) {
            bindDistinctOn(select.distinctOn());
        } else if (select.distinct()) {
            for (SelectList.Entry key : order.keySet()) {
                if (key.name() == null) {
                    throw new SqlException(
                                    SqlState.INVALID_COLUMN_REFERENCE,
                                    "for SELECT DISTINCT, ORDER BY expressions must appear in select list")
                            .at(key.position());
                }
            }
            list.columns().forEach(column -> distinct.add(list.asKey(column)));
            if (distinct.isEmpty()) {
                throw new SqlException(SqlState.SYNTAX_ERROR, "SELECT DISTINCT must have at least one column");
            }
        }
    }

    private void bindDistinctOn(List<SqlExpression> keys) {
        isDistinctOn = true;
        keys.forEach(key -> distinct.add(list.key(key, Clause.DISTINCT_ON)));
        long leading = order.keySet().stream().takeWhile(distinct::contains).count();
        if (leading < order.size() && leading < distinct.size()) {
            throw new SqlException(
                            SqlState.INVALID_COLUMN_REFERENCE,
                            "SELECT DISTINCT ON expressions must match initial ORDER BY expressions")
                    .at(keys.getFirst().position());
        }
    }

    void bindLimit() {
        if (tail.offset() != null) {
            offset = level.rowIndependent(tail.offset(), Clause.OFFSET, Types.INT8);
        }
        if (tail.limit() != null) {
            count = level.rowIndependent(tail.limit(), Clause.LIMIT, Types.INT8);
        }
        if (tail.withTies() && tail.limit() instanceof SqlExpression.NullLiteral) {
            throw new SqlException(
                    SqlState.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE,
                    "row count cannot be null in FETCH FIRST ... WITH TIES clause");
        }
    }

    /**
     * Computes the select list from the input, and applies the clauses.
     *
     * @param lock adds the locking of rows, which needs variables of the input
     */
    BoundQuery finish(LogicalPlan input, UnaryOperator<LogicalPlan> lock) {
        var early = new ArrayList<Assignment>();
        var late = new ArrayList<Assignment>();
        boolean hasSetKey = keys().anyMatch(key -> ExprSearch.returnsSet(key.value()));
        for (SelectList.Entry entry : list.entries()) {
            // The key of an unused window is not needed, unless it multiplies the rows.
            boolean isNeeded = entry.name() == null ? ExprSearch.returnsSet(entry.value()) : !isUntyped(entry.value());
            if (isKey(entry) || isNeeded) {
                PlanVariable variable = entry.newVariable();
                variables.put(entry, variable);
                (isAfterSort(entry, hasSetKey) ? late : early)
                        .add(new Assignment(variable, ExpressionBinder.withoutCollation(entry.value())));
            }
        }
        boolean needsInput = !late.isEmpty() || level.statement().locks();
        LogicalPlan plan = PlanSteps.expandSets(input, early);
        plan = needsInput ? PlanSteps.extend(plan, early) : new LogicalPlan.Project(plan, early);
        plan = isDistinctOn ? distinct(sorted(plan)) : sorted(distinct(plan));
        plan = PlanSteps.extend(PlanSteps.expandSets(plan, late), late);
        return result(limited(lock.apply(plan)));
    }

    /**
     * As in PostgreSQL, volatile and set-returning columns are evaluated in the order of the result, and a costly one
     * only for the rows within the limit. Set-returning calls advance together, so they stay with one that is a key.
     */
    private boolean isAfterSort(SelectList.Entry entry, boolean hasSetKey) {
        Expr value = entry.value();
        if (order.isEmpty() || isKey(entry)) {
            return false;
        }
        return ExprSearch.returnsSet(value)
                ? !hasSetKey
                : ExprSearch.isVolatile(value) || (tail.limit() != null && ExprSearch.hasSubquery(value));
    }

    private LogicalPlan sorted(LogicalPlan input) {
        var keys = new ArrayList<SortKey>();
        order.values()
                .forEach(key -> keys.add(new SortKey(variable(key.entry()), key.isDescending(), key.nullsFirst())));
        if (isDistinctOn) {
            distinct.stream()
                    .filter(key -> !order.containsKey(key))
                    .forEach(key -> keys.add(new SortKey(variable(key), false, false)));
        }
        return keys.isEmpty() ? input : new LogicalPlan.Sort(input, keys);
    }

    private LogicalPlan distinct(LogicalPlan input) {
        return distinct.isEmpty()
                ? input
                : new LogicalPlan.Distinct(
                        input, distinct.stream().map(this::variable).toList());
    }

    private LogicalPlan limited(LogicalPlan input) {
        if (tail.limit() == null && tail.offset() == null) {
            return input;
        }
        List<PlanVariable> ties =
                tail.withTies() ? order.keySet().stream().map(this::variable).toList() : List.of();
        return new LogicalPlan.Limit(input, offset, count, ties);
    }

    private BoundQuery result(LogicalPlan plan) {
        var outputs = new ArrayList<BoundQuery.Output>();
        var computed = new ArrayList<PlanVariable>();
        for (SelectList.Entry column : list.columns()) {
            PlanVariable variable = variables.get(column);
            outputs.add(new BoundQuery.Output(
                    Objects.requireNonNull(column.name()), variable == null ? column.value() : variable));
            if (variable != null) {
                computed.add(variable);
            }
        }
        return new BoundQuery(
                plan.outputs().equals(computed)
                        ? plan
                        : new LogicalPlan.Project(
                                plan, computed.stream().map(Assignment::passing).toList()),
                outputs);
    }

    private Stream<SelectList.Entry> keys() {
        return Stream.concat(order.keySet().stream(), distinct.stream());
    }

    private boolean isKey(SelectList.Entry entry) {
        return order.containsKey(entry) || distinct.contains(entry);
    }

    private PlanVariable variable(SelectList.Entry entry) {
        return Objects.requireNonNull(variables.get(entry));
    }

    private static boolean isUntyped(Expr value) {
        return value.type() == Types.UNKNOWN && (value instanceof Expr.Constant || value instanceof Expr.Parameter);
    }
}
