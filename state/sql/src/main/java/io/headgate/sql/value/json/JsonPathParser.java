package io.headgate.sql.value.json;

import static io.headgate.sql.value.json.JsonPathLexer.syntaxError;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.SqlLocale;
import io.headgate.sql.value.json.JsonPath.Anchor;
import io.headgate.sql.value.json.JsonPath.Calculation;
import io.headgate.sql.value.json.JsonPath.Chain;
import io.headgate.sql.value.json.JsonPath.Condition;
import io.headgate.sql.value.json.JsonPath.Constant;
import io.headgate.sql.value.json.JsonPath.Descendants;
import io.headgate.sql.value.json.JsonPath.Existence;
import io.headgate.sql.value.json.JsonPath.Filter;
import io.headgate.sql.value.json.JsonPath.IsUnknown;
import io.headgate.sql.value.json.JsonPath.Junction;
import io.headgate.sql.value.json.JsonPath.MemberKey;
import io.headgate.sql.value.json.JsonPath.Method;
import io.headgate.sql.value.json.JsonPath.Negation;
import io.headgate.sql.value.json.JsonPath.Operator;
import io.headgate.sql.value.json.JsonPath.Range;
import io.headgate.sql.value.json.JsonPath.RegexMatch;
import io.headgate.sql.value.json.JsonPath.Relation;
import io.headgate.sql.value.json.JsonPath.Signed;
import io.headgate.sql.value.json.JsonPath.Step;
import io.headgate.sql.value.json.JsonPath.Subscripts;
import io.headgate.sql.value.json.JsonPath.Term;
import io.headgate.sql.value.json.JsonPath.ToDateTime;
import io.headgate.sql.value.json.JsonPath.Variable;
import io.headgate.sql.value.json.JsonPath.Wildcard;
import io.headgate.sql.value.json.JsonPathLexer.Token;
import io.headgate.sql.value.json.JsonPathLexer.TokenType;
import io.headgate.sql.value.json.JsonbValue.JsonbNumber;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import io.headgate.sql.value.number.NumericValue;
import io.headgate.sql.value.regex.RegexOptions;
import io.headgate.sql.value.regex.SqlRegex;
import io.headgate.sql.value.regex.SqlRegexCache;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Parses a {@code jsonpath} by precedence climbing. Single use. */
final class JsonPathParser {
    private static final String REGEX_FLAGS = "ismxq";

    private final String text;
    private final JsonPathLexer lexer;
    private Token token;
    private int size;
    private int openFilters;
    private int openSubscripts;

    JsonPathParser(String text) {
        this.text = text;
        lexer = new JsonPathLexer(text);
        token = lexer.next();
    }

    JsonPath parse() {
        if (token.type() == TokenType.END) {
            throw SqlException.invalidInput("jsonpath", text);
        }
        boolean isStrict = !accept("lax") && accept("strict");
        Term root = term(0);
        take(TokenType.END);
        return new JsonPath(isStrict, root);
    }

    private Term term(int minPrecedence) {
        Term left = prefixed();
        while (true) {
            Operator operator = infixOperator();
            if (minPrecedence <= Operator.EQUAL.precedence && accept("like_regex")) {
                left = regexMatch(value(left));
            } else if (operator != null && operator.precedence >= minPrecedence) {
                advance();
                left = infix(left, operator);
            } else {
                return left;
            }
        }
    }

    private @Nullable Operator infixOperator() {
        for (Operator operator : Operator.values()) {
            if (isAt(operator == Operator.STARTS_WITH ? "starts" : operator.symbol)) {
                return operator;
            }
        }
        return null;
    }

    private Term infix(Term left, Operator operator) {
        if (operator == Operator.STARTS_WITH) {
            expect("with");
            Term prefix = token.type() == TokenType.VARIABLE
                    ? new Variable(take(TokenType.VARIABLE))
                    : new Constant(new JsonbString(take(TokenType.STRING)));
            return new Relation(operator, value(left), prefix);
        }
        Term right = term(operator.precedence + 1);
        if (operator == Operator.AND || operator == Operator.OR) {
            return new Junction(operator, condition(left), condition(right));
        }
        return operator.precedence == Operator.EQUAL.precedence
                ? new Relation(operator, value(left), value(right))
                : new Calculation(operator, value(left), value(right));
    }

    private Term prefixed() {
        count();
        if (isAt("+") || isAt("-")) {
            Operator sign = advance().equals("+") ? Operator.ADD : Operator.SUBTRACT;
            Term operand = value(prefixed());
            return operand instanceof Constant(JsonbNumber(BigDecimal number))
                    ? new Constant(new JsonbNumber(sign == Operator.ADD ? number : number.negate()))
                    : new Signed(sign, operand);
        }
        if (accept("!")) {
            return new Negation(accept("exists") ? new Existence(value(parenthesized())) : condition(parenthesized()));
        }
        if (accept("exists")) {
            return new Existence(value(parenthesized()));
        }
        if (!isAt("(")) {
            return withSteps(primary());
        }
        Term inner = parenthesized();
        if (accept("is")) {
            expect("unknown");
            return new IsUnknown(condition(inner));
        }
        return withSteps(inner);
    }

    private Term parenthesized() {
        expect("(");
        Term inner = term(0);
        expect(")");
        return inner;
    }

    private Term primary() {
        if (accept("$")) {
            return Anchor.ROOT;
        }
        if (openFilters > 0 && accept("@")) {
            return Anchor.CURRENT;
        }
        if (openSubscripts > 0 && accept("last")) {
            return Anchor.LAST;
        }
        return switch (token.type()) {
            case VARIABLE -> new Variable(advance());
            case STRING -> new Constant(new JsonbString(advance()));
            case NUMBER ->
                new Constant(new JsonbNumber(NumericValue.parse(advance()).decimal()));
            case WORD, SYMBOL, END -> {
                if (!Set.of("true", "false", "null").contains(token.text())) {
                    throw unexpected();
                }
                yield new Constant(JsonbValue.parse(advance()));
            }
        };
    }

    private Term withSteps(Term term) {
        var steps = new ArrayList<Step>(term instanceof Chain chain ? chain.steps() : List.of());
        while (isAt(".") || isAt("[") || isAt("?")) {
            count();
            steps.add(
                    switch (advance()) {
                        case "." -> afterDot();
                        case "[" -> subscripts();
                        default -> filter();
                    });
        }
        return steps.isEmpty()
                ? term
                : new Chain(term instanceof Chain chain ? chain.head() : term, List.copyOf(steps));
    }

    private Step afterDot() {
        if (accept("*")) {
            return Wildcard.MEMBERS;
        }
        if (accept("**")) {
            return descendants();
        }
        if (token.type() == TokenType.STRING) {
            return new MemberKey(advance());
        }
        String name = take(TokenType.WORD);
        if (!accept("(")) {
            return new MemberKey(name);
        }
        Step method = name.equalsIgnoreCase("datetime")
                ? new ToDateTime(token.type() == TokenType.STRING ? advance() : null)
                : Arrays.stream(Method.values())
                        .filter(each -> each.keyword().equalsIgnoreCase(name))
                        .findAny()
                        .orElseThrow(this::unexpected);
        expect(")");
        return method;
    }

    private Step descendants() {
        if (!accept("{")) {
            return new Descendants(0, JsonPath.LAST_LEVEL);
        }
        int first = level();
        int last = accept("to") ? level() : first;
        expect("}");
        return new Descendants(first, last);
    }

    private int level() {
        if (accept("last")) {
            return JsonPath.LAST_LEVEL;
        }
        if (!token.text().chars().allMatch(Character::isDigit)) {
            throw unexpected();
        }
        return NumericValue.parse(take(TokenType.NUMBER)).toInt4();
    }

    private Step subscripts() {
        if (accept("*")) {
            expect("]");
            return Wildcard.ELEMENTS;
        }
        openSubscripts++;
        var ranges = new ArrayList<Range>();
        do {
            ranges.add(new Range(value(term(0)), accept("to") ? value(term(0)) : null));
        } while (accept(","));
        openSubscripts--;
        expect("]");
        return new Subscripts(List.copyOf(ranges));
    }

    private Step filter() {
        openFilters++;
        Condition condition = condition(parenthesized());
        openFilters--;
        return new Filter(condition);
    }

    private Condition regexMatch(Term operand) {
        String pattern = take(TokenType.STRING);
        String given = accept("flag") ? take(TokenType.STRING) : "";
        if (given.chars().anyMatch(flag -> REGEX_FLAGS.indexOf(flag) < 0)) {
            throw syntaxError("unrecognized flag of like_regex");
        }
        String flags = REGEX_FLAGS
                .chars()
                .mapToObj(Character::toString)
                .filter(given::contains)
                .collect(Collectors.joining());
        RegexOptions options = regexOptions(flags);
        // An invalid pattern is an error of the path, even if it is never evaluated.
        SqlRegex _ = SqlRegexCache.SHARED.get(pattern, options, SqlLocale.C);
        return new RegexMatch(operand, pattern, flags, options);
    }

    private static RegexOptions regexOptions(String flags) {
        boolean isLiteral = flags.contains("q");
        if (flags.contains("x") && !isLiteral) {
            throw SqlException.unsupported("the flag \"x\" of like_regex");
        }
        // XQuery's two flags for newlines, in the letters of PostgreSQL's regular expressions.
        char newlines = flags.contains("m") ? (flags.contains("s") ? 'w' : 'n') : (flags.contains("s") ? 's' : 'p');
        RegexOptions base = flags.contains("i") ? RegexOptions.IGNORE_CASE : RegexOptions.DEFAULT;
        return base.with(isLiteral ? 'q' : newlines).orElseThrow();
    }

    private Term value(Term term) {
        if (term instanceof Condition) {
            throw unexpected();
        }
        return term;
    }

    private Condition condition(Term term) {
        if (term instanceof Condition condition) {
            return condition;
        }
        throw unexpected();
    }

    private void count() {
        if (++size > SqlLimits.MAX_JSONPATH_TERMS) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "jsonpath has more than " + SqlLimits.MAX_JSONPATH_TERMS + " operands and accessors");
        }
    }

    private boolean isAt(String expected) {
        TokenType type = Character.isLetter(expected.charAt(0)) ? TokenType.WORD : TokenType.SYMBOL;
        return token.type() == type && token.text().equalsIgnoreCase(expected);
    }

    private boolean accept(String expected) {
        boolean isThere = isAt(expected);
        if (isThere) {
            advance();
        }
        return isThere;
    }

    private void expect(String expected) {
        if (!accept(expected)) {
            throw unexpected();
        }
    }

    private String take(TokenType type) {
        if (token.type() != type) {
            throw unexpected();
        }
        return advance();
    }

    /** Moves to the next token, and returns the text of the one before. */
    private String advance() {
        String passed = token.text();
        token = lexer.next();
        return passed;
    }

    private SqlException unexpected() {
        return syntaxError(
                token.type() == TokenType.END ? "unexpected end" : "syntax error at or near \"" + token.text() + "\"");
    }
}
