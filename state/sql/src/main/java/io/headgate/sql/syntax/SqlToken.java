package io.headgate.sql.syntax;

/**
 * A token.
 *
 * @param text the value: a word in lower case, a string or identifier without quotes and escapes, a parameter's digits
 * @param start the offset of the first character
 * @param end the offset after the last character
 */
public record SqlToken(Kind kind, String text, int start, int end) {
    public enum Kind {
        /** A keyword, or an identifier without quotes. */
        WORD,
        QUOTED_IDENTIFIER,
        STRING,
        BIT_STRING,
        NUMBER,
        PARAMETER,
        OPERATOR,
        PUNCTUATION,
        END
    }

    /** Returns whether this is the given keyword, operator or punctuation. */
    public boolean is(String symbol) {
        return (kind == Kind.WORD || kind == Kind.OPERATOR || kind == Kind.PUNCTUATION) && text.equals(symbol);
    }

    /** Returns the position as errors report it. */
    public int position() {
        return start + 1;
    }
}
