package io.headgate.sql.syntax;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Quoting, truncation and splitting of identifiers outside statements. */
public final class Identifiers {
    private Identifiers() {}

    /** Returns a name as SQL, in quotes only if it needs them, like {@code quote_ident}. */
    public static String quote(String name) {
        boolean plain = !name.isEmpty() && KeywordCategory.of(name) == KeywordCategory.UNRESERVED;
        for (int i = 0; plain && i < name.length(); i++) {
            char c = name.charAt(i);
            plain = (c >= 'a' && c <= 'z') || c == '_' || (i > 0 && c >= '0' && c <= '9');
        }
        return plain ? name : '"' + name.replace("\"", "\"\"") + '"';
    }

    /** Returns text as a string constant, like {@code quote_literal}. */
    public static String quoteLiteral(String text) {
        String quoted = "'" + text.replace("'", "''") + "'";
        return text.indexOf('\\') < 0 ? quoted : "E" + quoted.replace("\\", "\\\\");
    }

    /** Returns the prefix of a name that PostgreSQL keeps. */
    public static String truncate(String name) {
        return truncate(name, SqlLimits.MAX_NAME_BYTES);
    }

    /** Returns the longest prefix of whole characters that has at most {@code maxBytes} in UTF-8. */
    public static String truncate(String name, int maxBytes) {
        int bytes = 0;
        int end = 0;
        while (end < name.length()) {
            int c = name.codePointAt(end);
            bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
            if (bytes > maxBytes) {
                break;
            }
            end += Character.charCount(c);
        }
        return name.substring(0, end);
    }

    /** Returns a name with its ASCII letters in lower case. */
    public static String fold(String name) {
        char[] chars = name.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            if (chars[i] >= 'A' && chars[i] <= 'Z') {
                chars[i] = Character.toLowerCase(chars[i]);
            }
        }
        return new String(chars);
    }

    /** Returns the identifiers in a list such as {@code "$user", public}, or null if it is malformed. */
    public static @Nullable List<String> split(String text, char separator) {
        var names = new ArrayList<String>();
        int at = skipSpace(text, 0);
        if (at == text.length()) {
            return names;
        }
        while (true) {
            boolean quoted = text.startsWith("\"", at);
            int end = quoted ? endOfQuoted(text, at, '"') : endOfPlain(text, at, separator);
            if (end <= at) {
                return null;
            }
            names.add(truncate(
                    quoted ? text.substring(at + 1, end - 1).replace("\"\"", "\"") : fold(text.substring(at, end))));
            at = skipSpace(text, end);
            if (at == text.length()) {
                return names;
            }
            if (text.charAt(at) != separator) {
                return null;
            }
            at = skipSpace(text, at + 1);
        }
    }

    /** Returns the name in a string such as the argument of {@code nextval}. */
    public static QualifiedName qualifiedName(String text) {
        List<String> parts = split(text, '.');
        if (parts == null || parts.isEmpty()) {
            throw new SqlException(SqlState.INVALID_NAME, "invalid name syntax");
        }
        return qualifiedName(parts, 0);
    }

    static QualifiedName qualifiedName(List<String> parts, int position) {
        if (parts.size() > 3) {
            throw new SqlException(
                            SqlState.SYNTAX_ERROR,
                            "improper qualified name (too many dotted names): " + String.join(".", parts))
                    .at(position);
        }
        return QualifiedName.of(parts, position);
    }

    /** Returns the offset after the quote that closes the one at {@code start}, or -1. A doubled quote is content. */
    static int endOfQuoted(String text, int start, char quote) {
        int at = text.indexOf(quote, start + 1);
        while (at >= 0 && at + 1 < text.length() && text.charAt(at + 1) == quote) {
            at = text.indexOf(quote, at + 2);
        }
        return at < 0 ? -1 : at + 1;
    }

    static boolean isSpace(char c) {
        return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f';
    }

    private static int endOfPlain(String text, int start, char separator) {
        int at = start;
        while (at < text.length() && text.charAt(at) != separator && !isSpace(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static int skipSpace(String text, int start) {
        int at = start;
        while (at < text.length() && isSpace(text.charAt(at))) {
            at++;
        }
        return at;
    }
}
