package io.headgate.cache.policy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.ResponseHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The end-to-end headers of one response as Latin-1 text, in their order. Immutable. Lookups take lower-case names. */
record EndpointLines(List<Line> all) {
    /**
     * One header line.
     *
     * @param name in lower case
     * @param spelling the name as the endpoint sent it
     */
    record Line(String name, String spelling, String value) {
        Line(String spelling, String value) {
            this(spelling.toLowerCase(Locale.ROOT), spelling, value);
        }
    }

    static EndpointLines of(ResponseHead head) {
        List<Line> lines = new ArrayList<>(head.headerCount());
        for (int i = 0; i < head.headerCount(); i++) {
            if (!head.hopByHop(i)) {
                lines.add(new Line(
                        text(head.bytes(), head.nameStart(i), head.nameEnd(i)),
                        text(head.bytes(), head.valueStart(i), head.valueEnd(i))));
            }
        }
        return new EndpointLines(lines);
    }

    static EndpointLines of(StoredHead head) {
        byte[] bytes = head.lines();
        List<Line> lines = new ArrayList<>();
        for (int at = StoredLines.next(bytes, 0); at < bytes.length; at = StoredLines.next(bytes, at)) {
            lines.add(new Line(text(bytes, at, StoredLines.nameEnd(bytes, at)), StoredLines.value(bytes, at)));
        }
        return new EndpointLines(lines);
    }

    static String text(byte[] bytes, int from, int to) {
        return new String(bytes, from, to - from, ISO_8859_1);
    }

    boolean has(String name) {
        return first(name) != null;
    }

    @Nullable
    String first(String name) {
        for (Line line : all) {
            if (line.name().equals(name)) {
                return line.value();
            }
        }
        return null;
    }

    /** Returns the values of all lines of a header, joined by commas, or null if there is none. */
    @Nullable
    String joined(String name) {
        String joined = null;
        for (Line line : all) {
            if (line.name().equals(name)) {
                joined = joined == null ? line.value() : joined + ", " + line.value();
            }
        }
        return joined;
    }

    /** Returns the elements of a comma-separated header. */
    List<String> elements(String name) {
        // Each line is split by itself, so that a stray quote cannot hide another line.
        List<String> elements = new ArrayList<>(0);
        for (Line line : all) {
            if (line.name().equals(name)) {
                elements.addAll(split(line.value(), ","));
            }
        }
        return elements;
    }

    /** Splits at the separators outside quoted strings, and returns the trimmed elements that are not empty. */
    static List<String> split(String text, String separators) {
        List<String> elements = new ArrayList<>();
        int start = 0;
        boolean mayQuote = true;
        for (int i = 0; i <= text.length(); i++) {
            if (i == text.length() || separators.indexOf(text.charAt(i)) >= 0) {
                String element = text.substring(start, i).trim();
                if (!element.isEmpty()) {
                    elements.add(element);
                }
                start = i + 1;
            } else if (mayQuote && text.charAt(i) == '"') {
                // A quote that is never closed must not hide the elements after it.
                int closing = closingQuote(text, i);
                mayQuote = closing >= 0;
                i = Math.max(i, closing);
            }
        }
        return elements;
    }

    private static int closingQuote(String text, int opening) {
        for (int i = opening + 1; i < text.length(); i += text.charAt(i) == '\\' ? 2 : 1) {
            if (text.charAt(i) == '"') {
                return i;
            }
        }
        return -1;
    }

    /** Returns the content of a quoted string, and any other text unchanged. */
    static String unquote(String text) {
        if (!text.startsWith("\"") || closingQuote(text, 0) != text.length() - 1) {
            return text;
        }
        var content = new StringBuilder();
        for (int i = 1; i < text.length() - 1; i++) {
            content.append(text.charAt(text.charAt(i) == '\\' ? ++i : i));
        }
        return content.toString();
    }

    /** Parses decimal digits, and returns at most {@code max}, which is below 10^17. Returns -1 for any other text. */
    static long number(String text, long max) {
        long value = text.isEmpty() ? -1 : 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < '0' || c > '9') {
                return -1;
            }
            value = Math.min(value * 10 + (c - '0'), max);
        }
        return value;
    }
}
