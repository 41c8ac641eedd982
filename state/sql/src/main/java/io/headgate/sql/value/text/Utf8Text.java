package io.headgate.sql.value.text;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Converts between text and UTF-8. Rejects malformed sequences, surrogates and NUL with {@code 22021}. */
public final class Utf8Text {
    private Utf8Text() {}

    /** Decodes and consumes all that remains of a buffer. */
    public static String decode(ByteBuffer in) {
        var bytes = new byte[in.remaining()];
        in.get(bytes);
        return decode(bytes);
    }

    public static String decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    public static String decode(byte[] bytes, int offset, int length) {
        int end = offset + length;
        int index = offset;
        while (index < end) {
            index += bytes[index] > 0 ? 1 : validSequenceLength(bytes, index, end);
        }
        return new String(bytes, offset, length, StandardCharsets.UTF_8);
    }

    /** Returns the number of bytes in a text's encoding. */
    public static int length(String text) {
        int length = 0;
        for (int i = 0; i < text.length(); i++) {
            length += unitLength(text.charAt(i));
        }
        return length;
    }

    /** Returns the longest prefix of whole characters that has at most {@code maxBytes}. */
    public static String truncate(String text, int maxBytes) {
        int length = 0;
        for (int i = 0; i < text.length(); i++) {
            length += unitLength(text.charAt(i));
            if (length > maxBytes) {
                return text.substring(0, Character.isLowSurrogate(text.charAt(i)) ? i - 1 : i);
            }
        }
        return text;
    }

    private static int unitLength(char unit) {
        if (unit < 0x80) {
            return 1;
        }
        return unit < 0x800 || Character.isSurrogate(unit) ? 2 : 3;
    }

    /** Checks one sequence against table 3-7 of the Unicode standard. */
    private static int validSequenceLength(byte[] bytes, int start, int end) {
        int lead = bytes[start] & 0xFF;
        int ones = Integer.numberOfLeadingZeros(~lead << 24);
        int length = ones >= 2 && ones <= 4 ? ones : 1;
        boolean isValid = lead >= 0xC2 && lead <= 0xF4 && length <= end - start;
        for (int i = 1; isValid && i < length; i++) {
            isValid = (bytes[start + i] & 0xC0) == 0x80;
        }
        if (!isValid || !allowsSecondByte(lead, bytes[start + 1] & 0xFF)) {
            String found = HexFormat.ofDelimiter(" ")
                    .withPrefix("0x")
                    .formatHex(bytes, start, start + Math.min(length, end - start));
            throw new SqlException(
                    SqlState.CHARACTER_NOT_IN_REPERTOIRE, "invalid byte sequence for encoding \"UTF8\": " + found);
        }
        return length;
    }

    private static boolean allowsSecondByte(int lead, int second) {
        return switch (lead) {
            case 0xE0 -> second >= 0xA0;
            case 0xED -> second < 0xA0;
            case 0xF0 -> second >= 0x90;
            case 0xF4 -> second < 0x90;
            default -> true;
        };
    }
}
