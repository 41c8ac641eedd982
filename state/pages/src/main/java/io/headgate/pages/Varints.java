package io.headgate.pages;

import java.nio.ByteBuffer;

/** Unsigned LEB128 numbers: seven bits per byte, lowest first, with the high bit set in all bytes but the last. */
final class Varints {
    static final int MAX_BYTES = 10;

    private Varints() {}

    static int size(long value) {
        return (Long.SIZE + 6 - Long.numberOfLeadingZeros(value | 1)) / 7;
    }

    static void put(ByteBuffer into, long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            into.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        into.put((byte) rest);
    }

    /** Reads the number at an offset. It takes {@link #size} bytes. */
    static long at(byte[] bytes, int offset) {
        byte next = bytes[offset];
        long value = next & 0x7f;
        for (int shift = 7, at = offset + 1; next < 0; shift += 7, at++) {
            next = bytes[at];
            value |= (next & 0x7fL) << shift;
        }
        return value;
    }

    /** Reads a number from a buffer that is backed by an array. */
    static long get(ByteBuffer from) {
        long value = at(from.array(), from.arrayOffset() + from.position());
        from.position(from.position() + size(value));
        return value;
    }

    /** Returns the offset after the number that starts at an offset. */
    static int end(byte[] bytes, int offset) {
        int at = offset;
        while (bytes[at] < 0) {
            at++;
        }
        return at + 1;
    }
}
