package io.headgate.sql.syntax;

import io.headgate.sql.syntax.SqlToken.Kind;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SourceExpression;
import io.headgate.sql.syntax.tree.SqlExpression;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Parses the operators of an expression by precedence climbing. */
final class ExpressionParser {
    private static final Set<String> NORMAL_FORMS = Set.of("nfc", "nfd", "nfkc", "nfkd");

    private final TokenCursor in;
    private final Context context;

    /** The infix and postfix operators so far, without those inside operands. */
    private int operators;

    /** The place of an expression, which decides whether a keyword continues it. */
    private enum Context {
        GENERAL,
        /** In a select list, a keyword operator without an operand is a column label. */
        TARGET,
        /** Before a keyword of the enclosing syntax, as in {@code DEFAULT 1 NOT NULL}, most keywords end it. */
        RESTRICTED
    }

    private ExpressionParser(TokenCursor in, Context context) {
        this.in = in;
        this.context = context;
    }

    static SqlExpression expression(TokenCursor in) {
        return new ExpressionParser(in, Context.GENERAL).above(Precedence.NONE);
    }

    static SqlExpression target(TokenCursor in) {
        return new ExpressionParser(in, Context.TARGET).above(Precedence.NONE);
    }

    static SqlExpression restricted(TokenCursor in) {
        return new ExpressionParser(in, Context.RESTRICTED).above(Precedence.NONE);
    }

    /** Parses the count of {@code OFFSET}. {@code ROW} or {@code ROWS} can follow only an operand or a number. */
    static SqlExpression offset(TokenCursor in) {
        var parser = new ExpressionParser(in, Context.GENERAL);
        boolean isSigned = in.at("-") || in.at("+");
        boolean isPrefixed = isSigned ? in.peek(1).kind() != Kind.NUMBER : in.at(Kind.OPERATOR);
        SqlExpression count = parser.above(Precedence.NONE);
        if (parser.operators == 0 && !isPrefixed) {
            in.acceptEither("row", "rows");
        }
        return count;
    }

    /** Consumes a clause such as {@code WHERE condition}, if its keyword comes next. */
    static @Nullable SqlExpression after(TokenCursor in, String keyword) {
        return in.accept(keyword) ? expression(in) : null;
    }

    static SourceExpression withSource(TokenCursor in, Function<TokenCursor, SqlExpression> parser) {
        int position = in.position();
        return new SourceExpression(parser.apply(in), in.textFrom(position));
    }

    static SourceExpression withSource(TokenCursor in) {
        return withSource(in, ExpressionParser::expression);
    }

    /** Consumes an operator's symbol, or {@code OPERATOR(schema.symbol)}. */
    static QualifiedName operatorName(TokenCursor in) {
        int position = in.position();
        boolean wrapped = in.accept("operator", "(");
        var parts = new ArrayList<String>();
        while (wrapped && !in.at(Kind.OPERATOR)) {
            parts.add(in.name());
            in.expect(".");
        }
        if (!in.at(Kind.OPERATOR)) {
            throw in.syntaxError();
        }
        parts.add(in.next().text());
        if (wrapped) {
            in.expect(")");
        }
        return Identifiers.qualifiedName(parts, position);
    }

    /** Consumes the name of a Unicode normal form, and returns it as the argument of a function. */
    static SqlExpression normalForm(TokenCursor in) {
        if (!NORMAL_FORMS.contains(in.word())) {
            throw in.syntaxError();
        }
        SqlToken form = in.next();
        return new SqlExpression.StringLiteral(form.text().toUpperCase(Locale.ROOT), form.position());
    }

    /** Parses an expression whose operators all bind more strongly than {@code floor}. */
    private SqlExpression above(Precedence floor) {
        int mark = in.enter();
        SqlExpression left = prefixed();
        for (Precedence level = nextLevel(floor); level.compareTo(floor) > 0; level = nextLevel(floor)) {
            in.grow();
            operators++;
            left = extend(left, level);
        }
        in.leave(mark);
        return left;
    }

    /** Returns the level of the next operator, inside the right operand of one at the level {@code floor}. */
    private Precedence nextLevel(Precedence floor) {
        Precedence level = Precedence.ofNext(in);
        if (level == Precedence.NONE || !in.at(Kind.WORD)) {
            return level;
        }
        boolean continues = switch (context) {
            case GENERAL -> true;
            case TARGET ->
                floor != Precedence.NONE || !KeywordCategory.isBareLabel(in.word()) || !endsTarget(in.peek(1));
            case RESTRICTED -> in.at("operator") || in.at("is", "distinct") || in.at("is", "not", "distinct");
        };
        return continues ? level : Precedence.NONE;
    }

    private static boolean endsTarget(SqlToken token) {
        return token.kind() == Kind.END
                || token.is(",")
                || token.is(";")
                || token.is(")")
                || (token.kind() == Kind.WORD && SelectParser.AFTER_TARGETS.contains(token.text()));
    }

    private SqlExpression prefixed() {
        int position = in.position();
        if (context != Context.RESTRICTED && in.accept("not")) {
            return new SqlExpression.Not(above(Precedence.NOT), position);
        }
        if (context != Context.RESTRICTED && in.accept("default")) {
            return new SqlExpression.Default(position);
        }
        if (in.at("-") || in.at("+")) {
            String sign = in.next().text();
            SqlExpression operand = above(Precedence.SIGN);
            if (sign.equals("-") && operand instanceof SqlExpression.NumberLiteral number) {
                String digits = number.text();
                return new SqlExpression.NumberLiteral(
                        digits.startsWith("-") ? digits.substring(1) : "-" + digits, position);
            }
            return new SqlExpression.Operator(QualifiedName.of(sign, position), null, operand, position);
        }
        if (Precedence.ofNext(in) == Precedence.OTHER) {
            return new SqlExpression.Operator(operatorName(in), null, above(Precedence.OTHER), position);
        }
        return OperandParser.operand(in);
    }

    private SqlExpression extend(SqlExpression left, Precedence level) {
        int position = in.position();
        return switch (level) {
            case OR -> new SqlExpression.Or(operands(left, level), position);
            case AND -> new SqlExpression.And(operands(left, level), position);
            case IS -> test(left, position);
            case PREDICATE -> predicate(left, position);
            case TIME_ZONE -> {
                in.expect("at", "time", "zone");
                yield CallParser.system("timezone", position, List.of(above(level), left));
            }
            case COLLATE -> {
                in.next();
                yield new SqlExpression.Collate(left, in.qualifiedName(), position);
            }
            case CAST -> {
                in.next();
                yield new SqlExpression.Cast(left, TypeParser.type(in), position);
            }
            default -> {
                QualifiedName name = operatorName(in);
                yield atQuantifier()
                        ? quantified(name, left)
                        : new SqlExpression.Operator(name, left, lastOperand(level), position);
            }
        };
    }

    private List<SqlExpression> operands(SqlExpression first, Precedence level) {
        var operands = new ArrayList<SqlExpression>();
        // PostgreSQL merges "(a AND b) AND c" into one node, which shows when it prints the expression.
        switch (first) {
            case SqlExpression.And and when level == Precedence.AND -> operands.addAll(and.operands());
            case SqlExpression.Or or when level == Precedence.OR -> operands.addAll(or.operands());
            default -> operands.add(first);
        }
        while (nextLevel(Precedence.NONE) == level) {
            in.next();
            operands.add(above(level));
        }
        return List.copyOf(operands);
    }

    /** Parses a right operand, and rejects a chain such as {@code a < b < c} of operators that do not associate. */
    private SqlExpression lastOperand(Precedence level) {
        SqlExpression operand = above(level);
        if (level.compareTo(Precedence.PREDICATE) <= 0 && nextLevel(level) == level) {
            throw in.syntaxError();
        }
        return operand;
    }

    private SqlExpression test(SqlExpression left, int position) {
        if (!in.accept("is")) {
            return new SqlExpression.Is(left, SqlExpression.Is.Test.NULL, in.either("notnull", "isnull"), position);
        }
        boolean negated = in.accept("not");
        if (in.accept("distinct")) {
            in.expect("from");
            return new SqlExpression.IsDistinct(left, lastOperand(Precedence.IS), negated, position);
        }
        in.reject("XML", "document");
        if (in.at("normalized") || NORMAL_FORMS.contains(in.word())) {
            List<SqlExpression> arguments = in.at("normalized") ? List.of(left) : List.of(left, normalForm(in));
            in.expect("normalized");
            return negateIf(negated, CallParser.system("is_normalized", position, arguments));
        }
        return new SqlExpression.Is(left, in.expectOneOf(SqlExpression.Is.Test.values()), negated, position);
    }

    private SqlExpression predicate(SqlExpression left, int position) {
        boolean negated = in.accept("not");
        if (in.accept("between")) {
            boolean symmetric = in.acceptEither("symmetric", "asymmetric");
            SqlExpression low = restricted(in);
            in.expect("and");
            return new SqlExpression.Between(
                    left, low, lastOperand(Precedence.PREDICATE), symmetric, negated, position);
        }
        if (!in.accept("in")) {
            return patternMatch(left, negated ? "!" : "", position);
        }
        if (in.atParenthesizedQuery()) {
            return negateIf(
                    negated,
                    new SqlExpression.QuantifiedSubquery(
                            QualifiedName.of("=", position), left, SelectParser.subquery(in), false, position));
        }
        return new SqlExpression.InList(left, in.parenthesizedList(ExpressionParser::expression), negated, position);
    }

    private SqlExpression patternMatch(SqlExpression left, String negation, int position) {
        boolean similar = in.accept("similar", "to");
        String symbol = similar ? "~" : in.either("like", "ilike") ? "~~" : "~~*";
        var name = QualifiedName.of(negation + symbol, position);
        if (!similar && atQuantifier()) {
            return quantified(name, left);
        }
        SqlExpression pattern = lastOperand(Precedence.PREDICATE);
        if (in.accept("escape")) {
            pattern = CallParser.system(
                    similar ? "similar_to_escape" : "like_escape",
                    position,
                    List.of(pattern, lastOperand(Precedence.PREDICATE)));
        } else if (similar) {
            pattern = CallParser.system("similar_to_escape", position, List.of(pattern));
        }
        return new SqlExpression.Operator(name, left, pattern, position);
    }

    private boolean atQuantifier() {
        return context != Context.RESTRICTED && (in.at("any") || in.at("some") || in.at("all"));
    }

    private SqlExpression quantified(QualifiedName operator, SqlExpression left) {
        boolean all = in.next().is("all");
        return in.atParenthesizedQuery()
                ? new SqlExpression.QuantifiedSubquery(
                        operator, left, SelectParser.subquery(in), all, operator.position())
                : new SqlExpression.QuantifiedArray(
                        operator, left, in.parenthesized(ExpressionParser::expression), all, operator.position());
    }

    private static SqlExpression negateIf(boolean negated, SqlExpression operand) {
        return negated ? new SqlExpression.Not(operand, operand.position()) : operand;
    }
}
