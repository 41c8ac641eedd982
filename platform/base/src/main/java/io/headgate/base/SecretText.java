package io.headgate.base;

/**
 * Removes what editors and shells add to a password, token or key when they save it. No method throws, so none can put
 * a secret into an error.
 */
public final class SecretText {
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /** The mark in UTF-8, with one character for each byte. */
    private static final String BYTE_ORDER_MARK_BYTES = "\u00EF\u00BB\u00BF";

    private SecretText() {}

    /** Returns a text without byte order marks, and without the white space around it. */
    public static String of(String text) {
        return text.replace(BYTE_ORDER_MARK, "").strip();
    }

    /** Like {@link #of}, for a file that was read as ISO 8859-1. It may be binary, so only a leading mark is one. */
    public static String ofBytes(String bytes) {
        return withoutPrefix(bytes.stripLeading(), BYTE_ORDER_MARK_BYTES).strip();
    }

    /** Removes only a leading byte order mark, for a password in which spaces count. */
    public static String withoutByteOrderMark(String text) {
        return withoutPrefix(text, BYTE_ORDER_MARK);
    }

    private static String withoutPrefix(String text, String prefix) {
        return text.startsWith(prefix) ? text.substring(prefix.length()) : text;
    }
}
