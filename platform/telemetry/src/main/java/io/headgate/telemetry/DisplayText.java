package io.headgate.telemetry;

/**
 * Text that somebody has written, as others read it. A name, a path or the reason of a change may hold anything: a line
 * break would begin what looks like the program's next line, an escape sequence moves the reader's cursor, and a change
 * of direction puts words where they do not stand. Whatever a person reads goes through here, line by line.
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
