package io.headgate.sql.session.copy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.StatementOption;
import java.util.Locale;
import java.util.Objects;

/** Reads the values of options, as {@code COPY} and {@code EXPLAIN} have them. */
public final class OptionValues {
    private OptionValues() {}

    /** Returns a boolean, which is true if the option has no value. */
    public static boolean bool(StatementOption option) {
        return switch (Objects.requireNonNullElse(option.value(), "on").toLowerCase(Locale.ROOT)) {
            case "true", "on", "1" -> true;
            case "false", "off", "0" -> false;
            default -> throw new SqlException(SqlState.SYNTAX_ERROR, option.name() + " requires a Boolean value");
        };
    }

    public static String text(StatementOption option) {
        String value = option.value();
        if (value == null) {
            throw new SqlException(SqlState.SYNTAX_ERROR, option.name() + " requires a parameter");
        }
        return value;
    }
}
