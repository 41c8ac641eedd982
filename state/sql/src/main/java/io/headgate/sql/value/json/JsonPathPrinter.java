package io.headgate.sql.value.json;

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
import io.headgate.sql.value.json.JsonbValue.JsonbNumber;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import java.util.List;
import java.util.stream.Collectors;

/** Writes a {@code jsonpath} in PostgreSQL's normal form. */
final class JsonPathPrinter {
    private static final int PRIMARY_PRECEDENCE = Operator.SIGN_PRECEDENCE + 1;

    private JsonPathPrinter() {}

    static String print(JsonPath path) {
        return (path.isStrict() ? "strict " : "") + term(path.root(), PRIMARY_PRECEDENCE);
    }

    private static String bare(Term term) {
        return term(term, -1);
    }

    /** Puts an operator in parentheses unless it binds more tightly than the surrounding one. */
    private static String term(Term term, int outer) {
        return switch (term) {
            case Anchor.ROOT -> "$";
            case Anchor.CURRENT -> "@";
            case Anchor.LAST -> "last";
            case Constant(JsonbValue value) -> value.text();
            case Variable(String name) -> "$" + quote(name);
            case Chain chain -> chain(chain, outer);
            case Signed(Operator sign, Term operand) ->
                enclose(sign.symbol + term(operand, Operator.SIGN_PRECEDENCE), Operator.SIGN_PRECEDENCE, outer);
            case Calculation(Operator operator, Term left, Term right) -> infix(left, operator, right, outer);
            case Relation(Operator operator, Term left, Term right) -> infix(left, operator, right, outer);
            case Junction(Operator operator, Condition left, Condition right) -> infix(left, operator, right, outer);
            case Negation(Condition operand) -> "!(" + bare(operand) + ")";
            case IsUnknown(Condition operand) -> "(" + bare(operand) + ") is unknown";
            case Existence(Term operand) -> "exists (" + bare(operand) + ")";
            case RegexMatch match ->
                enclose(
                        term(match.operand(), PRIMARY_PRECEDENCE) + " like_regex " + quote(match.pattern())
                                + (match.flags().isEmpty() ? "" : " flag " + quote(match.flags())),
                        PRIMARY_PRECEDENCE,
                        outer);
        };
    }

    private static String infix(Term left, Operator operator, Term right, int outer) {
        int precedence = operator.precedence;
        return enclose(
                term(left, precedence) + " " + operator.symbol + " " + term(right, precedence), precedence, outer);
    }

    private static String enclose(String text, int precedence, int outer) {
        return precedence <= outer ? "(" + text + ")" : text;
    }

    private static String chain(Chain chain, int outer) {
        String head = term(chain.head(), outer);
        var out = new StringBuilder(chain.head() instanceof Constant(JsonbNumber _) ? "(" + head + ")" : head);
        for (Step step : chain.steps()) {
            out.append(step(step));
        }
        return out.toString();
    }

    private static String step(Step step) {
        return switch (step) {
            case MemberKey(String name) -> "." + quote(name);
            case Wildcard.MEMBERS -> ".*";
            case Wildcard.ELEMENTS -> "[*]";
            case Subscripts(List<Range> ranges) ->
                ranges.stream().map(JsonPathPrinter::range).collect(Collectors.joining(",", "[", "]"));
            case Descendants(int first, int last) when first == 0 && last == JsonPath.LAST_LEVEL -> ".**";
            case Descendants(int first, int last) ->
                ".**{" + level(first) + (first == last ? "" : " to " + level(last)) + "}";
            case Filter(Condition condition) -> "?(" + bare(condition) + ")";
            case Method method -> "." + method.keyword() + "()";
            case ToDateTime(var template) -> ".datetime(" + (template == null ? "" : quote(template)) + ")";
        };
    }

    private static String range(Range range) {
        return bare(range.from()) + (range.to() == null ? "" : " to " + bare(range.to()));
    }

    private static String level(int level) {
        return level == JsonPath.LAST_LEVEL ? "last" : Integer.toString(level);
    }

    private static String quote(String text) {
        return new JsonbString(text).text();
    }
}
