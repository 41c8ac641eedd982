package io.headgate.tracing.otlp;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** A growing buffer into which protobuf fields are written. Not thread-safe. */
final class ProtobufOutput {
    private static final VarHandle LITTLE_LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LITTLE_INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle BIG_LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /** A nested message's length is a varint that is padded to this size, so that its content need not be moved. */
    private static final int LENGTH_BYTES = 4;

    /** Enough for a tag with a number or a trace id. */
    private static final int FIELD_BYTES = 20;

    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int DELIMITED = 2;
    private static final int FIXED_32 = 5;

    private byte[] bytes;
    private int size;

    /** Starts at the beginning of {@code buffer}, which it replaces when it is full. */
    ProtobufOutput(byte[] buffer) {
        bytes = buffer;
    }

    byte[] buffer() {
        return bytes;
    }

    int size() {
        return size;
    }

    /** Returns a copy of what was written from {@code start} on. */
    byte[] copyFrom(int start) {
        return Arrays.copyOfRange(bytes, start, size);
    }

    /** Returns the UTF-8 of a text. It is always valid, because an unpaired surrogate becomes a question mark. */
    static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }

    static int varintSize(long value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7;
    }

    void raw(byte[] encoded) {
        raw(encoded, 0, encoded.length);
    }

    void raw(byte[] encoded, int from, int length) {
        reserve(length);
        System.arraycopy(encoded, from, bytes, size, length);
        size += length;
    }

    void number(int field, long value) {
        tag(field, VARINT);
        varint(value);
    }

    void fixed32(int field, int value) {
        tag(field, FIXED_32);
        LITTLE_INT.set(bytes, size, value);
        size += Integer.BYTES;
    }

    void fixed64(int field, long value) {
        tag(field, FIXED_64);
        LITTLE_LONG.set(bytes, size, value);
        size += Long.BYTES;
    }

    void spanId(int field, long id) {
        header(field, Long.BYTES);
        bigEndian(id);
    }

    void traceId(int field, long high, long low) {
        header(field, 2 * Long.BYTES);
        bigEndian(high);
        bigEndian(low);
    }

    void text(int field, String text) {
        byte[] encoded = utf8(text);
        header(field, encoded.length);
        raw(encoded);
    }

    /** Writes the tag and length of a field whose content follows. */
    void header(int field, int length) {
        tag(field, DELIMITED);
        varint(length);
    }

    /** Starts a nested message of less than 256 MiB, and returns the argument for {@link #end}. */
    int begin(int field) {
        tag(field, DELIMITED);
        size += LENGTH_BYTES;
        return size;
    }

    void end(int start) {
        int length = size - start;
        int groups = (length & 0x7f) | (length & 0x3f80) << 1 | (length & 0x1fc000) << 2 | (length & 0xfe00000) << 3;
        LITTLE_INT.set(bytes, start - LENGTH_BYTES, groups | 0x808080);
    }

    private void bigEndian(long value) {
        BIG_LONG.set(bytes, size, value);
        size += Long.BYTES;
    }

    /** Also makes room for the field's value, unless that is a text or a message. */
    private void tag(int field, int wireType) {
        reserve(FIELD_BYTES);
        varint(field << 3 | wireType);
    }

    private void varint(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            bytes[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
    }

    private void reserve(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, size + more + size / 4);
        }
    }
}
