package io.headgate.proxy.quic;

import io.netty.buffer.ByteBuf;

/** The variable-length integers of RFC 9000, section 16. */
public final class VarInts {
    public static final int MAX_BYTES = 8;

    private VarInts() {}

    /** @throws IndexOutOfBoundsException if the integer is truncated */
    static long read(ByteBuf in) {
        int first = in.readUnsignedByte();
        long value = first & 0x3f;
        for (int left = (1 << (first >> 6)) - 1; left > 0; left--) {
            value = value << 8 | in.readUnsignedByte();
        }
        return value;
    }

    /** Reads an integer that is the length of what follows. */
    static int readLength(ByteBuf in) {
        long length = read(in);
        if (length > in.readableBytes()) {
            throw new IndexOutOfBoundsException();
        }
        return (int) length;
    }

    /** Writes a value in {@code 0..2^62-1} in its shortest form. */
    public static ByteBuf write(ByteBuf out, long value) {
        if (value < 1 << 6) {
            return out.writeByte((int) value);
        }
        if (value < 1 << 14) {
            return out.writeShort(0x4000 | (int) value);
        }
        return value < 1 << 30 ? out.writeInt(0x8000_0000 | (int) value) : out.writeLong(3L << 62 | value);
    }
}
