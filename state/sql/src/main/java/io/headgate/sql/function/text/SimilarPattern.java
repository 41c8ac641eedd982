package io.headgate.sql.function.text;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.util.PrimitiveIterator;

/** Translates a pattern of {@code SIMILAR TO} into the regular expression that {@code similar_to_escape} returns. */
final class SimilarPattern {
    private final StringBuilder regex = new StringBuilder("^(?:");
    private int separators;
    private int bracketDepth;

    /** The carets at the start of a bracket expression, or 2 after anything else. From 2, a bracket can close it. */
    private int bracketProgress;

    private SimilarPattern() {}

    static String toRegex(String pattern, String escapeText) {
        int escape = LikeFunctions.escapeCharacter(escapeText);
        var translation = new SimilarPattern();
        PrimitiveIterator.OfInt characters = pattern.codePoints().iterator();
        while (characters.hasNext()) {
            int character = characters.nextInt();
            if (character == escape) {
                if (characters.hasNext()) {
                    translation.escaped(characters.nextInt());
                }
            } else if (translation.bracketDepth > 0) {
                translation.bracketed(character);
            } else {
                translation.plain(character);
            }
        }
        return TextLimit.checked(translation.regex + ")$");
    }

    /** Escaped double quotes enclose the part that {@code substring} returns. The part before it is not greedy. */
    private void escaped(int character) {
        if (character != '"' || bracketDepth > 0) {
            regex.append('\\').appendCodePoint(character);
            bracketProgress = 2;
        } else if (++separators <= 2) {
            regex.append(separators == 1 ? "){1,1}?(" : "){1,1}(?:");
        } else {
            throw new SqlException(
                    SqlState.INVALID_USE_OF_ESCAPE_CHARACTER,
                    "SQL regular expression may not contain more than two escape-double-quote separators");
        }
    }

    private void bracketed(int character) {
        regex.append(character == '\\' ? "\\" : "").appendCodePoint(character);
        if (character == '[') {
            bracketDepth++;
        } else if (character == ']' && bracketProgress >= 2) {
            bracketDepth--;
        }
        bracketProgress = character == '^' ? bracketProgress + 1 : 2;
    }

    private void plain(int character) {
        switch (character) {
            case '%' -> regex.append(".*");
            case '_' -> regex.append('.');
            case '(' -> regex.append("(?:");
            case '\\', '.', '^', '$' -> regex.append('\\').appendCodePoint(character);
            case '[' -> {
                regex.append('[');
                bracketDepth = 1;
                bracketProgress = 0;
            }
            default -> regex.appendCodePoint(character);
        }
    }
}
