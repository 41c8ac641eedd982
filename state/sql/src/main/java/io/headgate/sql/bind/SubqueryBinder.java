package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.SharedOperands;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.List;
import java.util.function.UnaryOperator;

/** Binds the subqueries in expressions. */
final class SubqueryBinder {
    private final QueryLevel level;

    SubqueryBinder(QueryLevel level) {
        this.level = level;
    }

    Expr scalar(SqlQuery query) {
        return value(Expr.Subquery.Kind.SCALAR, singleColumn(query), UnaryOperator.identity());
    }

    Expr array(SqlQuery query) {
        return value(Expr.Subquery.Kind.ARRAY, singleColumn(query), type -> type.isArray() ? type : type.array());
    }

    Expr exists(SqlQuery query) {
        return new Expr.Subquery(
                Expr.Subquery.Kind.EXISTS, bind(query).plan(), Expr.Constant.TRUE, Types.BOOL, ValueCodec.NO_MODIFIER);
    }

    Expr quantified(SqlExpression.QuantifiedSubquery test) {
        BoundQuery query = bind(test.query());
        Expr operand = level.bind(test.left());
        List<Expr> left = OperatorBinder.isRow(test.left()) ? OperatorBinder.fields(operand) : List.of(operand);
        checkWidth(query, left.size());
        var operators = new OperatorBinder(level);
        Expr comparison = operators.compareRows(operators.name(test.operator()), left, query.values());
        Expr.Subquery.Kind kind = test.all() ? Expr.Subquery.Kind.ALL : Expr.Subquery.Kind.ANY;
        return new Expr.Subquery(kind, query.plan(), comparison, Types.BOOL, ValueCodec.NO_MODIFIER);
    }

    /** Binds {@code (a, b) < (SELECT ...)}. */
    Expr rowComparison(String operator, List<Expr> left, SqlQuery query) {
        BoundQuery bound = bind(query);
        checkWidth(bound, left.size());
        var shared = new SharedOperands();
        List<Expr> right = IndirectionBinder.fieldsOf(shared.evaluatedOnce(asRow(bound)));
        Expr test = new OperatorBinder(level).compareRows(operator, left, right);
        Expr comparison = shared.around(test);
        level.statement().note(notes -> notes.origins.put(comparison, new QueryNotes.RowCompared(test, query)));
        return comparison;
    }

    /** Binds a subquery that returns at most one row, as a value of a row type. */
    Expr row(SqlQuery query) {
        return asRow(bind(query));
    }

    private static Expr asRow(BoundQuery query) {
        var row = new Expr.RowOf(query.values(), DataType.record(query.fields()));
        BoundQuery rows = BoundQuery.project(query.plan(), List.of("row"), List.of(row));
        return value(Expr.Subquery.Kind.SCALAR, rows, UnaryOperator.identity());
    }

    private static Expr value(Expr.Subquery.Kind kind, BoundQuery query, UnaryOperator<DataType> resultType) {
        Expr column = query.values().getFirst();
        return new Expr.Subquery(
                kind, query.plan(), Expr.Constant.TRUE, resultType.apply(column.type()), column.modifier());
    }

    private BoundQuery singleColumn(SqlQuery query) {
        BoundQuery bound = bind(query);
        if (bound.outputs().size() != 1) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "subquery must return only one column");
        }
        level.statement().subqueryNames().put(query, bound.names().getFirst());
        return bound;
    }

    private BoundQuery bind(SqlQuery query) {
        level.clause().checkSubquery();
        // The enclosing expression takes stack too, so the subquery counts as a further level.
        StatementState statement = level.statement();
        BoundQuery bound = statement.nested(
                () -> statement.withoutRecursion("a subquery", () -> QueryBinder.typed(query, level.child())));
        statement.note(notes -> notes.subqueries.put(bound.plan(), query));
        return bound;
    }

    private static void checkWidth(BoundQuery query, int expected) {
        if (query.outputs().size() != expected) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "subquery has too " + (query.outputs().size() > expected ? "many" : "few") + " columns");
        }
    }
}
