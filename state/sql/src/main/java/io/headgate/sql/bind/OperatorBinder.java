package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.bind.algebra.SharedOperands;
import io.headgate.sql.bind.typing.OperatorResolver;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Binds operators, and the predicates that are defined by them, on values and on rows. */
final class OperatorBinder {
    private final QueryLevel level;
    private final StatementState statement;
    private final OperatorResolver operators;

    OperatorBinder(QueryLevel level) {
        this.level = level;
        statement = level.statement();
        operators = statement.operators();
    }

    Expr operator(SqlExpression.Operator operator) {
        String name = name(operator.name());
        SqlExpression written = operator.left();
        if (written == null) {
            return operators.call(name, List.of(level.bind(operator.right())));
        }
        Expr left = level.bind(written);
        if (isRow(written) && operator.right() instanceof SqlExpression.Subquery subquery) {
            return new SubqueryBinder(level).rowComparison(name, fields(left), subquery.query());
        }
        Expr right = level.bind(operator.right());

        return apply(name, left, right, isRow(written) && isRow(operator.right()));
    }

    Expr isDistinct(SqlExpression.IsDistinct test) {
        if (test.left() instanceof SqlExpression.NullLiteral || test.right() instanceof SqlExpression.NullLiteral) {
            Expr operand = level.bind(test.right() instanceof SqlExpression.NullLiteral ? test.left() : test.right());
            return new Expr.IsNull(operand, !test.negated(), /* testsFields= */ false);
        }
        Expr left = level.bind(test.left());
        Expr right = level.bind(test.right());
        Expr distinct;
        if (isRow(test.left()) && isRow(test.right())) {
            distinct = anyOf(pairs("=", fields(left), fields(right)).stream()
                    .<Expr>map(Expr.IsDistinct::new)
                    .toList());
        } else {
            distinct = new Expr.IsDistinct(operators.infix("=", left, right));
        }
        return test.negated() ? new Expr.Not(distinct) : distinct;
    }

    Expr between(SqlExpression.Between between) {
        if (isRow(between.operand())
                && (between.low() instanceof SqlExpression.Subquery
                        || between.high() instanceof SqlExpression.Subquery)) {
            throw SqlException.unsupported("BETWEEN with a row and a subquery");
        }
        int setReturningCalls = level.setReturningCalls();
        var shared = new SharedOperands();
        Expr operand = shared.repeatable(level.bind(between.operand()));
        Expr low = level.bind(between.low());
        Expr high = level.bind(between.high());
        if (level.setReturningCalls() != setReturningCalls) {
            throw new SqlException(SqlState.DATATYPE_MISMATCH, "argument of BETWEEN must not return a set");
        }
        if (!between.symmetric()) {
            return shared.around(range(between, operand, low, high));
        }
        low = shared.repeatable(low);
        high = shared.repeatable(high);
        List<Expr> both = List.of(range(between, operand, low, high), range(between, operand, high, low));
        return shared.around(between.negated() ? new Expr.And(both) : new Expr.Or(both));
    }

    private Expr range(SqlExpression.Between between, Expr operand, Expr low, Expr high) {
        boolean areRows = isRow(between.operand()) && isRow(between.low()) && isRow(between.high());
        List<Expr> bounds = List.of(
                apply(between.negated() ? "<" : ">=", reuse(operand), reuse(low), areRows),
                apply(between.negated() ? ">" : "<=", reuse(operand), reuse(high), areRows));
        return between.negated() ? new Expr.Or(bounds) : new Expr.And(bounds);
    }

    /** The values that use no column become one array, if they have a common type with the operand. */
    Expr inList(SqlExpression.InList list) {
        String name = list.negated() ? "<>" : "=";
        int setReturningCalls = level.setReturningCalls();
        Expr bound = level.bind(list.operand());
        List<Expr> values = new ExpressionBinder(level).bind(list.values());
        Map<Boolean, List<Expr>> byUseOfColumns =
                values.stream().collect(Collectors.partitioningBy(level::usesColumns));
        List<Expr> independent = byUseOfColumns.getOrDefault(false, List.of());
        Expr array = independent.size() > 1 ? arrayOf(bound, independent) : null;
        var shared = new SharedOperands();
        int uses = array == null ? values.size() : values.size() - independent.size() + 1;
        Expr operand = uses > 1 ? shared.repeatable(bound) : bound;
        var tests = new ArrayList<Expr>();
        if (array != null) {
            tests.add(operators.arrayTest(name, operand, array, list.negated()));
            operand = reuse(operand);
        }
        var inArray = new ArrayList<SqlExpression>();
        for (int i = 0; i < values.size(); i++) {
            if (array != null && !level.usesColumns(values.get(i))) {
                inArray.add(list.values().get(i));
            } else {
                if (level.setReturningCalls() != setReturningCalls
                        && (ExprSearch.returnsSet(bound) || ExprSearch.returnsSet(values.get(i)))) {
                    throw new SqlException(SqlState.DATATYPE_MISMATCH, "argument of IN must not return a set");
                }
                statement.count(operand instanceof Expr.RowOf row ? row.fields().size() : 1);
                tests.add(apply(
                        name,
                        operand,
                        values.get(i),
                        isRow(list.operand()) && isRow(list.values().get(i))));
            }
        }
        statement.collations().common(inArray);
        return shared.around(list.negated() ? allOf(tests) : anyOf(tests));
    }

    private @Nullable Expr arrayOf(Expr operand, List<Expr> values) {
        var types = new LinkedHashSet<DataType>();
        types.add(operand.type());
        values.forEach(value -> types.add(value.type()));
        DataType common =
                level.casts().rules().reachableCommonType(List.copyOf(types)).orElse(null);
        if (common == null || common.isSame(Types.RECORD) || !common.hasArray()) {
            return null;
        }
        List<Expr> elements = Exprs.map(values, value -> level.casts().implicit(value, common));
        return new Expr.ArrayOf(elements, common.array(), ValueCodec.NO_MODIFIER);
    }

    Expr quantified(SqlExpression.QuantifiedArray test) {
        return operators.arrayTest(
                name(test.operator()), level.bind(test.left()), level.bind(test.array()), test.all());
    }

    /** Compares two rows field by field. */
    Expr compareRows(String name, List<Expr> left, List<Expr> right) {
        List<Expr.Call> pairs = pairs(name, left, right);
        if (pairs.isEmpty()) {
            throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "cannot compare rows of zero length");
        }
        if (pairs.size() == 1) {
            return pairs.getFirst();
        }
        if (!(pairs.getFirst().body() instanceof FunctionBody.Comparison comparison)
                || !pairs.stream().allMatch(pair -> pair.body() instanceof FunctionBody.Comparison)) {
            throw SqlException.unsupported("the comparison of rows with the operator " + name);
        }
        return switch (comparison.operator()) {
            case EQUAL -> new Expr.And(List.copyOf(pairs));
            case NOT_EQUAL -> new Expr.Or(List.copyOf(pairs));
            case LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL -> new Expr.RowComparison(comparison.operator(), pairs);
        };
    }

    String name(QualifiedName operator) {
        if (!CatalogNames.isInSystemSchema(operator, statement.catalog())) {
            throw new SqlException(SqlState.UNDEFINED_FUNCTION, "operator does not exist: " + operator);
        }
        return operator.name();
    }

    static boolean isRow(SqlExpression expression) {
        return expression instanceof SqlExpression.RowConstructor;
    }

    static List<Expr> fields(Expr rowConstructor) {
        return ((Expr.RowOf) rowConstructor).fields();
    }

    private Expr apply(String name, Expr left, Expr right, boolean areRows) {
        return areRows ? compareRows(name, fields(left), fields(right)) : operators.infix(name, left, right);
    }

    private List<Expr.Call> pairs(String name, List<Expr> left, List<Expr> right) {
        if (left.size() != right.size()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "unequal number of entries in row expressions");
        }
        var pairs = new ArrayList<Expr.Call>();
        for (int i = 0; i < left.size(); i++) {
            Expr.Call pair = operators.infix(name, left.get(i), right.get(i));
            if (pair.type() != Types.BOOL) {
                throw new SqlException(
                        SqlState.DATATYPE_MISMATCH,
                        "row comparison operator must yield type boolean, not type " + pair.type());
            }
            if (level.setReturningCalls() > 0 && ExprSearch.returnsSet(pair)) {
                throw new SqlException(SqlState.DATATYPE_MISMATCH, "row comparison operator must not return a set");
            }
            pairs.add(pair);
        }
        return pairs;
    }

    private Expr reuse(Expr operand) {
        return statement.untyped().reuse(operand);
    }

    private static Expr anyOf(List<Expr> tests) {
        return tests.isEmpty() ? Expr.Constant.FALSE : tests.size() == 1 ? tests.getFirst() : new Expr.Or(tests);
    }

    private static Expr allOf(List<Expr> tests) {
        return tests.size() == 1 ? tests.getFirst() : new Expr.And(tests);
    }
}
