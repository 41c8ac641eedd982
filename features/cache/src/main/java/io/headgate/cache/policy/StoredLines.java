package io.headgate.cache.policy;

import io.headgate.proxy.message.HeaderEdits;
import org.jspecify.annotations.Nullable;

/** Reads {@link StoredHead#lines} in place. A line is identified by the index at which it starts. */
final class StoredLines {
    private StoredLines() {}

    /** Returns the start of the next line, or the array's length after the last one. */
    static int next(byte[] lines, int at) {
        return indexOf(lines, at, '\n') + 1;
    }

    static int nameEnd(byte[] lines, int at) {
        return indexOf(lines, at, ':');
    }

    static boolean isNamed(byte[] lines, int at, byte[] lowerCaseName) {
        int end = at + lowerCaseName.length;
        return end < lines.length && lines[end] == ':' && HeaderEdits.equalsIgnoreCase(lowerCaseName, lines, at, end);
    }

    static String value(byte[] lines, int at) {
        return EndpointLines.text(lines, nameEnd(lines, at) + 1, next(lines, at))
                .trim();
    }

    /** Returns the value of the first line with that name, or null. */
    static @Nullable String find(byte[] lines, byte[] lowerCaseName) {
        for (int at = next(lines, 0); at < lines.length; at = next(lines, at)) {
            if (isNamed(lines, at, lowerCaseName)) {
                return value(lines, at);
            }
        }
        return null;
    }

    private static int indexOf(byte[] lines, int from, char wanted) {
        int at = from;
        while (lines[at] != wanted) {
            at++;
        }
        return at;
    }
}
