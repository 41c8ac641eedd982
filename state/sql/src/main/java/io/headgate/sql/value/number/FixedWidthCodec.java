package io.headgate.sql.value.number;

import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;

/** The codec of a type whose binary format is a big-endian integer of a fixed size. */
abstract class FixedWidthCodec<T> implements ValueCodec<T> {
    private final int bytes;

    FixedWidthCodec(int bytes) {
        this.bytes = bytes;
    }

    abstract T fromBits(long bits);

    abstract long toBits(T value);

    @Override
    public final T receive(ByteBuffer in, ValueContext context) {
        long bits = 0;
        for (int i = 0; i < bytes; i++) {
            bits = bits << Byte.SIZE | Byte.toUnsignedLong(in.get());
        }
        return fromBits(bits);
    }

    @Override
    public final byte[] send(T value, ValueContext context) {
        byte[] out = new byte[bytes];
        long bits = toBits(value);
        for (int i = bytes - 1; i >= 0; i--, bits >>= Byte.SIZE) {
            out[i] = (byte) bits;
        }
        return out;
    }
}
