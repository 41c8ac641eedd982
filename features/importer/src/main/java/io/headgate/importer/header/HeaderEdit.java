package io.headgate.importer.header;

import io.headgate.importer.output.ValueTemplate;

/**
 * One edit of a message's headers.
 *
 * @param name in lower case; the start of a name for {@link Kind#REMOVE_PREFIX}
 * @param regex the expression that {@link Kind#REPLACE} searches, and otherwise empty
 */
public record HeaderEdit(Kind kind, String name, ValueTemplate value, String regex) {
    public enum Kind {
        SET,
        ADD,
        REMOVE,
        REMOVE_PREFIX,
        REPLACE
    }

    public static HeaderEdit set(String name, ValueTemplate value) {
        return new HeaderEdit(Kind.SET, name, value, "");
    }

    public static HeaderEdit add(String name, ValueTemplate value) {
        return new HeaderEdit(Kind.ADD, name, value, "");
    }

    public static HeaderEdit remove(String name) {
        return new HeaderEdit(Kind.REMOVE, name, ValueTemplate.EMPTY, "");
    }

    public static HeaderEdit removePrefix(String prefix) {
        return new HeaderEdit(Kind.REMOVE_PREFIX, prefix, ValueTemplate.EMPTY, "");
    }

    /** Returns the replacement of each match. The groups of the expression are the variables 1 to 9. */
    public static HeaderEdit replace(String name, String regex, ValueTemplate with) {
        return new HeaderEdit(Kind.REPLACE, name, with, regex);
    }

    /** Whether the edit applies to a header. */
    public boolean covers(String header) {
        return kind == Kind.REMOVE_PREFIX ? header.startsWith(name) : header.equals(name);
    }

    public boolean hasValue() {
        return kind == Kind.SET || kind == Kind.ADD;
    }

    /** Whether nothing remains of the values that the header had before. */
    public boolean discards() {
        return kind != Kind.ADD && kind != Kind.REPLACE;
    }
}
