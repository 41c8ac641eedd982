package io.headgate.sql.function.text;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;

/** Enforces {@link SqlLimits#MAX_VALUE_LENGTH} on the strings that functions build. */
final class TextLimit {
    private TextLimit() {}

    static void check(long length) {
        if (length > SqlLimits.MAX_VALUE_LENGTH) {
            throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "requested length too large")
                    .withDetail("A value has at most " + SqlLimits.MAX_VALUE_LENGTH + " characters or bytes.");
        }
    }

    /** Checks a result that is at most a few times as long as the arguments. */
    static String checked(String text) {
        check(text.length());
        return text;
    }

    static String concat(String left, String right) {
        check((long) left.length() + right.length());
        return left + right;
    }

    static void append(StringBuilder target, String text) {
        append(target, text, 0, text.length());
    }

    static void append(StringBuilder target, String text, int start, int end) {
        check((long) target.length() + end - start);
        target.append(text, start, end);
    }
}
