package io.headgate.etcd;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the backing array of a {@link ByteString} without copying, if the string fills it, as those of parsed
 * messages do. The message and the store then share one copy of a large value.
 */
final class ByteStringArray extends ByteOutput {
    private byte @Nullable [] array;
    private int parts;

    private ByteStringArray() {}

    /** These bytes in an array that nobody changes, copied only where they have none of their own. */
    static byte[] of(ByteString bytes) {
        ByteStringArray shared = new ByteStringArray();
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, shared);
        } catch (IOException e) {
            throw new IllegalStateException(e); // nothing is written anywhere
        }
        byte @Nullable [] array = shared.array;
        return array != null && shared.parts == 1 ? array : bytes.toByteArray();
    }

    /** Bytes that stay as they are. */
    @Override
    public void writeLazy(byte[] value, int offset, int length) {
        parts++;
        array = offset == 0 && length == value.length ? value : null;
    }

    @Override
    public void writeLazy(ByteBuffer value) {
        parts++;
    }

    /** Bytes that may be changed after the call. */
    @Override
    public void write(byte[] value, int offset, int length) {
        parts++;
    }

    @Override
    public void write(ByteBuffer value) {
        parts++;
    }

    @Override
    public void write(byte value) {
        parts++;
    }
}
