package io.headgate.pgwire;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses a one-dimensional array in PostgreSQL's text format: {@code {a,"b c",NULL}}. Confined to one parse. */
final class PgArrayParser {
    /** What may stand around a value. Unicode's other spaces are text, which PostgreSQL does not quote. */
    private static final String SPACES = " \t\n\r\f\013";

    private final String text;
    private int at = 1;

    private PgArrayParser(String text) {
        this.text = text;
    }

    /** @throws IllegalArgumentException if it is none */
    static List<@Nullable String> parse(String text) {
        if (!text.startsWith("{") || !text.endsWith("}") || text.length() < 2) {
            throw new IllegalArgumentException(text);
        }
        return new PgArrayParser(text).values();
    }

    private List<@Nullable String> values() {
        List<@Nullable String> values = new ArrayList<>();
        skipSpaces();
        if (at == text.length() - 1) {
            return values;
        }
        while (true) {
            skipSpaces();
            values.add(text.charAt(at) == '"' ? quoted() : plain());
            skipSpaces();
            if (at == text.length() - 1) {
                return values;
            }
            if (text.charAt(at) != ',') {
                throw new IllegalArgumentException(text);
            }
            at++;
        }
    }

    private void skipSpaces() {
        while (SPACES.indexOf(text.charAt(at)) >= 0) {
            at++;
        }
    }

    private String quoted() {
        var value = new StringBuilder();
        for (at++; text.charAt(at) != '"'; at++) {
            if (text.charAt(at) == '\\') {
                at++;
            }
            if (at >= text.length() - 1) {
                throw new IllegalArgumentException(text);
            }
            value.append(text.charAt(at));
        }
        at++;
        return value.toString();
    }

    /** What follows a backslash is text: a space at the end too, and a letter of {@code null}. */
    private @Nullable String plain() {
        var value = new StringBuilder();
        int end = 0;
        boolean hasEscape = false;
        while (at < text.length() - 1 && text.charAt(at) != ',') {
            char each = text.charAt(at++);
            if (each == '{' || each == '}' || each == '"') {
                throw new IllegalArgumentException(text);
            }
            boolean isEscape = each == '\\' && at < text.length() - 1;
            hasEscape |= isEscape;
            value.append(isEscape ? text.charAt(at++) : each);
            if (SPACES.indexOf(each) < 0) {
                end = value.length();
            }
        }
        String its = value.substring(0, end);
        if (its.isEmpty()) {
            throw new IllegalArgumentException(text);
        }
        return !hasEscape && its.equalsIgnoreCase("null") ? null : its;
    }
}
