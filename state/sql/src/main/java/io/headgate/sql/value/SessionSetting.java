package io.headgate.sql.value;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The definition of a run-time parameter, such as {@code TimeZone}. The package that interprets a parameter defines it
 * as a constant, and the session holds the values.
 *
 * @param name as {@code SHOW} spells it
 * @param parser converts the text of {@code SET}, given the current value, or throws an {@link SqlException}
 * @param formatter returns the text of {@code SHOW}
 */
public record SessionSetting<T>(
        String name, T initial, BiFunction<String, T, T> parser, Function<T, String> formatter) {
    /** Returns PostgreSQL's error for a value that a parameter does not accept. */
    public static SqlException invalidValue(String name, String text, String expected) {
        return new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "invalid value for parameter \"" + name + "\": \"" + text + "\"")
                .withHint("Expected: " + expected + ".");
    }
}
