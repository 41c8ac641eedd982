package io.headgate.pages;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The location and summary of a subtree. It is stored as the value of a branch's cell, whose stamp is the highest in
 * the subtree.
 *
 * <pre>
 * count (varint) · highest page (varint) · the extent of the subtree's top node
 * </pre>
 *
 * @param count the counted entries in the subtree
 * @param highestPage the highest page that the subtree uses, which leads a shrinking merge to the end of the file
 */
record ChildPointer(long count, int highestPage, PageExtent extent) {
    static ChildPointer of(TreeEntry cell) {
        return decode(cell.data(), cell.from());
    }

    static ChildPointer decode(byte[] bytes, int offset) {
        ByteBuffer from = ByteBuffer.wrap(bytes).position(offset);
        return new ChildPointer(Varints.get(from), (int) Varints.get(from), PageExtent.decode(from));
    }

    byte[] encode() {
        ByteBuffer into = ByteBuffer.allocate(2 * Varints.MAX_BYTES + extent.maxEncodedBytes());
        Varints.put(into, count);
        Varints.put(into, highestPage);
        extent.encode(into);
        return Arrays.copyOf(into.array(), into.position());
    }
}
