package io.headgate.sql.value.json;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits the text of a {@code jsonpath} into tokens. */
final class JsonPathLexer {
    private static final String PUNCTUATION = "?%$.[]{}()|&!=<>@#,*:-+/";
    private static final List<String> PAIRS = List.of("&&", "||", "**", "<=", ">=", "==", "<>", "!=");
    private static final Pattern NUMBER =
            Pattern.compile("(?:(?:0|[1-9][0-9]*+)(?:\\.[0-9]*+)?|\\.[0-9]++)(?:[eE][-+]?[0-9]++)?");
    private static final Pattern HEX_ESCAPE =
            Pattern.compile("x(\\p{XDigit}{2})|u(\\p{XDigit}{4})|u\\{(\\p{XDigit}{1,6})}");

    /** The classes of tokens. A keyword is a word. */
    enum TokenType {
        SYMBOL,
        WORD,
        STRING,
        VARIABLE,
        NUMBER,
        END
    }

    /** A token, whose text has no quotes or escapes. */
    record Token(TokenType type, String text) {}

    private final String text;
    private int position;

    JsonPathLexer(String text) {
        this.text = text;
    }

    static SqlException syntaxError(String problem) {
        return new SqlException(SqlState.SYNTAX_ERROR, problem + " in jsonpath input");
    }

    Token next() {
        skipSpace();
        if (position == text.length()) {
            return new Token(TokenType.END, "");
        }
        Matcher number = NUMBER.matcher(text).region(position, text.length());
        if (number.lookingAt()) {
            position = number.end();
            if (isWordCharacter()) {
                throw syntaxError("trailing junk after numeric literal");
            }
            return new Token(TokenType.NUMBER, number.group());
        }
        if (accept("$")) {
            return variable();
        }
        if (accept("\"")) {
            return new Token(TokenType.STRING, quoted());
        }
        for (String pair : PAIRS) {
            if (accept(pair)) {
                return new Token(TokenType.SYMBOL, pair.equals("<>") ? "!=" : pair);
            }
        }
        return PUNCTUATION.indexOf(text.charAt(position)) >= 0
                ? new Token(TokenType.SYMBOL, String.valueOf(text.charAt(position++)))
                : new Token(TokenType.WORD, word());
    }

    private Token variable() {
        if (accept("\"")) {
            return new Token(TokenType.VARIABLE, quoted());
        }
        int start = position;
        while (isWordCharacter()) {
            position++;
        }
        return position == start
                ? new Token(TokenType.SYMBOL, "$")
                : new Token(TokenType.VARIABLE, text.substring(start, position));
    }

    private String word() {
        var out = new StringBuilder();
        while (isWordCharacter() || text.startsWith("\\", position)) {
            character(out);
        }
        return out.toString();
    }

    private String quoted() {
        var out = new StringBuilder();
        while (!accept("\"")) {
            character(out);
        }
        return out.toString();
    }

    private void character(StringBuilder out) {
        boolean isEscape = accept("\\");
        if (position == text.length()) {
            throw syntaxError("unexpected end of a string");
        }
        char c = text.charAt(position);
        if (isEscape && (c == 'x' || c == 'u')) {
            out.appendCodePoint(codePoint());
            return;
        }
        int control = isEscape ? "bfnrtv".indexOf(c) : -1;
        out.append(control < 0 ? c : "\b\f\n\r\t\13".charAt(control));
        position++;
    }

    private int codePoint() {
        int code = hexEscape();
        if (code == 0) {
            throw new SqlException(SqlState.UNTRANSLATABLE_CHARACTER, "unsupported Unicode escape sequence");
        }
        if (code > Character.MAX_CODE_POINT) {
            throw syntaxError("invalid Unicode code point");
        }
        if (code < Character.MIN_SURROGATE || code > Character.MAX_SURROGATE) {
            return code;
        }
        int low = text.startsWith("\\u", position) && accept("\\") ? hexEscape() : 0;
        if (low > Character.MAX_VALUE || !Character.isSurrogatePair((char) code, (char) low)) {
            throw SqlException.invalidInput("jsonpath", text).withDetail("A surrogate pair is incomplete.");
        }
        return Character.toCodePoint((char) code, (char) low);
    }

    private int hexEscape() {
        Matcher escape = HEX_ESCAPE.matcher(text).region(position, text.length());
        if (!escape.lookingAt()) {
            throw syntaxError("invalid escape sequence");
        }
        position = escape.end();
        int group = escape.start(1) >= 0 ? 1 : escape.start(2) >= 0 ? 2 : 3;
        return Integer.parseInt(escape.group(group), 16);
    }

    private void skipSpace() {
        while (position < text.length()) {
            if (accept("/*")) {
                int end = text.indexOf("*/", position);
                if (end < 0) {
                    throw syntaxError("unexpected end of a comment");
                }
                position = end + 2;
            } else if (isSpace(text.charAt(position))) {
                position++;
            } else {
                return;
            }
        }
    }

    private boolean isWordCharacter() {
        if (position == text.length()) {
            return false;
        }
        char c = text.charAt(position);
        return PUNCTUATION.indexOf(c) < 0 && !isSpace(c) && c != '"' && c != '\\';
    }

    private static boolean isSpace(char c) {
        return JsonScanner.isSpace(c) || c == '\f';
    }

    private boolean accept(String expected) {
        boolean isThere = text.startsWith(expected, position);
        position += isThere ? expected.length() : 0;
        return isThere;
    }
}
