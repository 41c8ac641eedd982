package io.headgate.sql.syntax;

import io.headgate.sql.syntax.SqlToken.Kind;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SortItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlExpression.FunctionCall;
import io.headgate.sql.syntax.tree.TypeName;
import io.headgate.sql.syntax.tree.WindowSpecification;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Parses calls of functions by name, with the clauses of aggregates and window functions. */
final class CallParser {
    private CallParser() {}

    /** Returns a call of a function in {@code pg_catalog}. */
    static SqlExpression system(String name, int position, List<SqlExpression> arguments) {
        return FunctionCall.of(QualifiedName.system(name, position), arguments);
    }

    /** Returns whether the name of a function or type comes next, and then a token that matches. */
    static boolean atNameBefore(TokenCursor in, Predicate<SqlToken> follower) {
        int after = 1;
        while (in.peek(after).is(".")
                && (in.peek(after + 1).kind() == Kind.WORD || in.peek(after + 1).kind() == Kind.QUOTED_IDENTIFIER)) {
            after += 2;
        }
        return follower.test(in.peek(after)) && (after == 1 ? in.atTypeOrFunctionName() : in.atName());
    }

    /** Returns whether {@link #windowless} can parse what comes next. */
    static boolean atCall(TokenCursor in) {
        return SpecialCallParser.atCall(in) || atNameBefore(in, token -> token.is("("));
    }

    /** Parses a call in {@code FROM} or in an index, where nothing may follow the arguments. */
    static SqlExpression windowless(TokenCursor in) {
        if (!atCall(in)) {
            throw in.syntaxError();
        }
        return SpecialCallParser.atCall(in) ? SpecialCallParser.call(in) : arguments(in, name(in));
    }

    /** Parses {@code f(x)} with its clauses, {@code date '...'} or {@code timestamptz(3) '...'}. */
    static SqlExpression callOrTypedLiteral(TokenCursor in) {
        QualifiedName name = name(in);
        boolean isCall = in.at("(");
        FunctionCall call = isCall ? arguments(in, name) : FunctionCall.of(name, List.of());
        if (!in.at(Kind.STRING) || (isCall && call.arguments().isEmpty())) {
            return clauses(in, call);
        }
        int position = in.position();
        var type = new TypeName(
                name, call.arguments().stream().map(TypeParser::modifier).toList(), false);
        return new SqlExpression.Cast(new SqlExpression.StringLiteral(in.string(), position), type, name.position());
    }

    static SqlExpression argument(TokenCursor in) {
        if (!atNamedArgument(in)) {
            return ExpressionParser.expression(in);
        }
        SqlToken name = in.next();
        in.next();
        return new SqlExpression.NamedArgument(name.text(), ExpressionParser.expression(in), name.position());
    }

    private static boolean atNamedArgument(TokenCursor in) {
        return (in.peek(1).is("=>") || in.peek(1).is(":=")) && in.atTypeOrFunctionName();
    }

    private static QualifiedName name(TokenCursor in) {
        int position = in.position();
        return in.peek(1).is(".") ? in.qualifiedName() : QualifiedName.of(in.label(), position);
    }

    private static FunctionCall arguments(TokenCursor in, QualifiedName name) {
        in.expect("(");
        boolean star = in.accept("*");
        boolean distinct = false;
        boolean variadic = false;
        var arguments = new ArrayList<SqlExpression>();
        List<SortItem> orderBy = List.of();
        if (!star && !in.at(")")) {
            boolean quantified = in.at("distinct") || in.at("all");
            distinct = in.acceptEither("distinct", "all");
            do {
                variadic = !quantified && in.accept("variadic");
                arguments.add(argument(in));
            } while (!variadic && in.accept(","));
            orderBy = WindowParser.orderBy(in);
        }
        in.expect(")");
        return new FunctionCall(
                name, List.copyOf(arguments), star, distinct, variadic, orderBy, false, null, null, name.position());
    }

    private static FunctionCall clauses(TokenCursor in, FunctionCall call) {
        List<SortItem> orderBy = call.orderBy();
        boolean withinGroup = in.at("within");
        if (withinGroup) {
            if (!orderBy.isEmpty() || call.distinct() || call.variadic()) {
                throw in.error("cannot use ORDER BY, DISTINCT or VARIADIC among the arguments with WITHIN GROUP");
            }
            in.expect("within", "group", "(", "order", "by");
            orderBy = in.list(WindowParser::sortItem);
            in.expect(")");
        }
        SqlExpression filter = null;
        if (in.accept("filter")) {
            in.expect("(", "where");
            filter = ExpressionParser.expression(in);
            in.expect(")");
        }
        WindowSpecification over = in.accept("over") ? WindowParser.over(in) : null;
        return new FunctionCall(
                call.name(),
                call.arguments(),
                call.star(),
                call.distinct(),
                call.variadic(),
                orderBy,
                withinGroup,
                filter,
                over,
                call.position());
    }
}
