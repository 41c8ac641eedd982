package io.headgate.events.codec;

import io.headgate.store.Bytes;
import java.nio.ByteBuffer;

/**
 * Reads what a {@link ValueOutput} has written, and throws {@link IllegalArgumentException} for anything else. Confined
 * to one thread.
 */
final class ValueInput {
    /** The elements of all lists of one message. A decoded element takes far more memory than its encoding. */
    private static final int MAX_ELEMENTS = 1_000_000;

    private final ByteBuffer buffer;
    private int elements;

    /** Reads the remaining bytes of a buffer, without changing its position. */
    ValueInput(ByteBuffer buffer) {
        this.buffer = buffer.slice();
    }

    long number() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && buffer.hasRemaining(); shift += 7) {
            byte next = buffer.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw malformed("an incomplete number", "at most ten bytes, the last without its high bit");
    }

    int number(String name, int min, int max) {
        long value = number();
        if (value < min || value > max) {
            throw malformed(name + " " + value, min + ".." + max);
        }
        return (int) value;
    }

    /** Reads the size of a list, whose elements take at least one byte each. */
    int listSize() {
        int size = number("list size", 0, Math.min(buffer.remaining(), MAX_ELEMENTS - elements));
        elements += size;
        return size;
    }

    Bytes bytes() {
        long length = number();
        if (length < 0 || length > buffer.remaining()) {
            throw malformed("length " + length, "0.." + buffer.remaining());
        }
        byte[] array = new byte[(int) length];
        buffer.get(array);
        return Bytes.wrap(array);
    }

    void end() {
        if (buffer.hasRemaining()) {
            throw malformed(buffer.remaining() + " more bytes", "the end");
        }
    }

    private IllegalArgumentException malformed(String found, String expected) {
        return new IllegalArgumentException(
                "byte " + buffer.position() + ": " + found + " (expected: " + expected + ")");
    }
}
