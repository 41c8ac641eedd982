package io.headgate.telemetry;

/**
 * Escapes untrusted text for display in a terminal or a log. A name, a path or a change message may contain anything: a
 * line break could forge a line of output, an escape sequence could move the cursor, and a bidirectional override could
 * reorder words. Every line that a person reads passes through this class.
 */
public final class DisplayText {
    private DisplayText() {}

    /**
     * One line: what can be seen stays as it is, everything else becomes {@code \\u001b}. What was shown once stays as
     * it is.
     */
    public static String text(String text) {
        if (text.chars().allMatch(DisplayText::isSeen)) {
            return text;
        }
        var line = new StringBuilder(text.length() + 16);
        text.chars().forEach(c -> {
            if (isSeen(c)) {
                line.append((char) c);
            } else {
                line.append(String.format("\\u%04x", c));
            }
        });
        return line.toString();
    }

    /** Unicode's controls, line ends, and what turns the direction of the text after it. */
    private static boolean isSeen(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> false;
            case Character.FORMAT -> (c < 0x202a || c > 0x202e) && (c < 0x2066 || c > 0x2069);
            default -> true;
        };
    }
}
