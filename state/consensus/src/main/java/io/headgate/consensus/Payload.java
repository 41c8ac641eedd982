package io.headgate.consensus;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The immutable bytes of a log entry, opaque to the consensus protocol. */
public final class Payload {
    /** The empty payload. */
    public static final Payload EMPTY = new Payload(new byte[0], 0);

    /** Null if the payload is evicted. */
    private final byte @Nullable [] bytes;

    private final int size;

    private Payload(byte @Nullable [] bytes, int size) {
        this.bytes = bytes;
        this.size = size;
    }

    /** Wraps an array without copying it. The caller must not modify the array afterwards. */
    public static Payload of(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Payload(bytes, bytes.length);
    }

    /** Returns the size in bytes. */
    public int size() {
        return size;
    }

    /** Returns a placeholder with only the size, for a payload that is evicted from memory. */
    Payload evicted() {
        return new Payload(null, size);
    }

    static Payload evicted(int size) {
        return new Payload(null, size);
    }

    /** Returns whether the bytes are only on disk; see {@link PaxosInput.Evicted}. */
    public boolean isEvicted() {
        return bytes == null;
    }

    /** A read-only view from the first byte to the last, with a position of its own. */
    public ByteBuffer buffer() {
        if (bytes == null) {
            throw new IllegalStateException(this + " (expected: read from the disk before)");
        }
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Payload that && size == that.size && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return size + (bytes == null ? " bytes, evicted" : " bytes");
    }
}
