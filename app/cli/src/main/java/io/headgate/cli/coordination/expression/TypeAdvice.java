package io.headgate.cli.coordination.expression;

import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes type errors in plain words, with the likely remedy. */
public final class TypeAdvice {
    private static final Pattern NO_OVERLOAD =
            Pattern.compile("found no matching overload for '(.*)' applied to '(.*)'");
    private static final Set<String> LOGICAL = Set.of("!", "&&", "||", "?:");
    private static final Set<String> ORDERING = Set.of("<", "<=", ">", ">=");

    private TypeAdvice() {}

    /** Describes a test for equality between two different types. */
    public static String neverEqual(String one, String other) {
        return "compares " + one + " with " + other + ", which are never equal" + forMixing(List.of(one, other));
    }

    /** Returns a sentence, with the period before it, for types that were confused; empty if none is known. */
    public static String forMixing(List<String> types) {
        if (types.contains("string") && types.contains("bool")) {
            return ". The words yes, no, on and off are strings; write true or false.";
        }
        return types.contains("string") && types.contains("int")
                ? ". A number in quotes is a string; remove the quotes."
                : "";
    }

    /** Rewrites a message of the type checker about operands. Returns any other message unchanged. */
    static String plain(String message) {
        Matcher overload = NO_OVERLOAD.matcher(message);
        if (!overload.matches()) {
            return message;
        }
        String operator = overload.group(1).replaceAll("^@|(?<![a-z])_|_(?![a-z])", "");
        // The checker writes (int, int) or, for a method, list(dyn).(int).
        List<String> types = List.of(overload.group(2)
                .replaceAll("(?<=list|map)\\([^.]*?\\)", "")
                .replaceAll("[(),.]+", " ")
                .strip()
                .split(" +"));
        String advice;
        if (ORDERING.contains(operator) && types.equals(List.of("bool", "int"))) {
            advice = ". Comparisons cannot be chained; write a <= b && b <= c.";
        } else {
            advice = forMixing(LOGICAL.contains(operator) ? List.of("bool", types.getFirst()) : types);
        }
        return operator + " cannot be applied to " + String.join(" and ", types) + advice;
    }
}
