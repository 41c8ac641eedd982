package io.headgate.sql.value.text;

/** Measures and orders strings by code point, which is the order of their UTF-8 bytes and so that of locale C. */
public final class CodePoints {
    private CodePoints() {}

    /** Returns the number of code points. Constant time for Latin-1. */
    public static int length(String text) {
        return text.codePointCount(0, text.length());
    }

    /** Returns the index that is {@code count} code points after {@code from}, at most the end of the text. */
    public static int advance(String text, int from, long count) {
        if (count >= text.length() - from) {
            return text.length();
        }
        int index = from;
        long missing = count;
        while (missing > 0 && index < text.length()) {
            int next = (int) Math.min(text.length(), index + missing);
            if (Character.isHighSurrogate(text.charAt(next - 1)) && next < text.length()) {
                next++;
            }
            missing -= text.codePointCount(index, next);
            index = next;
        }
        return index;
    }

    public static int compare(String left, String right) {
        // The order of UTF-16 units differs only where a surrogate meets another unit. Counting code points is free
        // for Latin-1, and compareTo is vectorised.
        if (length(left) == left.length() && length(right) == right.length()) {
            return left.compareTo(right);
        }
        int common = Math.min(left.length(), right.length());
        for (int i = 0; i < common; i++) {
            if (left.charAt(i) != right.charAt(i)) {
                return Integer.compare(left.codePointAt(i), right.codePointAt(i));
            }
        }
        return Integer.compare(left.length(), right.length());
    }

    /** Removes trailing spaces, which are not significant in a {@code bpchar}. */
    public static String withoutPadding(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == ' ') {
            end--;
        }
        return text.substring(0, end);
    }
}
