package io.headgate.sql.function.text;

/** Finds a fixed string in time linear in the text, which {@link String#indexOf} does not guarantee. */
final class TextSearch {
    /** The longest string for which the worst case of the JDK's vectorised search is acceptable. */
    private static final int SHORT = 32;

    private final String needle;

    /** The failure function of Knuth, Morris and Pratt, by the length of a prefix; empty for a short string. */
    private final int[] borders;

    TextSearch(String needle) {
        this.needle = needle;
        borders = new int[needle.length() <= SHORT ? 0 : needle.length()];
        for (int length = 2; length < borders.length; length++) {
            borders[length] = extend(borders[length - 1], needle.charAt(length - 1));
        }
    }

    /** Returns the first occurrence at or after an index, or -1. */
    int indexIn(String text, int from) {
        if (borders.length == 0) {
            return text.indexOf(needle, from);
        }
        int matched = 0;
        for (int i = from; i < text.length(); i++) {
            matched = extend(matched, text.charAt(i));
            if (matched == needle.length()) {
                return i + 1 - matched;
            }
        }
        return -1;
    }

    private int extend(int matched, char next) {
        int length = matched;
        while (length > 0 && needle.charAt(length) != next) {
            length = borders[length];
        }
        return needle.charAt(length) == next ? length + 1 : 0;
    }
}
