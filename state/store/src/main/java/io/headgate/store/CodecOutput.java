package io.headgate.store;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The destination of encoded values. The same encoding code runs twice: first to count the bytes, then to fill a buffer
 * of that size.
 *
 * <p>An unsigned number is a varint: seven bits to a byte, lowest first, the high bit set but for the last. A signed
 * one is mixed to an unsigned one first (0, -1, 1, -2, ...). Bytes come after their number.
 */
abstract sealed class CodecOutput {

    abstract void octet(int value);

    abstract void raw(byte[] bytes, int from, int to);

    /** Runs an encoder twice, and returns what it writes. */
    static byte[] toArray(Consumer<CodecOutput> encoder) {
        var counter = new Counter();
        encoder.accept(counter);
        byte[] bytes = new byte[Math.toIntExact(counter.size())];
        encoder.accept(new Filler(ByteBuffer.wrap(bytes)));
        return bytes;
    }

    final void raw(Bytes bytes) {
        raw(bytes.array(), 0, bytes.size());
    }

    final void flag(boolean value) {
        octet(value ? 1 : 0);
    }

    final void unsigned(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            octet((int) (rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        octet((int) rest);
    }

    final void signed(long value) {
        unsigned((value << 1) ^ (value >> 63));
    }

    final void bytes(Bytes bytes) {
        unsigned(bytes.size());
        raw(bytes);
    }

    /** Counts only. */
    static final class Counter extends CodecOutput {
        private long size;

        long size() {
            return size;
        }

        @Override
        void octet(int value) {
            size++;
        }

        @Override
        void raw(byte[] bytes, int from, int to) {
            size += to - from;
        }
    }

    /** Puts into a buffer. */
    static final class Filler extends CodecOutput {
        private final ByteBuffer into;

        Filler(ByteBuffer into) {
            this.into = into;
        }

        @Override
        void octet(int value) {
            into.put((byte) value);
        }

        @Override
        void raw(byte[] bytes, int from, int to) {
            into.put(bytes, from, to - from);
        }
    }
}
