package io.headgate.sql.syntax;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.SqlToken.Kind;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlExpression.Step;
import java.util.ArrayList;
import java.util.List;

/** Parses the expressions that operators combine: constants, columns, constructors and anything in parentheses. */
final class OperandParser {
    private OperandParser() {}

    static SqlExpression operand(TokenCursor in) {
        int position = in.position();
        in.enterOperand();
        SqlExpression operand = switch (in.peek().kind()) {
            case NUMBER -> new SqlExpression.NumberLiteral(in.next().text(), position);
            case STRING -> new SqlExpression.StringLiteral(in.next().text(), position);
            case BIT_STRING -> new SqlExpression.BitLiteral(in.next().text(), position);
            case PARAMETER -> indirection(parameter(in.next()), steps(in));
            case WORD, QUOTED_IDENTIFIER -> startingWithWord(in, position);
            case OPERATOR, PUNCTUATION, END -> parenthesized(in, position);
        };
        in.leaveOperand();
        return operand;
    }

    /** Consumes any subscripts and field selections. */
    static List<Step> steps(TokenCursor in) {
        var steps = new ArrayList<Step>();
        while (in.at(".") || in.at("[")) {
            if (!steps.isEmpty() && steps.getLast() instanceof Step.AllFields) {
                throw in.error("improper use of \"*\"");
            }
            if (in.either(".", "[")) {
                steps.add(in.accept("*") ? new Step.AllFields() : new Step.Field(in.label()));
            } else {
                steps.add(subscript(in));
                in.expect("]");
            }
            in.grow();
        }
        return List.copyOf(steps);
    }

    private static Step subscript(TokenCursor in) {
        SqlExpression lower = in.at(":") ? null : ExpressionParser.expression(in);
        if (lower != null && !in.at(":")) {
            return new Step.Subscript(lower);
        }
        in.expect(":");
        return new Step.Slice(lower, in.at("]") ? null : ExpressionParser.expression(in));
    }

    private static SqlExpression parameter(SqlToken token) {
        try {
            return new SqlExpression.Parameter(Integer.parseInt(token.text()), token.position());
        } catch (NumberFormatException _) {
            throw new SqlException(SqlState.UNDEFINED_PARAMETER, "there is no parameter $" + token.text())
                    .at(token.position());
        }
    }

    private static SqlExpression indirection(SqlExpression base, List<Step> steps) {
        return steps.isEmpty() ? base : new SqlExpression.Indirection(base, steps, base.position());
    }

    private static SqlExpression parenthesized(TokenCursor in, int position) {
        if (in.atParenthesizedQuery()) {
            return indirection(new SqlExpression.Subquery(SelectParser.subquery(in), position), steps(in));
        }
        List<SqlExpression> items = in.group(ExpressionParser::expression);
        return items.size() == 1
                ? indirection(items.getFirst(), steps(in))
                : overlapsOrRow(in, new SqlExpression.RowConstructor(items, false, position));
    }

    private static SqlExpression startingWithWord(TokenCursor in, int position) {
        if (in.accept("null")) {
            return new SqlExpression.NullLiteral(position);
        }
        if (in.at("true") || in.at("false")) {
            return new SqlExpression.BooleanLiteral(in.next().is("true"), position);
        }
        if (in.accept("case")) {
            return caseExpression(in, position);
        }
        if (in.accept("array")) {
            return in.at("(")
                    ? new SqlExpression.ArraySubquery(SelectParser.subquery(in), position)
                    : array(in, position);
        }
        if (in.at("exists", "(")) {
            in.next();
            return new SqlExpression.Exists(SelectParser.subquery(in), position);
        }
        if (in.at("row", "(")) {
            return overlapsOrRow(in, row(in));
        }
        in.reject("the UNIQUE predicate", "unique");
        if (TypeParser.atStandardLiteral(in)) {
            return TypeParser.standardLiteral(in);
        }
        if (SpecialCallParser.atCall(in)) {
            return SpecialCallParser.call(in);
        }
        if (CallParser.atNameBefore(in, token -> token.is("(") || token.kind() == Kind.STRING)) {
            return CallParser.callOrTypedLiteral(in);
        }
        return column(in, position);
    }

    private static SqlExpression column(TokenCursor in, int position) {
        var parts = new ArrayList<String>();
        parts.add(in.name());
        List<Step> steps = steps(in);
        int used = 0;
        while (used < steps.size() && steps.get(used) instanceof Step.Field(String field)) {
            parts.add(field);
            used++;
        }
        if (used < steps.size() && steps.get(used) instanceof Step.AllFields) {
            return new SqlExpression.Star(List.copyOf(parts), position);
        }
        return indirection(
                new SqlExpression.ColumnReference(List.copyOf(parts), position), steps.subList(used, steps.size()));
    }

    private static SqlExpression caseExpression(TokenCursor in, int position) {
        SqlExpression operand = in.at("when") ? null : ExpressionParser.expression(in);
        var branches = new ArrayList<SqlExpression.When>();
        do {
            in.expect("when");
            SqlExpression condition = ExpressionParser.expression(in);
            in.expect("then");
            branches.add(new SqlExpression.When(condition, ExpressionParser.expression(in)));
        } while (in.at("when"));
        SqlExpression otherwise = ExpressionParser.after(in, "else");
        in.expect("end");
        return new SqlExpression.Case(operand, List.copyOf(branches), otherwise, position);
    }

    private static SqlExpression array(TokenCursor in, int position) {
        int mark = in.enter();
        in.expect("[");
        List<SqlExpression> elements = List.of();
        if (in.at("[")) {
            elements = in.list(_ -> array(in, in.position()));
        } else if (!in.at("]")) {
            elements = in.list(ExpressionParser::expression);
        }
        in.expect("]");
        in.leave(mark);
        return new SqlExpression.ArrayConstructor(elements, position);
    }

    private static SqlExpression.RowConstructor row(TokenCursor in) {
        int position = in.position();
        boolean explicit = in.accept("row");
        return new SqlExpression.RowConstructor(
                in.accept("(", ")") ? List.of() : in.parenthesizedList(ExpressionParser::expression),
                explicit,
                position);
    }

    private static SqlExpression overlapsOrRow(TokenCursor in, SqlExpression.RowConstructor left) {
        int position = in.position();
        if (!in.accept("overlaps")) {
            return left;
        }
        var arguments = new ArrayList<SqlExpression>();
        for (SqlExpression.RowConstructor period : List.of(left, row(in))) {
            if (period.fields().size() != 2) {
                throw TokenCursor.error("each side of OVERLAPS must have two values", period.position());
            }
            arguments.addAll(period.fields());
        }
        return CallParser.system("overlaps", position, arguments);
    }
}
