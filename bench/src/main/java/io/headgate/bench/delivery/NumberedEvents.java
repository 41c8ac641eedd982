package io.headgate.bench.delivery;

import java.nio.charset.StandardCharsets;

/** Generates JSON events of one size, each with the next number. Confined to one thread. */
final class NumberedEvents {
    private static final String PREFIX = "{\"n\":\"";
    private static final int DIGITS = 10;

    private final byte[] template;
    private int count;

    NumberedEvents(int eventBytes) {
        String head = PREFIX + "0".repeat(DIGITS) + "\",\"data\":\"";
        template = (head + "x".repeat(eventBytes - head.length() - 2) + "\"}").getBytes(StandardCharsets.US_ASCII);
    }

    byte[] next() {
        byte[] event = template.clone();
        int at = PREFIX.length() + DIGITS;
        for (int rest = count++; rest > 0; rest /= 10) {
            event[--at] = (byte) ('0' + rest % 10);
        }
        return event;
    }

    /** Returns how many events have been generated. */
    int count() {
        return count;
    }

    /** Returns the number of the event that starts at an index. */
    static int number(String text, int index) {
        return Integer.parseInt(text, index + PREFIX.length(), index + PREFIX.length() + DIGITS, 10);
    }
}
