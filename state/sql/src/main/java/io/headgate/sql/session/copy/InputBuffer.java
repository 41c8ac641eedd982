package io.headgate.sql.session.copy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The bytes of a row that has not arrived completely. */
final class InputBuffer {
    private byte[] bytes = new byte[256];
    private int size;

    byte[] bytes() {
        return bytes;
    }

    int size() {
        return size;
    }

    void add(byte value) {
        if (size == bytes.length) {
            grow(1);
        }
        bytes[size++] = value;
    }

    /** Moves bytes from {@code data} until the buffer has {@code wanted}, and returns whether it has. */
    boolean fill(ByteBuffer data, int wanted) {
        int count = Math.min(wanted - size, data.remaining());
        if (size + count > bytes.length) {
            grow(count);
        }
        data.get(bytes, size, count);
        size += count;
        return size == wanted;
    }

    void clear() {
        size = 0;
    }

    private void grow(int more) {
        checkSize((long) size + more);
        bytes = Arrays.copyOf(bytes, Math.clamp(2L * size, size + more, SqlLimits.MAX_COPY_ROW_BYTES));
    }

    static void checkSize(long rowBytes) {
        if (rowBytes > SqlLimits.MAX_COPY_ROW_BYTES) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "row is too large (expected: at most " + SqlLimits.MAX_COPY_ROW_BYTES + " bytes)");
        }
    }
}
