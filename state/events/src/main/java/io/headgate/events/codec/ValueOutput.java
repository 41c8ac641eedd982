package io.headgate.events.codec;

import io.headgate.store.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A growing array of the numbers and byte strings that {@link DerivedCodec} describes. Confined to one thread. */
final class ValueOutput {
    private static final int MAX_NUMBER_BYTES = 10;

    private byte[] array = new byte[64];
    private int size;

    void number(long value) {
        reserve(MAX_NUMBER_BYTES);
        long rest = (value << 1) ^ (value >> 63);
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            array[size++] = (byte) (rest | 0x80);
        }
        array[size++] = (byte) rest;
    }

    void bytes(Bytes bytes) {
        number(bytes.size());
        reserve(bytes.size());
        bytes.copyTo(ByteBuffer.wrap(array, size, bytes.size()));
        size += bytes.size();
    }

    private void reserve(int bytes) {
        if (array.length - size < bytes) {
            array = Arrays.copyOf(array, Math.addExact(size, Math.max(size, bytes + 64)));
        }
    }

    byte[] toArray() {
        return Arrays.copyOf(array, size);
    }
}
