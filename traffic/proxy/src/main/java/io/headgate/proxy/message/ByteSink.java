package io.headgate.proxy.message;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A reusable, growable byte array in which message heads and log lines are assembled. Confined to one event loop. */
public final class ByteSink {
    private static final byte[] HEX_DIGITS = ascii("0123456789abcdef");

    private byte[] bytes;
    private int length;

    public ByteSink(int initialCapacity) {
        bytes = new byte[initialCapacity];
    }

    /** Encodes text in advance, so that writing it is a plain copy. */
    public static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    public void clear() {
        length = 0;
    }

    /** Discards the last {@code count} bytes. */
    public void retract(int count) {
        length -= count;
    }

    public byte[] bytes() {
        return bytes;
    }

    public int length() {
        return length;
    }

    /**
     * Ensures capacity for {@code count} more bytes. The caller may then write directly into {@link #bytes()} and call
     * {@link #advance}.
     */
    public void ensure(int count) {
        if (bytes.length - length < count) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + count));
        }
    }

    public void advance(int count) {
        length += count;
    }

    public void put(byte[] source) {
        put(source, 0, source.length);
    }

    public void put(byte[] source, int from, int to) {
        int count = to - from;
        ensure(count);
        System.arraycopy(source, from, bytes, length, count);
        length += count;
    }

    public void put(char ascii) {
        ensure(1);
        bytes[length++] = (byte) ascii;
    }

    public void put(String latin1) {
        put(latin1.getBytes(StandardCharsets.ISO_8859_1));
    }

    public void putCrlf() {
        ensure(2);
        bytes[length++] = '\r';
        bytes[length++] = '\n';
    }

    /** Appends a non-negative value in decimal. */
    public void putDecimal(long value) {
        ensure(20);
        int digits = 1;
        for (long rest = value; rest >= 10; rest /= 10) {
            digits++;
        }
        long rest = value;
        for (int i = length + digits - 1; i >= length; i--) {
            bytes[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        length += digits;
    }

    /** Appends a value as sixteen lower-case hexadecimal digits. */
    public void putHex(long value) {
        ensure(16);
        for (int shift = 60; shift >= 0; shift -= 4) {
            bytes[length++] = HEX_DIGITS[(int) (value >>> shift) & 15];
        }
    }

    public void putHexDigits(int value) {
        put(Integer.toHexString(value));
    }

    public String asLatin1() {
        return new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
    }
}
