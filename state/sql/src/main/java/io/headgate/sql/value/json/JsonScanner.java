package io.headgate.sql.value.json;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.json.JsonItem.Kind;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** A cursor in JSON text (RFC 8259) that checks the syntax of what it passes. */
final class JsonScanner {
    private final String text;
    private int position;
    private int depth;

    JsonScanner(String text, int position) {
        this.text = text;
        this.position = position;
    }

    /** Checks the syntax alone. The type {@code json} accepts escapes that no {@code text} value can hold. */
    static void validate(String text) {
        var scanner = new JsonScanner(text, 0);
        scanner.skipValue(/* checksUnicode= */ false);
        scanner.expectEnd();
    }

    int position() {
        return position;
    }

    /** Moves to the start of the next value, and returns the kind that its first character announces. */
    Kind peek() {
        skipSpace();
        return switch (current()) {
            case '{' -> Kind.OBJECT;
            case '[' -> Kind.ARRAY;
            case '"' -> Kind.STRING;
            case 't', 'f' -> Kind.BOOLEAN;
            case 'n' -> Kind.NULL;
            default -> Kind.NUMBER;
        };
    }

    /** Passes the opening bracket at the cursor, and returns whether an item follows before the closing one. */
    boolean enter(char closing) {
        JsonLimits.checkDepth(++depth);
        position++;
        return !leave(closing);
    }

    /** Passes a comma and returns true, or passes the closing bracket. */
    boolean next(char closing) {
        if (leave(closing)) {
            return false;
        }
        expect(',');
        return true;
    }

    /** Reads a key and the colon after it. */
    String key() {
        String key = string();
        expect(':');
        return key;
    }

    String string() {
        expect('"');
        int start = position;
        while (current() >= ' ' && current() != '\\') {
            if (text.charAt(position++) == '"') {
                return text.substring(start, position - 1);
            }
        }
        var out = new StringBuilder().append(text, start, position);
        restOfString(out);
        return out.toString();
    }

    /** Reads a number, {@code true}, {@code false} or {@code null}. */
    String literal() {
        int start = position;
        skipLiteral();
        return text.substring(start, position);
    }

    void skipValue(boolean checksUnicode) {
        switch (peek()) {
            case OBJECT -> {
                for (boolean more = enter('}'); more; more = next('}')) {
                    skipString(checksUnicode);
                    expect(':');
                    skipValue(checksUnicode);
                }
            }
            case ARRAY -> {
                for (boolean more = enter(']'); more; more = next(']')) {
                    skipValue(checksUnicode);
                }
            }
            case STRING -> skipString(checksUnicode);
            case NULL, BOOLEAN, NUMBER -> skipLiteral();
        }
    }

    void expectEnd() {
        skipSpace();
        if (position < text.length()) {
            throw unexpected("the end of the input");
        }
    }

    private void skipString(boolean checksUnicode) {
        if (checksUnicode) {
            string();
        } else {
            expect('"');
            restOfString(null);
        }
    }

    private void restOfString(@Nullable StringBuilder out) {
        while (!accept('"')) {
            if (current() < ' ') {
                throw unexpected("a closing quote, or an escape for a control character");
            }
            char c = text.charAt(position++);
            char decoded = c == '\\' ? escape() : c;
            if (out != null) {
                out.append(decoded);
                if (c == '\\') {
                    completeEscape(decoded, out);
                }
            }
        }
    }

    private void completeEscape(char decoded, StringBuilder out) {
        if (decoded == 0) {
            throw new SqlException(SqlState.UNTRANSLATABLE_CHARACTER, "unsupported Unicode escape sequence")
                    .withDetail("A text value cannot contain \\u0000.");
        }
        if (Character.isSurrogate(decoded)) {
            char low = accept('\\') ? escape() : 0;
            if (!Character.isSurrogatePair(decoded, low)) {
                throw unexpected("a complete surrogate pair");
            }
            out.append(low);
        }
    }

    private char escape() {
        int simple = "\"\\/bfnrt".indexOf(current());
        if (simple >= 0) {
            position++;
            return "\"\\/\b\f\n\r\t".charAt(simple);
        }
        if (!accept('u')) {
            throw unexpected("an escape sequence");
        }
        int unit = 0;
        for (int i = 0; i < 4; i++) {
            if (!HexFormat.isHexDigit(current())) {
                throw unexpected("a hexadecimal digit");
            }
            unit = unit << 4 | HexFormat.fromHexDigit(text.charAt(position++));
        }
        return (char) unit;
    }

    private void skipLiteral() {
        if (accept("true") || accept("false") || accept("null")) {
            return;
        }
        accept('-');
        if (!accept('0')) {
            digits("a value");
        }
        if (accept('.')) {
            digits("a digit");
        }
        if (accept('e') || accept('E')) {
            if (!accept('+')) {
                accept('-');
            }
            digits("a digit");
        }
    }

    private void digits(String expected) {
        int start = position;
        while (current() >= '0' && current() <= '9') {
            position++;
        }
        if (position == start) {
            throw unexpected(expected);
        }
    }

    private boolean leave(char closing) {
        skipSpace();
        boolean isClosed = accept(closing);
        depth -= isClosed ? 1 : 0;
        return isClosed;
    }

    private void expect(char c) {
        skipSpace();
        if (!accept(c)) {
            throw unexpected("'" + c + "'");
        }
    }

    private boolean accept(char c) {
        boolean isThere = current() == c;
        position += isThere ? 1 : 0;
        return isThere;
    }

    private boolean accept(String word) {
        boolean isThere = text.startsWith(word, position);
        position += isThere ? word.length() : 0;
        return isThere;
    }

    private void skipSpace() {
        while (isSpace(current())) {
            position++;
        }
    }

    static boolean isSpace(char c) {
        return c == ' ' || c == '\n' || c == '\t' || c == '\r';
    }

    /** Returns 0 at the end of the text. */
    private char current() {
        return position < text.length() ? text.charAt(position) : 0;
    }

    private SqlException unexpected(String expected) {
        return new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "invalid input syntax for type json")
                .withDetail("Expected " + expected + " at character " + (position + 1) + ".");
    }
}
