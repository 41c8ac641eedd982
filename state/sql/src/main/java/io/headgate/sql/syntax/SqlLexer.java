package io.headgate.sql.syntax;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.SqlToken.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Splits text into tokens, with {@code standard_conforming_strings} on. Confined to one thread. */
public final class SqlLexer {
    private static final String OPERATOR_CHARACTERS = "+-*/<>=~!@#%^&|`?";

    /** An operator may end in a sign only if it has one of these, so that {@code a<-1} is a comparison. */
    private static final String NONSTANDARD_OPERATOR_CHARACTERS = "~!@#%^&|`?";

    private static final List<String> PUNCTUATION = List.of(",", "(", ")", "::", ":=", ":", "..", ".", ";", "[", "]");

    private final String text;
    private final List<SqlToken> tokens = new ArrayList<>();
    private int start;
    private int at;

    private SqlLexer(String text) {
        this.text = text;
    }

    /** Returns the tokens without comments. The last one is of the kind {@code END}. */
    public static List<SqlToken> tokens(String text) {
        if (text.length() > SqlLimits.MAX_STATEMENT_LENGTH) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "the statement has " + text.length() + " characters (expected: at most "
                            + SqlLimits.MAX_STATEMENT_LENGTH + ")");
        }
        var lexer = new SqlLexer(text);
        try {
            lexer.scan();
        } catch (SqlException e) {
            throw e.at(lexer.start + 1);
        }
        return Collections.unmodifiableList(lexer.tokens);
    }

    private void scan() {
        for (skipSpace(); at < text.length(); skipSpace()) {
            start = at;
            token(text.charAt(at));
        }
        start = at;
        add(Kind.END, "");
    }

    private void token(char c) {
        char next = charAt(at + 1);
        if (c == '\'') {
            add(Kind.STRING, plainString());
        } else if (c == '"') {
            add(Kind.QUOTED_IDENTIFIER, Identifiers.truncate(quotedIdentifier()));
        } else if (next == '\'' && "eEbBxXnN".indexOf(c) >= 0) {
            at++;
            prefixedString(Character.toLowerCase(c));
        } else if ((c == 'u' || c == 'U') && next == '&' && (charAt(at + 2) == '\'' || charAt(at + 2) == '"')) {
            at += 2;
            unicodeQuoted();
        } else if (isLetter(c)) {
            while (isWordCharacter(charAt(at))) {
                at++;
            }
            add(Kind.WORD, Identifiers.truncate(Identifiers.fold(text.substring(start, at))));
        } else if (isDigit(c) || (c == '.' && isDigit(next))) {
            number();
        } else if (c == '$') {
            dollar();
        } else if (OPERATOR_CHARACTERS.indexOf(c) >= 0) {
            operator();
        } else {
            punctuation();
        }
    }

    private void prefixedString(char prefix) {
        switch (prefix) {
            case 'e' -> add(Kind.STRING, StringEscapes.backslash(stringParts(/* backslashes= */ true)));
            case 'n' -> add(Kind.WORD, "nchar");
            default -> add(Kind.BIT_STRING, prefix + plainString());
        }
    }

    private String plainString() {
        return String.join("", stringParts(/* backslashes= */ false)).replace("''", "'");
    }

    /** Returns the undecoded bodies of a string and of those that continue it after a line break. */
    private List<String> stringParts(boolean backslashes) {
        var parts = new ArrayList<String>(1);
        do {
            int open = at++;
            while (charAt(at) != '\'' || charAt(at + 1) == '\'') {
                if (at >= text.length()) {
                    throw error("unterminated quoted string");
                }
                at += charAt(at) == '\'' || (backslashes && charAt(at) == '\\') ? 2 : 1;
            }
            parts.add(text.substring(open + 1, at++));
        } while (continuesString());
        return parts;
    }

    private boolean continuesString() {
        int end = at;
        boolean lineBreak = false;
        while (Identifiers.isSpace(charAt(at)) || text.startsWith("--", at)) {
            if (charAt(at) == '-') {
                skipLine();
            } else {
                lineBreak |= charAt(at) == '\n' || charAt(at) == '\r';
                at++;
            }
        }
        if (lineBreak && charAt(at) == '\'') {
            return true;
        }
        at = end;
        return false;
    }

    private String quotedIdentifier() {
        int open = at;
        at = Identifiers.endOfQuoted(text, open, '"');
        if (at < 0) {
            throw error("unterminated quoted identifier");
        }
        if (at == open + 2) {
            throw error("zero-length delimited identifier");
        }
        return text.substring(open + 1, at - 1).replace("\"\"", "\"");
    }

    private void unicodeQuoted() {
        if (charAt(at) == '\'') {
            add(Kind.STRING, StringEscapes.unicode(plainString(), unicodeEscapeCharacter()));
        } else {
            add(
                    Kind.QUOTED_IDENTIFIER,
                    Identifiers.truncate(StringEscapes.unicode(quotedIdentifier(), unicodeEscapeCharacter())));
        }
    }

    private char unicodeEscapeCharacter() {
        int end = at;
        String keyword = "uescape";
        skipSpace();
        if (!text.regionMatches(true, at, keyword, 0, keyword.length())
                || isWordCharacter(charAt(at + keyword.length()))) {
            at = end;
            return '\\';
        }
        at += keyword.length();
        skipSpace();
        if (charAt(at) != '\'') {
            throw error("UESCAPE must be followed by a simple string literal");
        }
        String escape = plainString();
        if (!escape.matches("[\\p{ASCII}&&[^\\p{XDigit}+'\"\\s]]")) {
            throw error("invalid Unicode escape character");
        }
        return escape.charAt(0);
    }

    private void number() {
        skipDigits();
        if (charAt(at) == '.' && charAt(at + 1) != '.') {
            at++;
            skipDigits();
        }
        if (charAt(at) == 'e' || charAt(at) == 'E') {
            int digits = at + (charAt(at + 1) == '+' || charAt(at + 1) == '-' ? 2 : 1);
            if (isDigit(charAt(digits))) {
                at = digits;
                skipDigits();
            }
        }
        if (isLetter(charAt(at))) {
            throw error("trailing junk after numeric literal");
        }
        add(Kind.NUMBER, text.substring(start, at));
    }

    private void dollar() {
        if (isDigit(charAt(++at))) {
            skipDigits();
            if (isLetter(charAt(at))) {
                throw error("trailing junk after parameter");
            }
            add(Kind.PARAMETER, text.substring(start + 1, at));
            return;
        }
        while (isLetter(charAt(at)) || isDigit(charAt(at))) {
            at++;
        }
        if (charAt(at) != '$') {
            throw error("syntax error at or near \"$\"");
        }
        String delimiter = text.substring(start, ++at);
        int close = text.indexOf(delimiter, at);
        if (close < 0) {
            throw error("unterminated dollar-quoted string");
        }
        String body = text.substring(at, close);
        at = close + delimiter.length();
        add(Kind.STRING, body);
    }

    private void operator() {
        boolean mayEndInSign = false;
        int end = at;
        while (OPERATOR_CHARACTERS.indexOf(charAt(end)) >= 0
                && !text.startsWith("--", end)
                && !text.startsWith("/*", end)) {
            mayEndInSign |= NONSTANDARD_OPERATOR_CHARACTERS.indexOf(charAt(end++)) >= 0;
        }
        at = end;
        while (!mayEndInSign && at > start + 1 && (charAt(at - 1) == '+' || charAt(at - 1) == '-')) {
            at--;
        }
        if (at - start > SqlLimits.MAX_NAME_BYTES) {
            throw error("operator too long");
        }
        String name = text.substring(start, at);
        add(name.equals("=>") ? Kind.PUNCTUATION : Kind.OPERATOR, name.equals("!=") ? "<>" : name);
        // Scanning the remaining signs again for each of them would take quadratic time.
        while (at < end) {
            start = at++;
            add(Kind.OPERATOR, charAt(start) == '+' ? "+" : "-");
        }
    }

    private void punctuation() {
        for (String symbol : PUNCTUATION) {
            if (text.startsWith(symbol, at)) {
                at += symbol.length();
                add(Kind.PUNCTUATION, symbol);
                return;
            }
        }
        throw error("syntax error at or near \"" + text.charAt(at) + "\"");
    }

    private void skipSpace() {
        while (true) {
            if (Identifiers.isSpace(charAt(at))) {
                at++;
            } else if (text.startsWith("--", at)) {
                skipLine();
            } else if (text.startsWith("/*", at)) {
                skipBlockComment();
            } else {
                return;
            }
        }
    }

    private void skipLine() {
        while (at < text.length() && charAt(at) != '\n' && charAt(at) != '\r') {
            at++;
        }
    }

    private void skipBlockComment() {
        int open = at;
        int depth = 0;
        do {
            if (at >= text.length()) {
                throw error("unterminated /* comment").at(open + 1);
            }
            int change = text.startsWith("/*", at) ? 1 : text.startsWith("*/", at) ? -1 : 0;
            depth += change;
            at += change == 0 ? 1 : 2;
        } while (depth > 0);
    }

    private void skipDigits() {
        while (isDigit(charAt(at))) {
            at++;
        }
    }

    private char charAt(int offset) {
        return offset < text.length() ? text.charAt(offset) : '\0';
    }

    private void add(Kind kind, String value) {
        tokens.add(new SqlToken(kind, value, start, at));
    }

    private static boolean isLetter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c >= 0x80;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isWordCharacter(char c) {
        return isLetter(c) || isDigit(c) || c == '$';
    }

    private static SqlException error(String message) {
        return new SqlException(SqlState.SYNTAX_ERROR, message);
    }
}
