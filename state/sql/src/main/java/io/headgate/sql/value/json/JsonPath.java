package io.headgate.sql.value.json;

import io.headgate.sql.value.regex.RegexOptions;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A value of the type {@code jsonpath}: an expression in the SQL/JSON path language. Immutable.
 *
 * @param isStrict whether a mismatch between path and document is an error, rather than adapted to or ignored
 */
public record JsonPath(boolean isStrict, Term root) {
    /** The level {@code last} in {@code .**{...}}. */
    public static final int LAST_LEVEL = Integer.MAX_VALUE;

    /** An expression, which yields a sequence of JSON items. */
    public sealed interface Term {}

    /** A term with a value in three-valued logic. */
    public sealed interface Condition extends Term {}

    /** An accessor, filter or method, which maps each item of a sequence to any number of items. */
    public sealed interface Step {}

    /** The infix operators. One with a higher precedence binds more tightly. */
    public enum Operator {
        OR("||", 0),
        AND("&&", 1),
        EQUAL("==", 2),
        NOT_EQUAL("!=", 2),
        LESS("<", 2),
        LESS_OR_EQUAL("<=", 2),
        GREATER(">", 2),
        GREATER_OR_EQUAL(">=", 2),
        STARTS_WITH("starts with", 2),
        ADD("+", 3),
        SUBTRACT("-", 3),
        MULTIPLY("*", 4),
        DIVIDE("/", 4),
        MODULO("%", 4);

        /** The precedence of a sign, which is above that of all infix operators. */
        static final int SIGN_PRECEDENCE = 5;

        final String symbol;
        final int precedence;

        Operator(String symbol, int precedence) {
            this.symbol = symbol;
            this.precedence = precedence;
        }
    }

    /** {@code $}, {@code @} and {@code last}. */
    public enum Anchor implements Term {
        ROOT,
        CURRENT,
        LAST
    }

    /** A scalar. */
    public record Constant(JsonbValue value) implements Term {}

    /** {@code $name}. */
    public record Variable(String name) implements Term {}

    /** A term that is not a chain, followed by at least one step. */
    public record Chain(Term head, List<Step> steps) implements Term {}

    /** A prefix {@code +} or {@code -}. */
    public record Signed(Operator sign, Term operand) implements Term {}

    /** An arithmetic operator. */
    public record Calculation(Operator operator, Term left, Term right) implements Term {}

    /** A comparison or {@code starts with}. */
    public record Relation(Operator operator, Term left, Term right) implements Condition {}

    /** {@code &&} or {@code ||}. */
    public record Junction(Operator operator, Condition left, Condition right) implements Condition {}

    /** {@code !(...)}. */
    public record Negation(Condition operand) implements Condition {}

    /** {@code (...) is unknown}. */
    public record IsUnknown(Condition operand) implements Condition {}

    /** {@code exists (...)}. */
    public record Existence(Term operand) implements Condition {}

    /** {@code like_regex}, with its flags in canonical order. */
    public record RegexMatch(Term operand, String pattern, String flags, RegexOptions options) implements Condition {}

    /** {@code .key}. */
    public record MemberKey(String name) implements Step {}

    /** {@code .*} and {@code [*]}. */
    public enum Wildcard implements Step {
        MEMBERS,
        ELEMENTS
    }

    /** {@code [1, 3 to 5]}. */
    public record Subscripts(List<Range> ranges) implements Step {}

    /** One subscript, or an inclusive range of them. */
    public record Range(Term from, @Nullable Term to) {}

    /** {@code .**}, where the item itself has level 0. */
    public record Descendants(int firstLevel, int lastLevel) implements Step {}

    /** {@code ? (...)}. */
    public record Filter(Condition condition) implements Step {}

    /** The methods without arguments. */
    public enum Method implements Step {
        TYPE,
        SIZE,
        DOUBLE,
        CEILING,
        FLOOR,
        ABS,
        KEYVALUE;

        /** Returns the name in a path. */
        public String keyword() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** {@code .datetime()}, with an optional template. */
    public record ToDateTime(@Nullable String template) implements Step {}
}
