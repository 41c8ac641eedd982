package io.headgate.bbolt;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * A branch or leaf page of a bbolt file, stored on its own or inline in the value of a small bucket. Every access stays
 * within the page.
 */
final class BoltPage {
    static final int HEAD_BYTES = 16;
    static final int LEAF = 2;
    static final int META = 4;
    static final int FREE_LIST = 16;
    static final int BRANCH = 1;

    /** The size of an element, which is the same in branches and leaves. */
    static final int ELEMENT_BYTES = 16;

    /** The kind of a leaf entry whose value is a bucket. */
    static final int BUCKET = 1;

    static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfShort SHORT =
            ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final MemorySegment bytes;
    private final long offset;
    private final boolean isLeaf;
    private final int size;

    /**
     * @param bytes the page, from its head on
     * @param offset of the page in the file
     */
    BoltPage(MemorySegment bytes, long offset) {
        int kind = kind(bytes);
        if (kind != BRANCH && kind != LEAF) {
            throw new BoltException(offset + 8, "page of kind " + kind + " (expected: 1, a branch, or 2, a leaf)");
        }
        this.bytes = bytes;
        this.offset = offset;
        this.isLeaf = kind == LEAF;
        this.size = size(bytes);
        if (HEAD_BYTES + (long) size * ELEMENT_BYTES > bytes.byteSize()) {
            throw new BoltException(
                    offset + 10, size + " elements do not fit in a page of " + bytes.byteSize() + " bytes");
        }
    }

    static int kind(MemorySegment page) {
        return page.get(SHORT, 8) & 0xffff;
    }

    /** How many elements a page says that it has. */
    static int size(MemorySegment page) {
        return page.get(SHORT, 10) & 0xffff;
    }

    boolean isLeaf() {
        return isLeaf;
    }

    /** How many children or entries it has. */
    int size() {
        return size;
    }

    /** Where an element stands in the file. */
    long offset(int index) {
        return offset + element(index);
    }

    private static long element(int index) {
        return HEAD_BYTES + (long) index * ELEMENT_BYTES;
    }

    /** The number of the page that is a branch's child. */
    long child(int index) {
        return bytes.get(LONG, element(index) + 8);
    }

    /** Of a branch the lowest key that its child may have. */
    MemorySegment key(int index) {
        long element = element(index);
        return isLeaf
                ? part(index, unsigned(element + 4), unsigned(element + 8))
                : part(index, unsigned(element), unsigned(element + 4));
    }

    MemorySegment value(int index) {
        long element = element(index);
        return part(index, unsigned(element + 4) + unsigned(element + 8), unsigned(element + 12));
    }

    /** Whether an entry of a leaf is a bucket. */
    boolean isBucket(int index) {
        int kind = bytes.get(INT, element(index));
        if (kind != 0 && kind != BUCKET) {
            throw new BoltException(offset(index), "entry of kind " + kind + " (expected: 0, or 1 for a bucket)");
        }
        return kind == BUCKET;
    }

    private long unsigned(long at) {
        return Integer.toUnsignedLong(bytes.get(INT, at));
    }

    private MemorySegment part(int index, long position, long length) {
        long begin = element(index) + position;
        if (begin < element(size) || begin + length > bytes.byteSize()) {
            throw new BoltException(
                    offset(index),
                    length + " bytes at " + begin + " of the page (expected: at " + element(size) + ".."
                            + bytes.byteSize() + ")");
        }
        return bytes.asSlice(begin, length);
    }

    /** Compares keys as bbolt does: byte by byte, without a sign, a prefix before what it is a prefix of. */
    static int compare(MemorySegment one, MemorySegment other) {
        long at = one.mismatch(other);
        if (at < 0) {
            return 0;
        }
        if (at == one.byteSize() || at == other.byteSize()) {
            return Long.compare(one.byteSize(), other.byteSize());
        }
        return Byte.compareUnsigned(one.get(ValueLayout.JAVA_BYTE, at), other.get(ValueLayout.JAVA_BYTE, at));
    }
}
