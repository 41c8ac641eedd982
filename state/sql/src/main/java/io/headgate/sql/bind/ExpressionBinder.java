package io.headgate.sql.bind;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.ImplicitCollation;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.number.NumericValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Binds an expression in the current clause of a query level, and gives its errors a position. */
final class ExpressionBinder {
    /** The collations that order by character code, which is the only order that Headgate has. */
    private static final Set<String> COLLATIONS = Set.of("C", "POSIX", "default", "ucs_basic");

    private final QueryLevel level;
    private final StatementState statement;

    ExpressionBinder(QueryLevel level) {
        this.level = level;
        statement = level.statement();
    }

    Expr bind(SqlExpression expression) {
        try {
            statement.count(1);
            Expr value = dispatch(expression);
            statement.collations().derive(expression, value.type());
            // A printer finds its notes by the identity of the nodes.
            return statement.isForPrinting() ? value : statement.collations().applyTo(expression, value);
        } catch (SqlException e) {
            throw e.at(expression.position());
        }
    }

    List<Expr> bind(List<SqlExpression> expressions) {
        var bound = new ArrayList<Expr>(expressions.size());
        for (SqlExpression expression : expressions) {
            bound.add(bind(expression));
        }
        return bound;
    }

    /** Binds a boolean argument of a construct. */
    Expr condition(SqlExpression expression, String construct) {
        int setReturningCalls = level.setReturningCalls();
        Expr value = bind(expression);
        try {
            Expr condition = level.casts().argument(value, Types.BOOL, construct);
            if (level.setReturningCalls() != setReturningCalls) {
                throw new SqlException(
                        SqlState.DATATYPE_MISMATCH, "argument of " + construct + " must not return a set");
            }
            return condition;
        } catch (SqlException e) {
            throw e.at(expression.position());
        }
    }

    private Expr dispatch(SqlExpression expression) {
        return switch (expression) {
            case SqlExpression.NumberLiteral number -> number(number.text());
            case SqlExpression.StringLiteral(String value, int position) ->
                statement.untyped().literal(value, position);
            case SqlExpression.BitLiteral(String value, int position) ->
                level.casts().implicit(statement.untyped().literal(value, position), Types.BIT);
            case SqlExpression.BooleanLiteral literal -> literal.value() ? Expr.Constant.TRUE : Expr.Constant.FALSE;
            case SqlExpression.NullLiteral _ -> new Expr.Constant(Types.UNKNOWN, null);
            case SqlExpression.Parameter(int number, int position) ->
                statement.untyped().parameter(number, position);
            case SqlExpression.Default _ ->
                throw new SqlException(SqlState.SYNTAX_ERROR, "DEFAULT is not allowed in this context");
            case SqlExpression.NamedArgument _ ->
                throw new SqlException(SqlState.SYNTAX_ERROR, "a named argument is not allowed in this context");
            case SqlExpression.ColumnReference reference -> new ColumnResolver(level).bind(reference);
            case SqlExpression.Star star -> new ColumnResolver(level).wholeRow(star);
            case SqlExpression.Indirection indirection -> new IndirectionBinder(level).bind(indirection);
            case SqlExpression.And and -> new Expr.And(conditions(and.operands(), "AND"));
            case SqlExpression.Or or -> new Expr.Or(conditions(or.operands(), "OR"));
            case SqlExpression.Not not -> new Expr.Not(condition(not.operand(), "NOT"));
            case SqlExpression.Is test -> test(test);
            case SqlExpression.Operator operator -> new OperatorBinder(level).operator(operator);
            case SqlExpression.IsDistinct test -> new OperatorBinder(level).isDistinct(test);
            case SqlExpression.Between between -> new OperatorBinder(level).between(between);
            case SqlExpression.InList list -> new OperatorBinder(level).inList(list);
            case SqlExpression.QuantifiedArray test -> new OperatorBinder(level).quantified(test);
            case SqlExpression.QuantifiedSubquery test -> new SubqueryBinder(level).quantified(test);
            case SqlExpression.Subquery subquery -> new SubqueryBinder(level).scalar(subquery.query());
            case SqlExpression.Exists exists -> new SubqueryBinder(level).exists(exists.query());
            case SqlExpression.ArraySubquery array -> new SubqueryBinder(level).array(array.query());
            case SqlExpression.ArrayConstructor array -> new ConstructorBinder(level).array(array, null);
            case SqlExpression.RowConstructor row -> new ConstructorBinder(level).row(row);
            case SqlExpression.Cast cast -> cast(cast);
            case SqlExpression.Collate collate -> collate(collate);
            case SqlExpression.Case choice -> new ConditionalBinder(level).choice(choice);
            case SqlExpression.SpecialForm form -> new ConditionalBinder(level).specialForm(form);
            case SqlExpression.SessionValue value -> sessionValue(value);
            case SqlExpression.FunctionCall call -> new CallBinder(level).bind(call);
        };
    }

    /** An integer literal has the first of {@code integer}, {@code bigint} and {@code numeric} that holds it. */
    private static Expr number(String text) {
        if (text.chars().allMatch(c -> c == '-' || Character.isDigit(c))) {
            try {
                long value = Long.parseLong(text);
                return value == (int) value
                        ? new Expr.Constant(Types.INT4, (int) value)
                        : new Expr.Constant(Types.INT8, value);
            } catch (NumberFormatException _) {
                // It is too large for bigint.
            }
        }
        return new Expr.Constant(Types.NUMERIC, NumericValue.parse(text));
    }

    private List<Expr> conditions(List<SqlExpression> operands, String construct) {
        var conditions = new ArrayList<Expr>();
        for (SqlExpression operand : operands) {
            conditions.add(condition(operand, construct));
        }
        return conditions;
    }

    private Expr test(SqlExpression.Is test) {
        if (test.test() == SqlExpression.Is.Test.NULL) {
            Expr operand = bind(test.operand());
            return new Expr.IsNull(operand, test.negated(), operand.type().isRow());
        }
        String keywords = (test.negated() ? "IS NOT " : "IS ") + test.test();
        Expr operand = condition(test.operand(), keywords);
        if (test.test() != SqlExpression.Is.Test.UNKNOWN) {
            return new Expr.IsBoolean(operand, test.test() == SqlExpression.Is.Test.TRUE, test.negated());
        }
        Expr isUnknown = new Expr.IsNull(operand, test.negated(), /* testsFields= */ false);
        statement.note(notes -> notes.postfixes.put(isUnknown, keywords));
        return isUnknown;
    }

    private Expr cast(SqlExpression.Cast cast) {
        DataType.Field target = statement.type(cast.type());
        Expr operand = cast.operand() instanceof SqlExpression.ArrayConstructor array
                        && target.type().isArray()
                ? new ConstructorBinder(level).array(array, target)
                : bind(cast.operand());
        return level.casts().explicit(operand, target.type(), target.modifier());
    }

    private Expr collate(SqlExpression.Collate collate) {
        Expr operand = bind(collate.operand());
        if (!ImplicitCollation.isCollatable(operand.type())) {
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH, "collations are not supported by type " + operand.type());
        }
        QualifiedName name = collate.collation();
        if (!CatalogNames.isInSystemSchema(name, statement.catalog()) || !COLLATIONS.contains(name.name())) {
            throw SqlException.unsupported("collation \"" + name + "\"");
        }
        // The value stays the same, but a printer needs a node, and so does matching the keys of clauses.
        if (!statement.isForPrinting()
                && (operand.type() == Types.UNKNOWN || !level.clause().hasKeys())) {
            return operand;
        }
        Expr typed = level.casts().typed(operand);
        Expr collated =
                new Expr.Cast(typed, typed.type(), typed.modifier(), Expr.Cast.Method.RELABEL, Expr.Notation.FUNCTION);
        statement.note(notes -> notes.postfixes.put(collated, "COLLATE " + Identifiers.quote(name.name())));
        return collated;
    }

    /** Removes the node of a {@code COLLATE} clause, which would keep an index from providing an order. */
    static Expr withoutCollation(Expr value) {
        return value instanceof Expr.Cast cast
                        && cast.method() == Expr.Cast.Method.RELABEL
                        && cast.notation() == Expr.Notation.FUNCTION
                ? cast.operand()
                : value;
    }

    private Expr sessionValue(SqlExpression.SessionValue value) {
        return switch (value.kind()) {
            case CURRENT_DATE -> now(value, Types.DATE);
            case CURRENT_TIME -> now(value, Types.TIMETZ);
            case CURRENT_TIMESTAMP -> now(value, Types.TIMESTAMPTZ);
            case LOCALTIME -> now(value, Types.TIME);
            case LOCALTIMESTAMP -> now(value, Types.TIMESTAMP);
            case CURRENT_ROLE, CURRENT_USER, USER ->
                keyword(value, statement.functions().call("current_user", List.of()));
            case SESSION_USER -> keyword(value, statement.functions().call("session_user", List.of()));
            case CURRENT_CATALOG -> keyword(value, statement.functions().call("current_database", List.of()));
            case CURRENT_SCHEMA -> keyword(value, statement.functions().call("current_schema", List.of()));
        };
    }

    private Expr now(SqlExpression.SessionValue value, DataType type) {
        Expr now = statement.functions().call("now", List.of());
        Expr.Call call = keyword(value, (Expr.Call) level.casts().explicit(now, type, ValueCodec.NO_MODIFIER));
        if (value.precision() == null) {
            return call;
        }
        int modifier = type.codec().encodeModifier(List.of(value.precision())).orElseThrow();
        return new Expr.Cast(call, type, modifier, Expr.Cast.Method.MODIFIER, Expr.Notation.FUNCTION);
    }

    /** Marks a call with the keyword that stands for it, for printing. */
    private static Expr.Call keyword(SqlExpression.SessionValue value, Expr.Call call) {
        return new Expr.Call(
                call.function(),
                call.body(),
                call.arguments(),
                call.types(),
                Expr.Notation.FUNCTION,
                value.kind().name());
    }
}
