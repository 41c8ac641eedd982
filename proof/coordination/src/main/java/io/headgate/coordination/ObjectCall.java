package io.headgate.coordination;

import java.util.Arrays;

/**
 * An operation on one of the predefined objects, with its argument and response.
 *
 * @param action such as {@code write}
 * @param argument empty for none
 * @param answer empty if there is nothing to be said
 */
public record ObjectCall(String action, String argument, String answer) {
    static ObjectCall of(String action) {
        return new ObjectCall(action, "", "");
    }

    static ObjectCall of(String action, String argument) {
        return new ObjectCall(action, argument, "");
    }

    ObjectCall answered(Object value) {
        return new ObjectCall(action, argument, String.valueOf(value));
    }

    /** The same with each of two values in the other's place, also where several are listed in an answer. */
    ObjectCall exchanging(String one, String other) {
        return new ObjectCall(action, exchanged(argument, one, other), exchanged(answer, one, other));
    }

    private static String exchanged(String text, String one, String other) {
        if (text.startsWith("[")) {
            return Arrays.stream(text.substring(1, text.length() - 1).split(", "))
                    .map(value -> exchanged(value, one, other))
                    .sorted()
                    .toList()
                    .toString();
        }
        return text.equals(one) ? other : text.equals(other) ? one : text;
    }

    @Override
    public String toString() {
        return action + (argument.isEmpty() ? "" : " " + argument) + (answer.isEmpty() ? "" : " = " + answer);
    }
}
