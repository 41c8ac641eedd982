package io.headgate.sql.storage.format;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.store.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A position in a part of a byte array, from which it reads what {@link EncodingBuffer} wrote. Reusable. */
public final class ByteSource {
    private ByteBuffer copy = ByteBuffer.allocate(0);
    private byte[] array = copy.array();
    private int position;
    private int end;

    /** Points to a part of an array, which must not change while it is read. */
    public ByteSource reset(byte[] bytes, int offset, int length) {
        array = bytes;
        position = offset;
        end = offset + length;
        return this;
    }

    /** Points to a copy of the bytes, in an array that later calls reuse. */
    public ByteSource reset(Bytes bytes) {
        if (copy.capacity() < bytes.size()) {
            copy = ByteBuffer.allocate(Math.max(bytes.size(), 2 * copy.capacity()));
        }
        bytes.copyTo(copy.clear());
        return reset(copy.array(), 0, bytes.size());
    }

    int position() {
        return position;
    }

    void seek(int newPosition) {
        position = newPosition;
    }

    int remaining() {
        return end - position;
    }

    void skip(int count) {
        if (count < 0 || count > end - position) {
            throw truncated();
        }
        position += count;
    }

    /** Returns a byte without its sign. */
    int int8() {
        if (position >= end) {
            throw truncated();
        }
        return array[position++] & 0xff;
    }

    int int32() {
        return int8() << 24 | int8() << 16 | int8() << 8 | int8();
    }

    long int64() {
        return (long) int32() << 32 | Integer.toUnsignedLong(int32());
    }

    boolean bool() {
        return int8() != 0;
    }

    long varint() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            int next = int8();
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
    }

    long zigzag() {
        long coded = varint();
        return (coded >>> 1) ^ -(coded & 1);
    }

    byte[] bytes(int count) {
        skip(count);
        return Arrays.copyOfRange(array, position - count, position);
    }

    String utf8(int byteCount) {
        skip(byteCount);
        return new String(array, position - byteCount, byteCount, StandardCharsets.UTF_8);
    }

    private static SqlException truncated() {
        return new SqlException(SqlState.DATA_CORRUPTED, "a stored value is truncated");
    }
}
