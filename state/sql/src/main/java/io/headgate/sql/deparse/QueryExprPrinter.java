package io.headgate.sql.deparse;

import io.headgate.sql.bind.algebra.ExprKey;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.logical.AggregateCall;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.WindowCall;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.tree.SortItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.WindowSpecification;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueContext;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Prints the expressions of a query, which unlike those of a table have columns of sources, calls and subqueries. */
final class QueryExprPrinter {
    private final QueryPrinter queries;
    private final QueryNotes notes;
    private final SourceNames names;
    private final StringBuilder out;
    private final ValueContext context;
    private final boolean isPretty;
    private final ExprPrinter plain;
    private boolean hasUnqualifiedColumn;

    QueryExprPrinter(
            QueryPrinter queries,
            QueryNotes notes,
            SourceNames names,
            IndentedSql text,
            ValueContext context,
            boolean isPretty) {
        this.queries = queries;
        this.notes = notes;
        this.names = names;
        this.context = context;
        this.isPretty = isPretty;
        out = text.out;
        plain = new ExprPrinter(context, isPretty, notes, text, this::writeIfSpecial);
    }

    /** Returns whether a column of {@code USING} was printed, which no name of a table can qualify. */
    boolean hasUnqualifiedColumn() {
        return hasUnqualifiedColumn;
    }

    /** Prints a condition, limit or offset. */
    void noted(SqlExpression expression) {
        plain.write(QueryPrinter.required(notes.values.get(expression)), false);
    }

    /** Prints an entry of a select list, and returns the name that it has without an alias if it is a column. */
    @Nullable
    String column(Expr value) {
        item(value);
        return notes.origins.get(value) instanceof QueryNotes.Column column && !isWholeRow(value)
                ? column.name()
                : null;
    }

    /** Prints an item of a list in which {@code t.*} without a cast would be expanded. */
    void item(Expr value) {
        item(value, /* showsImplicit= */ true);
    }

    void item(Expr value, boolean showsImplicit) {
        plain.write(value, showsImplicit);
        if (isWholeRow(value)) {
            out.append("::").append(ExprLiterals.typeName(value.type(), value.modifier(), context));
        }
    }

    /** Prints a function in {@code FROM}, where only syntax that looks like a call can be. */
    void function(Expr value) {
        boolean isCall = ExprPrinter.looksLikeCall(value);
        out.append(isCall ? "" : "CAST(");
        plain.write(value, true);
        out.append(isCall ? "" : " AS " + ExprLiterals.typeName(value.type(), value.modifier(), context) + ")");
    }

    /** Prints a key of {@code GROUP BY}, {@code ORDER BY}, {@code DISTINCT ON} or {@code PARTITION BY}. */
    void key(SqlExpression key) {
        Integer number = notes.columnNumbers.get(key);
        if (number != null) {
            out.append(number);
        } else {
            key(QueryPrinter.required(notes.values.get(key)));
        }
    }

    private void key(Expr value) {
        QueryNotes.Origin origin = notes.origins.get(value);
        if (value instanceof Expr.Constant constant && origin == null) {
            // Without the cast, an integer would be the position of a column.
            out.append(ExprLiterals.untyped(constant, context))
                    .append("::")
                    .append(ExprLiterals.typeName(value.type(), value.modifier(), context));
            return;
        }
        boolean isCall = origin instanceof QueryNotes.Aggregated
                || origin instanceof QueryNotes.Windowed
                || (value instanceof Expr.Call call && call.notation() != Expr.Notation.OPERATOR);
        boolean isEnclosed = !(origin instanceof QueryNotes.Column) && (isPretty || isCall);
        out.append(isEnclosed ? "(" : "");
        plain.write(value, true);
        out.append(isEnclosed ? ")" : "");
    }

    /** Prints each key once. */
    void keys(List<SqlExpression> keys) {
        var seen = new HashSet<>();
        each(keys.stream().filter(key -> seen.add(identity(key))).toList(), this::key);
    }

    /** Returns a value that is equal for keys that mean the same. */
    Object identity(SqlExpression key) {
        return ExprKey.of(QueryPrinter.required(notes.values.get(key)), context);
    }

    void order(List<SortItem> items) {
        var seen = new HashSet<>();
        each(
                items.stream()
                        .filter(item -> seen.add(List.of(identity(item.expression()), item.descending())))
                        .toList(),
                item -> {
                    key(item.expression());
                    direction(item.descending(), item.nullsFirst());
                });
    }

    private void direction(boolean isDescending, boolean nullsFirst) {
        out.append(isDescending ? " DESC" : "");
        out.append(nullsFirst == isDescending ? "" : nullsFirst ? " NULLS FIRST" : " NULLS LAST");
    }

    void window(WindowSpecification window) {
        out.append('(').append(window.base() == null ? "" : Identifiers.quote(window.base()));
        int empty = out.length() - (window.base() == null ? 0 : 1);
        if (!window.partitionBy().isEmpty()) {
            out.append("PARTITION BY ");
            keys(window.partitionBy());
        }
        if (!window.orderBy().isEmpty()) {
            out.append(out.length() > empty ? " ORDER BY " : "ORDER BY ");
            order(window.orderBy());
        }
        WindowSpecification.Frame frame = window.frame();
        if (frame != null) {
            out.append(out.length() > empty ? " " : "")
                    .append(frame.unit())
                    .append(frame.between() ? " BETWEEN " : " ");
            bound(frame.start());
            if (frame.between()) {
                out.append(" AND ");
                bound(frame.end());
            }
            if (frame.exclusion() != WindowSpecification.Exclusion.NO_OTHERS) {
                out.append(" EXCLUDE ").append(frame.exclusion().name().replace('_', ' '));
            }
        }
        out.append(')');
    }

    private void bound(WindowSpecification.Bound bound) {
        if (bound.offset() != null) {
            noted(bound.offset());
            out.append(' ');
        }
        out.append(bound.kind().name().replace('_', ' '));
    }

    /** Prints items with commas between them. */
    <T> void each(List<T> items, Consumer<T> printer) {
        for (int i = 0; i < items.size(); i++) {
            out.append(i == 0 ? "" : ", ");
            printer.accept(items.get(i));
        }
    }

    <T> void enclosed(String opening, List<T> items, Consumer<T> printer) {
        out.append(opening);
        each(items, printer);
        out.append(')');
    }

    private boolean isWholeRow(Expr value) {
        return notes.origins.get(value) instanceof QueryNotes.Column column && column.isWholeRow();
    }

    private boolean writeIfSpecial(Expr value) {
        context.checkCancelled();
        QueryNotes.Origin origin = notes.origins.get(value);
        switch (origin) {
            case QueryNotes.Column column -> {
                hasUnqualifiedColumn |= column.source() == null;
                out.append(column.source() == null ? "" : Identifiers.quote(names.of(column.source())) + ".");
                out.append(column.isWholeRow() ? "*" : Identifiers.quote(column.name()));
            }
            case QueryNotes.Aggregated(AggregateCall call) -> aggregate(call);
            case QueryNotes.Windowed(WindowCall call, WindowSpecification over) -> windowCall(call, over);
            case QueryNotes.Grouping(List<Expr> arguments) -> enclosed("GROUPING(", arguments, this::argument);
            case QueryNotes.Typed(Expr literal) -> argument(literal);
            case QueryNotes.RowCompared(Expr test, SqlQuery query) -> {
                String operator = leftOperand(test);
                out.append(' ').append(operator).append(" (");
                queries.query(query, QueryPrinter.ResultNames.UNUSED);
                out.append("))");
            }
            case null -> {
                if (value instanceof Expr.Subquery subquery) {
                    subquery(subquery);
                } else if (value instanceof Expr.RowOf row && row.type().isSame(Types.RECORD)) {
                    enclosed("ROW(", row.fields(), this::item);
                } else {
                    return false;
                }
            }
        }
        return true;
    }

    private void argument(Expr value) {
        plain.write(value, true);
    }

    private void aggregate(AggregateCall aggregate) {
        boolean isOrderedSet = aggregate.call().body() instanceof FunctionBody.OrderedSet;
        arguments(aggregate.call(), aggregate.isDistinct() ? "DISTINCT " : "");
        if (!aggregate.order().isEmpty()) {
            out.append(isOrderedSet ? ") WITHIN GROUP (ORDER BY " : " ORDER BY ");
            each(aggregate.order(), key -> {
                key(key.value());
                direction(key.isDescending(), key.nullsFirst());
            });
        }
        filter(aggregate.filter());
    }

    private void windowCall(WindowCall call, WindowSpecification over) {
        arguments(call.call(), "");
        filter(call.filter());
        out.append(" OVER ");
        if (over.reference()) {
            out.append(Identifiers.quote(Objects.requireNonNull(over.base())));
        } else {
            window(over);
        }
    }

    private void arguments(Expr.Call call, String prefix) {
        boolean isStar = call.arguments().isEmpty() && call.function().kind() == FunctionSignature.Kind.AGGREGATE;
        out.append(Identifiers.quote(call.function().name())).append('(').append(isStar ? "*" : prefix);
        each(call.arguments(), this::argument);
    }

    private void filter(Expr condition) {
        if (!condition.equals(Expr.Constant.TRUE)) {
            out.append(") FILTER (WHERE ");
            plain.write(condition, false);
        }
        out.append(')');
    }

    private void subquery(Expr.Subquery subquery) {
        SqlQuery query = QueryPrinter.required(notes.subqueries.get(subquery.plan()));
        boolean isPredicate =
                subquery.kind() != Expr.Subquery.Kind.SCALAR && subquery.kind() != Expr.Subquery.Kind.ARRAY;
        switch (subquery.kind()) {
            case SCALAR -> out.append('(');
            case ARRAY -> out.append("ARRAY(");
            case EXISTS -> out.append("(EXISTS (");
            case ANY, ALL -> quantifier(subquery);
        }
        queries.query(query, QueryPrinter.ResultNames.UNUSED);
        out.append(isPredicate ? "))" : ")");
    }

    private void quantifier(Expr.Subquery subquery) {
        String operator = leftOperand(subquery.test());
        boolean isIn = subquery.kind() == Expr.Subquery.Kind.ANY && operator.equals("=");
        out.append(isIn ? " IN (" : " " + operator + " " + subquery.kind() + " (");
    }

    /** Opens the comparison with a subquery, prints the value or row on its left, and returns its operator. */
    private String leftOperand(Expr test) {
        List<Expr.Call> pairs = switch (test) {
            case Expr.Call call -> List.of(call);
            case Expr.RowComparison rows -> rows.fields();
            default -> Exprs.operands(test).stream().map(Expr.Call.class::cast).toList();
        };
        out.append(pairs.size() > 1 ? "((" : "(");
        each(pairs, pair -> argument(pair.arguments().getFirst()));
        out.append(pairs.size() > 1 ? ")" : "");
        return pairs.getFirst().operator();
    }
}
