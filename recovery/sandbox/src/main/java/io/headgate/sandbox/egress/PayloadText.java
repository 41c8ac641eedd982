package io.headgate.sandbox.egress;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Formats the start of a captured payload as readable text, escaping binary data. */
final class PayloadText {
    /** Of each call; the rest is read and forgotten. */
    static final int MAX_OCTETS = 1_000;

    private PayloadText() {}

    /** As text, or with each octet that is none as {@code \xNN}. */
    static String text(byte[] octets, int length) {
        String text = new String(octets, 0, length, UTF_8);
        // The last character may have been cut.
        int end = length < MAX_OCTETS || !text.endsWith("\ufffd") ? text.length() : text.length() - 1;
        String whole = text.substring(0, end);
        var readable = new StringBuilder();
        if (whole.indexOf('\ufffd') >= 0) {
            for (int i = 0; i < length; i++) {
                append(readable, (char) (octets[i] & 0xff), octets[i] >= 0);
            }
        } else {
            whole.chars().forEach(each -> append(readable, (char) each, /* isText= */ true));
        }
        return cut(readable.toString());
    }

    /** No longer than what is kept of anything: one octet may be four characters. */
    static String cut(String text) {
        return text.length() <= MAX_OCTETS ? text : text.substring(0, MAX_OCTETS);
    }

    private static void append(StringBuilder to, char each, boolean isText) {
        if (isText && (!Character.isISOControl(each) || each == '\n' || each == '\t')) {
            to.append(each);
        } else if (each != '\r') {
            to.append("\\x%02x".formatted((int) each));
        }
    }
}
