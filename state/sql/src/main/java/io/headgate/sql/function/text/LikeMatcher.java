package io.headgate.sql.function.text;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.ValueContext;

/**
 * Matches a text against a {@code LIKE} pattern whose escape character is the backslash.
 *
 * <p>After a mismatch, only the latest {@code %} takes more text: whatever an earlier one could take, it can take too.
 * So the cost is at most the product of the two lengths, and the pattern needs no compilation.
 */
final class LikeMatcher {
    private LikeMatcher() {}

    static boolean matches(String text, String pattern, ValueContext context) {
        int inText = 0;
        int inPattern = 0;
        int retryText = 0;
        int retryPattern = -1;
        while (inText < text.length()) {
            int symbol = inPattern < pattern.length() ? pattern.charAt(inPattern) : -1;
            if (symbol == '_') {
                inText += Character.charCount(text.codePointAt(inText));
                inPattern++;
            } else if (symbol == '%') {
                for (; pattern.startsWith("%", inPattern) || pattern.startsWith("_", inPattern); inPattern++) {
                    if (pattern.charAt(inPattern) == '_') {
                        if (inText == text.length()) {
                            return false;
                        }
                        inText += Character.charCount(text.codePointAt(inText));
                    }
                }
                if (inPattern == pattern.length()) {
                    return true;
                }
                retryPattern = inPattern;
                inText = retryText = nextCandidate(text, inText, literalAt(pattern, inPattern));
            } else if (symbol >= 0 && literalAt(pattern, inPattern) == text.charAt(inText)) {
                inText++;
                inPattern += symbol == '\\' ? 2 : 1;
            } else if (retryPattern >= 0) {
                inPattern = retryPattern;
                inText = retryText = nextCandidate(text, retryText + 1, literalAt(pattern, inPattern));
            } else {
                return false;
            }
            context.checkCancelled();
        }
        while (pattern.startsWith("%", inPattern)) {
            inPattern++;
        }
        return inPattern == pattern.length();
    }

    private static int nextCandidate(String text, int from, char first) {
        int found = text.indexOf(first, from);
        return found < 0 ? text.length() : found;
    }

    /** As in PostgreSQL, an escape character at the end is an error only if matching gets there. */
    private static char literalAt(String pattern, int index) {
        if (pattern.charAt(index) != '\\') {
            return pattern.charAt(index);
        }
        if (index + 1 == pattern.length()) {
            throw new SqlException(SqlState.INVALID_ESCAPE_SEQUENCE, "LIKE pattern must not end with escape character");
        }
        return pattern.charAt(index + 1);
    }
}
