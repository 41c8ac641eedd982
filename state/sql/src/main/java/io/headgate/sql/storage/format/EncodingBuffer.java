package io.headgate.sql.storage.format;

import io.headgate.store.Bytes;
import java.util.Arrays;

/** A growing byte array. Numbers are big-endian. */
public final class EncodingBuffer {
    private byte[] array = new byte[64];
    private int size;

    public void int8(int value) {
        makeRoom(1);
        array[size++] = (byte) value;
    }

    public void int32(int value) {
        for (int shift = 24; shift >= 0; shift -= 8) {
            int8(value >>> shift);
        }
    }

    public void int64(long value) {
        int32((int) (value >>> 32));
        int32((int) value);
    }

    void bool(boolean value) {
        int8(value ? 1 : 0);
    }

    /** Appends seven bits per byte, the lowest first. */
    void varint(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            int8((int) (rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        int8((int) rest);
    }

    /** Appends a signed number as a varint that is short if the number is near zero. */
    void zigzag(long value) {
        varint((value << 1) ^ (value >> 63));
    }

    public void bytes(byte[] bytes) {
        makeRoom(bytes.length);
        System.arraycopy(bytes, 0, array, size, bytes.length);
        size += bytes.length;
    }

    private void makeRoom(int more) {
        if (size + more > array.length) {
            array = Arrays.copyOf(array, Math.max(size + more, size * 2));
        }
    }

    int size() {
        return size;
    }

    /** Inverts all bits from an offset on, which reverses their order. */
    void invertFrom(int offset) {
        for (int i = offset; i < size; i++) {
            array[i] = (byte) ~array[i];
        }
    }

    public Bytes toBytes() {
        return Bytes.wrap(Arrays.copyOf(array, size));
    }
}
