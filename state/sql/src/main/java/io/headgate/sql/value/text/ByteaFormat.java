package io.headgate.sql.value.text;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.SessionSetting;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.IntPredicate;

/** The two text formats of {@code bytea}, which {@code encode} and {@code decode} also offer. */
public enum ByteaFormat {
    /** Two digits per byte, with optional white space between bytes. The type adds the prefix {@code \x}. */
    HEX,
    /** The bytes themselves, with {@code \\} for a backslash and {@code \ooo} for any byte. */
    ESCAPE;

    static ByteaFormat ofSetting(String text) {
        for (ByteaFormat format : values()) {
            if (format.settingName().equalsIgnoreCase(text)) {
                return format;
            }
        }
        throw SessionSetting.invalidValue("bytea_output", text, "hex or escape");
    }

    String settingName() {
        return name().toLowerCase(Locale.ROOT);
    }

    public byte[] decode(String text) {
        return this == HEX ? decodeHex(text) : decodeEscapes(text);
    }

    /** Returns the escape format, in which the ASCII bytes that {@code isPlain} accepts stand for themselves. */
    public static String escape(byte[] bytes, IntPredicate isPlain) {
        var text = new StringBuilder(bytes.length);
        for (byte each : bytes) {
            int octet = each & 0xFF;
            if (octet == '\\') {
                text.append("\\\\");
            } else if (isPlain.test(octet)) {
                text.append((char) octet);
            } else {
                text.append('\\').append(octet >> 6).append((octet >> 3) & 7).append(octet & 7);
            }
        }
        return text.toString();
    }

    private static byte[] decodeHex(String text) {
        var bytes = new byte[text.length() / 2];
        int length = 0;
        int index = 0;
        while (index < text.length()) {
            char next = text.charAt(index);
            if (next == ' ' || next == '\n' || next == '\t' || next == '\r') {
                index++;
            } else {
                int octet = hexDigit(text, index) << 4 | hexDigit(text, index + 1);
                bytes[length++] = (byte) octet;
                index += 2;
            }
        }
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }

    private static int hexDigit(String text, int index) {
        if (index == text.length()) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "invalid hexadecimal data: odd number of digits");
        }
        int digit = text.codePointAt(index);
        if (!HexFormat.isHexDigit(digit)) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "invalid hexadecimal digit: \"" + Character.toString(digit) + "\"");
        }
        return HexFormat.fromHexDigit(digit);
    }

    private static byte[] decodeEscapes(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int length = 0;
        int index = 0;
        while (index < bytes.length) {
            if (bytes[index] != '\\') {
                bytes[length++] = bytes[index++];
            } else if (index + 1 < bytes.length && bytes[index + 1] == '\\') {
                bytes[length++] = '\\';
                index += 2;
            } else {
                int octet = octalDigit(bytes, index + 1, '3') << 6
                        | octalDigit(bytes, index + 2, '7') << 3
                        | octalDigit(bytes, index + 3, '7');
                bytes[length++] = (byte) octet;
                index += 4;
            }
        }
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }

    private static int octalDigit(byte[] bytes, int index, char highest) {
        if (index >= bytes.length || bytes[index] < '0' || bytes[index] > highest) {
            throw new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "invalid input syntax for type bytea");
        }
        return bytes[index] - '0';
    }
}
