package io.headgate.dns.wire;

/**
 * Parses TTLs and other time values of zone files: seconds, or numbers with units, such as {@code 1h30m}. Stateless.
 */
public final class TtlParser {
    /** Times are unsigned numbers of 32 bits. */
    static final long MAX = 0xFFFF_FFFFL;

    private TtlParser() {}

    /**
     * Reads a field.
     *
     * @param what it is, for errors
     * @return {@code 0..2^32-1}
     * @throws IllegalArgumentException if it is no time, or a longer one
     */
    public static long read(String what, EntryFields fields, int field) {
        byte[] text = fields.text();
        int to = fields.end(field);
        long seconds = 0;
        long number = -1;
        boolean hasUnits = false;
        for (int i = fields.start(field); i < to && seconds <= MAX; i++) {
            if (text[i] >= '0' && text[i] <= '9') {
                number = Math.min(Math.max(number, 0) * 10 + text[i] - '0', MAX + 1);
            } else if (number >= 0 && unit(text[i]) > 0) {
                seconds += number * unit(text[i]);
                number = -1;
                hasUnits = true;
            } else {
                seconds = Long.MAX_VALUE;
            }
        }
        // A number alone counts seconds; behind another one it would need its unit.
        boolean isComplete = hasUnits == (number < 0);
        seconds += hasUnits ? 0 : number;
        if (!isComplete || seconds < 0 || seconds > MAX) {
            throw new IllegalArgumentException(what + ": " + fields.string(field) + " (expected: 0.." + MAX
                    + " seconds, or with units such as 1h30m)");
        }
        return seconds;
    }

    private static int unit(byte letter) {
        return switch (AsciiCase.lowerCase(letter)) {
            case 'w' -> 604_800;
            case 'd' -> 86_400;
            case 'h' -> 3_600;
            case 'm' -> 60;
            case 's' -> 1;
            default -> 0;
        };
    }
}
