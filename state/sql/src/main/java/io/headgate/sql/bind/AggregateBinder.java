package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.ExprKey;
import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.bind.typing.FunctionResolver;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.CallTypes;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.logical.AggregateCall;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.SortKey;
import io.headgate.sql.syntax.tree.SortItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Binds the calls of aggregate functions and of {@code GROUPING}. A call belongs to the innermost query level whose
 * columns it uses, which may enclose the level in which it is written.
 */
final class AggregateBinder {
    /** The bits of the integer that {@code GROUPING} returns. */
    private static final int MAX_GROUPING_ARGUMENTS = 31;

    private final QueryLevel level;
    private final StatementState statement;

    AggregateBinder(QueryLevel level) {
        this.level = level;
        statement = level.statement();
    }

    /** Returns the variable for the result of a call whose function is already resolved. */
    Expr bind(SqlExpression.FunctionCall written, Expr.Call resolved, Expr filter) {
        List<Expr> arguments = resolved.arguments();
        List<SortItem> items = written.orderBy();
        var order = new ArrayList<SortKey>();
        Expr.Call call;
        if (written.withinGroup()) {
            call = orderedSet(resolved, items, order);
        } else {
            if (written.distinct()) {
                arguments = Exprs.map(arguments, argument -> sortable(argument, "an equality operator"));
            }
            call = retyped(resolved, arguments, arguments);
            items.forEach(item -> order.add(sortKey(level.bind(item.expression()), item)));
            if (written.distinct()) {
                order.replaceAll(key -> asArgument(key, call.arguments()));
            }
        }
        var aggregated = new ArrayList<>(written.withinGroup() ? List.<Expr>of() : call.arguments());
        order.forEach(key -> aggregated.add(key.value()));
        aggregated.add(filter);
        QueryLevel owner = owner(aggregated, call.arguments());
        var aggregate = new AggregateCall(
                PlanVariable.of(call.function().name(), call), call, written.distinct(), order, filter);
        return owner.aggregation().add(aggregate);
    }

    Expr grouping(List<Expr> arguments, int position) {
        if (arguments.size() > MAX_GROUPING_ARGUMENTS) {
            throw new SqlException(
                    SqlState.TOO_MANY_ARGUMENTS, "GROUPING takes at most " + MAX_GROUPING_ARGUMENTS + " arguments");
        }
        return owner(arguments, List.of()).aggregation().addGrouping(arguments, position);
    }

    /** Moves the aggregated arguments, which overload resolution needed too, into the order. */
    private Expr.Call orderedSet(Expr.Call resolved, List<SortItem> items, List<SortKey> order) {
        var arguments = new ArrayList<>(resolved.arguments());
        int direct = arguments.size() - items.size();
        for (int i = 0; i < items.size(); i++) {
            if (resolved.function().kind() == FunctionSignature.Kind.HYPOTHETICAL_SET) {
                List<Expr> pair =
                        level.casts().unify(List.of(arguments.get(direct + i), arguments.get(i)), "WITHIN GROUP");
                arguments.set(direct + i, pair.getFirst());
                arguments.set(i, pair.getLast());
            }
            order.add(sortKey(arguments.get(direct + i), items.get(i)));
        }
        return retyped(resolved, List.copyOf(arguments.subList(0, direct)), arguments);
    }

    private static Expr.Call retyped(Expr.Call call, List<Expr> arguments, List<Expr> typed) {
        var types = new CallTypes(
                FunctionResolver.types(typed), call.type(), call.types().isVariadicArray());
        return new Expr.Call(call.function(), call.body(), arguments, types, call.notation(), call.operator());
    }

    /** With {@code DISTINCT}, a sort key must be an argument as it was written, and stands for its converted value. */
    private SortKey asArgument(SortKey key, List<Expr> arguments) {
        ExprKey wanted = statement.key(key.value());
        return arguments.stream()
                .filter(argument -> statement.key(withoutImplicitCast(argument)).equals(wanted))
                .findFirst()
                .map(argument -> new SortKey(argument, key.isDescending(), key.nullsFirst()))
                .orElseThrow(() -> new SqlException(
                        SqlState.INVALID_COLUMN_REFERENCE,
                        "in an aggregate with DISTINCT, ORDER BY expressions must appear in argument list"));
    }

    private static Expr withoutImplicitCast(Expr value) {
        return switch (value) {
            case Expr.Cast cast when cast.notation() == Expr.Notation.IMPLICIT_CAST -> cast.operand();
            case Expr.Call call
            when call.notation() == Expr.Notation.IMPLICIT_CAST ->
                call.arguments().getFirst();
            default -> value;
        };
    }

    private SortKey sortKey(Expr value, SortItem item) {
        if (ExprSearch.returnsSet(value)) {
            throw SqlException.unsupported("a set-returning function in an aggregate function call");
        }
        return new SortKey(sortable(value, "an ordering operator"), item.descending(), item.nullsFirst());
    }

    private Expr sortable(Expr value, String operation) {
        Expr typed = level.casts().typed(value);
        SelectList.requireOrder(typed.type(), operation);
        return typed;
    }

    /** Finds the level of a call from the values that it reads for each row, and checks that it is allowed there. */
    private QueryLevel owner(List<Expr> aggregated, List<Expr> direct) {
        var used = new ArrayList<QueryLevel>();
        for (Expr value : aggregated) {
            ExprSearch.visit(value, part -> {
                FromEntry origin = statement.origins().get(part);
                QueryLevel source = origin == null ? statement.aggregateLevels().get(part) : origin.level();
                if (source != null && source.depth() <= level.depth()) {
                    used.add(source);
                }
            });
        }
        QueryLevel owner =
                used.stream().max(Comparator.comparingInt(QueryLevel::depth)).orElse(level);
        for (Expr value : Stream.concat(aggregated.stream(), direct.stream()).toList()) {
            if (ExprSearch.anywhere(value, part -> statement.aggregateLevels().get(part) == owner)) {
                throw new SqlException(SqlState.GROUPING_ERROR, "aggregate function calls cannot be nested");
            }
            if (level.windows().occursIn(value)) {
                throw new SqlException(
                        SqlState.GROUPING_ERROR, "aggregate function calls cannot contain window function calls");
            }
            if (owner != level) {
                checkMovable(value, owner);
            }
        }
        owner.clause().checkAggregate();
        return owner;
    }

    private void checkMovable(Expr value, QueryLevel owner) {
        for (QueryLevel inner = level; inner != null && inner != owner; inner = inner.parent()) {
            if (inner.usesColumns(value)) {
                throw new SqlException(
                        SqlState.GROUPING_ERROR,
                        "outer-level aggregate cannot contain a lower-level variable in its direct arguments");
            }
            if (!inner.withClause().isEmpty() && ExprSearch.hasSubquery(value)) {
                throw SqlException.unsupported("a subquery in an outer-level aggregate under WITH");
            }
        }
    }
}
