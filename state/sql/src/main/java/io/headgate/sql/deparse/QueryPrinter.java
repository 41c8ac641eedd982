package io.headgate.sql.deparse;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.SortItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.io.Serial;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints the query of a view as PostgreSQL's {@code pg_get_viewdef} does. */
public final class QueryPrinter {
    /** Ends the printing of a query with a construct whose printed form is not implemented. */
    static final class Unprintable extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;
    }

    /**
     * The names that the result columns of a query must get.
     *
     * @param overrides replace the query's own names
     * @param areVisible false if nothing can refer to the columns, so that {@code ?column?} needs no alias
     */
    record ResultNames(List<String> overrides, boolean areVisible) {
        static final ResultNames OWN = new ResultNames(List.of(), true);
        static final ResultNames UNUSED = new ResultNames(List.of(), false);
    }

    private final QueryNotes notes;
    private final IndentedSql text = new IndentedSql();
    private final StringBuilder out = text.out;
    private final QueryExprPrinter exprs;
    private final FromPrinter from;

    private QueryPrinter(QueryNotes notes, BindContext context, boolean isPretty) {
        this.notes = notes;
        var names = new SourceNames();
        exprs = new QueryExprPrinter(this, notes, names, text, context.values(), isPretty);
        from = new FromPrinter(this, notes, names, text, exprs, context, isPretty);
    }

    /**
     * Returns the text without a semicolon, or empty for a query that this class cannot print exactly.
     *
     * @param columns the names of the view's columns
     */
    public static Optional<String> print(String sql, List<String> columns, BindContext context, boolean isPretty) {
        SqlQuery query = SqlParser.query(sql);
        var printer = new QueryPrinter(Binder.notes(query, context), context, isPretty);
        try {
            printer.query(query, new ResultNames(columns, /* areVisible= */ true));
            String text = printer.out.toString();
            return printer.exprs.hasUnqualifiedColumn() && isAmbiguous(text, context)
                    ? Optional.empty()
                    : Optional.of(text);
        } catch (Unprintable _) {
            return Optional.empty();
        }
    }

    private static boolean isAmbiguous(String sql, BindContext context) {
        try {
            QueryNotes _ = Binder.notes(SqlParser.query(sql), context);
            return false;
        } catch (SqlException e) {
            if (e.state() != SqlState.AMBIGUOUS_COLUMN) {
                throw e;
            }
            return true;
        }
    }

    /** Returns a note that the binder must have made for the query to be printable. */
    static <T> T required(@Nullable T note) {
        if (note == null) {
            throw new Unprintable();
        }
        return note;
    }

    void query(SqlQuery query, ResultNames names) {
        int indent = text.indent;
        List<String> declared = from.declare(query instanceof SqlQuery.Select select ? select.from() : List.of());
        with(query.with());
        switch (query) {
            case SqlQuery.Select select -> {
                select(select, names);
                tail(select.tail(), select.from());
            }
            case SqlQuery.SetOperation operation -> {
                chain(operation, operation.branches().size(), names);
                tail(operation.tail(), List.of());
            }
            case SqlQuery.Values values -> {
                values(values, names);
                tail(values.tail(), List.of());
            }
            case SqlQuery.Insert _, SqlQuery.Update _, SqlQuery.Delete _, SqlQuery.Merge _ -> throw new Unprintable();
        }
        from.release(declared);
        text.indent = indent;
    }

    private void with(SqlQuery.@Nullable With with) {
        if (with == null) {
            return;
        }
        text.indent += IndentedSql.STEP;
        out.append(with.recursive() ? " WITH RECURSIVE " : " WITH ");
        // A query that an earlier one refers to is printed before it.
        List<SqlQuery.CommonTable> tables = with.tables().stream()
                .sorted(Comparator.comparing(table -> required(notes.bindingOrder.get(table))))
                .toList();
        exprs.each(tables, table -> {
            out.append(Identifiers.quote(table.name()))
                    .append(FromPrinter.nameList(table.columns()))
                    .append(" AS ");
            out.append(
                    table.materialized() == null
                            ? "("
                            : table.materialized() ? "MATERIALIZED (" : "NOT MATERIALIZED (");
            text.line("");
            query(table.query(), ResultNames.OWN);
            text.line(")");
            traversal(table);
        });
        text.indent -= IndentedSql.STEP;
        text.line("");
    }

    private void traversal(SqlQuery.CommonTable table) {
        SqlQuery.Search search = table.search();
        if (search != null) {
            out.append(search.breadthFirst() ? " SEARCH BREADTH FIRST BY " : " SEARCH DEPTH FIRST BY ");
            exprs.each(search.columns(), column -> out.append(Identifiers.quote(column)));
            out.append(" SET ").append(Identifiers.quote(search.sequence()));
        }
        SqlQuery.Cycle cycle = table.cycle();
        if (cycle != null) {
            out.append(" CYCLE ");
            exprs.each(cycle.columns(), column -> out.append(Identifiers.quote(column)));
            out.append(" SET ").append(Identifiers.quote(cycle.mark()));
            if (!Expr.Constant.TRUE.equals(notes.values.get(cycle.marked()))
                    || !Expr.Constant.FALSE.equals(notes.values.get(cycle.unmarked()))) {
                out.append(" TO ");
                exprs.noted(cycle.marked());
                out.append(" DEFAULT ");
                exprs.noted(cycle.unmarked());
            }
            out.append(" USING ").append(Identifiers.quote(cycle.path()));
        }
    }

    private void select(SqlQuery.Select select, ResultNames names) {
        text.indent += IndentedSql.STEP;
        out.append(" SELECT");
        if (!select.distinctOn().isEmpty()) {
            out.append(" DISTINCT ON (");
            exprs.keys(distinctOn(select));
            out.append(')');
        } else if (select.distinct()) {
            out.append(" DISTINCT");
        }
        selectList(required(notes.selectLists.get(select)), names);
        from.print(select.from());
        clause(1, " WHERE ", select.where());
        if (!select.groupBy().isEmpty()) {
            text.clause(1, select.groupByDistinct() ? " GROUP BY DISTINCT " : " GROUP BY ");
            groupBy(select.groupBy());
        }
        clause(0, " HAVING ", select.having());
        if (!select.windows().isEmpty()) {
            text.clause(1, " WINDOW ");
            exprs.each(select.windows(), window -> {
                out.append(Identifiers.quote(window.name())).append(" AS ");
                exprs.window(window.window());
            });
        }
    }

    /** The keys that are also sort keys come first, in that order. */
    private List<SqlExpression> distinctOn(SqlQuery.Select select) {
        Set<Object> keys = select.distinctOn().stream().map(exprs::identity).collect(Collectors.toSet());
        Stream<SqlExpression> sorted = select.tail().orderBy().stream()
                .map(SortItem::expression)
                .filter(key -> keys.contains(exprs.identity(key)));
        return Stream.concat(sorted, select.distinctOn().stream()).toList();
    }

    private void selectList(List<BoundQuery.Output> columns, ResultNames names) {
        for (int i = 0; i < columns.size(); i++) {
            separateColumn(i);
            String implicit = exprs.column(columns.get(i).value());
            String name = i < names.overrides().size()
                    ? names.overrides().get(i)
                    : columns.get(i).name();
            if (!name.equals(implicit == null && !names.areVisible() ? "?column?" : implicit)) {
                out.append(" AS ").append(Identifiers.quote(name));
            }
        }
    }

    private void separateColumn(int index) {
        out.append(index == 0 ? " " : ", ");
        if (index > 0) {
            text.wrap();
        }
    }

    private void groupBy(List<SqlQuery.GroupingElement> elements) {
        boolean isPlain = elements.stream().allMatch(SqlQuery.GroupingElement.Key.class::isInstance);
        if (isPlain) {
            exprs.keys(elements.stream()
                    .flatMap(each -> keys(((SqlQuery.GroupingElement.Key) each).expression()))
                    .toList());
        } else {
            exprs.each(elements, element -> groupingElement(element, /* isInSets= */ false));
        }
    }

    private void groupingElement(SqlQuery.GroupingElement element, boolean isInSets) {
        switch (element) {
            case SqlQuery.GroupingElement.Key(SqlExpression key) -> groupingSet(key, isInSets);
            case SqlQuery.GroupingElement.Empty() -> out.append("()");
            case SqlQuery.GroupingElement.Rollup(List<SqlExpression> keys) ->
                exprs.enclosed("ROLLUP(", keys, key -> groupingSet(key, false));
            case SqlQuery.GroupingElement.Cube(List<SqlExpression> keys) ->
                exprs.enclosed("CUBE(", keys, key -> groupingSet(key, false));
            case SqlQuery.GroupingElement.Sets(List<SqlQuery.GroupingElement> sets) ->
                exprs.enclosed("GROUPING SETS (", sets, set -> groupingElement(set, /* isInSets= */ true));
        }
    }

    private void groupingSet(SqlExpression set, boolean isAlwaysEnclosed) {
        List<SqlExpression> keys = keys(set).toList();
        if (isAlwaysEnclosed || keys.size() > 1) {
            exprs.enclosed("(", keys, exprs::key);
        } else {
            exprs.key(keys.getFirst());
        }
    }

    private static Stream<SqlExpression> keys(SqlExpression key) {
        return key instanceof SqlExpression.RowConstructor row && !row.explicit()
                ? row.fields().stream().flatMap(QueryPrinter::keys)
                : Stream.of(key);
    }

    private void values(SqlQuery.Values values, ResultNames names) {
        boolean isRenamed = IntStream.range(0, names.overrides().size())
                .anyMatch(i -> !names.overrides().get(i).equals("column" + (i + 1)));
        boolean hasExtraKey = values.tail().orderBy().stream()
                .anyMatch(item -> !(notes.values.get(item.expression()) instanceof PlanVariable));
        List<List<Expr>> rows = required(notes.rows.get(values));
        text.indent += IndentedSql.STEP;
        if (!isRenamed && !hasExtraKey) {
            out.append(' ');
            rows(rows);
            return;
        }
        out.append(" SELECT");
        for (int i = 0; i < rows.getFirst().size(); i++) {
            String column = "column" + (i + 1);
            String name = i < names.overrides().size() ? names.overrides().get(i) : column;
            separateColumn(i);
            out.append("\"*VALUES*\".")
                    .append(column)
                    .append(name.equals(column) ? "" : " AS " + Identifiers.quote(name));
        }
        text.clause(2, " FROM (");
        rows(rows);
        out.append(") \"*VALUES*\"");
    }

    private void rows(List<List<Expr>> rows) {
        out.append("VALUES ");
        exprs.each(rows, row -> {
            out.append('(');
            for (int i = 0; i < row.size(); i++) {
                out.append(i == 0 ? "" : ",");
                exprs.item(row.get(i), /* showsImplicit= */ false);
            }
            out.append(')');
        });
    }

    /** Prints the first query and so many branches. A run of equal operators needs no parentheses. */
    private void chain(SqlQuery.SetOperation operation, int count, ResultNames names) {
        List<SqlQuery.Branch> branches = operation.branches();
        SqlQuery.Branch last = branches.get(count - 1);
        int start = count - 1;
        while (start > 0 && isSameOperator(branches.get(start - 1), last)) {
            start--;
        }
        SqlQuery.SetOperation left = start > 0 ? operation : unadorned(operation.first());
        int leftCount = start > 0 || left == null ? start : left.branches().size();
        boolean isEnclosed = left != null && !isSameOperator(left.branches().get(leftCount - 1), last);
        if (isEnclosed) {
            open();
        }
        if (left == null) {
            operand(operation.first(), names);
        } else {
            chain(left, leftCount, names);
        }
        text.indent -= isEnclosed ? IndentedSql.STEP : 0;
        for (int i = start; i < count; i++) {
            text.line((isEnclosed && i == start ? ") " : "") + last.operator() + (last.all() ? " ALL " : " "));
            rightOperand(branches.get(i).query(), new ResultNames(names.overrides(), /* areVisible= */ false));
        }
    }

    private void rightOperand(SqlQuery query, ResultNames names) {
        SqlQuery.SetOperation nested = unadorned(query);
        if (nested == null) {
            text.line("");
            operand(query, names);
        } else {
            open();
            chain(nested, nested.branches().size(), names);
            text.indent -= IndentedSql.STEP;
            text.line(")");
        }
    }

    private void open() {
        out.append('(');
        text.indent += IndentedSql.STEP;
        text.line("");
    }

    private void operand(SqlQuery query, ResultNames names) {
        boolean isEnclosed = query.with() != null
                || query instanceof SqlQuery.SetOperation
                || (query instanceof SqlQuery.Values values && !values.tail().equals(SqlQuery.Tail.NONE))
                || (query instanceof SqlQuery.Select select && !select.tail().equals(SqlQuery.Tail.NONE));
        out.append(isEnclosed ? "(" : "");
        query(query, names);
        out.append(isEnclosed ? ")" : "");
    }

    /** Returns a set operation that has no clauses of its own, and so is part of the enclosing one. */
    private static SqlQuery.@Nullable SetOperation unadorned(SqlQuery query) {
        return query instanceof SqlQuery.SetOperation operation
                        && operation.with() == null
                        && operation.tail().equals(SqlQuery.Tail.NONE)
                ? operation
                : null;
    }

    private static boolean isSameOperator(SqlQuery.Branch one, SqlQuery.Branch other) {
        return one.operator() == other.operator() && one.all() == other.all();
    }

    private void tail(SqlQuery.Tail tail, List<FromItem> items) {
        if (!tail.orderBy().isEmpty()) {
            text.clause(1, " ORDER BY ");
            exprs.order(tail.orderBy());
        }
        clause(0, " OFFSET ", tail.offset());
        if (tail.withTies()) {
            clause(0, " FETCH FIRST (", tail.limit());
            out.append(") ROWS WITH TIES");
        } else if (tail.limit() instanceof SqlExpression.NullLiteral) {
            text.clause(0, " LIMIT ALL");
        } else {
            clause(0, " LIMIT ", tail.limit());
        }
        tail.locking().forEach(locking -> from.locking(locking, items));
    }

    private void clause(int offset, String keyword, @Nullable SqlExpression value) {
        if (value != null) {
            text.clause(offset, keyword);
            exprs.noted(value);
        }
    }
}
