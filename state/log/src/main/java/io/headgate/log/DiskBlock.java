package io.headgate.log;

import io.headgate.disk.DiskFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;

/**
 * Alignment to disk blocks, the unit that a disk writes atomically. A write never shares a block with data that is
 * already durable, so a failed write cannot damage that data.
 */
final class DiskBlock {
    static final int BYTES = 512;

    /** Looked at together by {@link #used}. */
    private static final int PART_BYTES = 64 << 10;

    /** Outside of the heap, or each write would copy them there first. */
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(256 << 10).asReadOnlyBuffer();

    private DiskBlock() {}

    /** Bytes of the blocks that so many bytes fill. */
    static int roundUp(int bytes) {
        return (bytes + BYTES - 1) / BYTES * BYTES;
    }

    /** Whether the block at a place of the buffer holds only zeros, as one does that was never written. */
    static boolean isZero(ByteBuffer buffer, int offset) {
        for (int i = offset; i < offset + BYTES; i += Long.BYTES) {
            if (buffer.getLong(i) != 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * After the last block that does not hold only zeros. A member looks at a whole segment before it serves, when Java
     * has compiled nothing yet: then the elements of an array are read many times as fast as those of a buffer.
     */
    static int used(ByteBuffer buffer) {
        LongBuffer all =
                buffer.duplicate().clear().order(ByteOrder.nativeOrder()).asLongBuffer();
        long[] part = new long[PART_BYTES / Long.BYTES];
        int end = all.capacity();
        while (end > 0) {
            int length = Math.min(part.length, end);
            all.get(end - length, part, 0, length);
            if (!isZero(part, length)) {
                break;
            }
            end -= length;
        }
        int used = end * Long.BYTES;
        while (used > 0 && isZero(buffer, used - BYTES)) {
            used -= BYTES;
        }
        return used;
    }

    private static boolean isZero(long[] part, int length) {
        long bits = 0;
        for (int i = 0; i < length; i++) {
            bits |= part[i];
        }
        return bits == 0;
    }

    /** Fills the padding of a block with zeros. */
    static void clear(ByteBuffer buffer, int from, int to) {
        buffer.put(from, ZEROS, 0, to - from);
    }

    /** Writes zeros from one place of a file to another. */
    static void writeZeros(DiskFile file, int from, int to) {
        for (int at = from; at < to; at += ZEROS.capacity()) {
            file.write(at, ZEROS.slice(0, Math.min(ZEROS.capacity(), to - at)));
        }
    }

    /** How many of the blocks from one place to another hold only zeros. */
    static int countZero(ByteBuffer buffer, int from, int to) {
        int count = 0;
        for (int offset = from; offset < to; offset += BYTES) {
            count += isZero(buffer, offset) ? 1 : 0;
        }
        return count;
    }
}
