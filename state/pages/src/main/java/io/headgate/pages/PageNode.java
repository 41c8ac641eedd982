package io.headgate.pages;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A tree node in its stored form, a slotted page. It is searched in place, so loading it decodes nothing.
 *
 * <pre>
 * header   level 1 (0 for a leaf) · cells 4 · length of the prefix 4
 * slots    the offset of each cell, 4 bytes each
 * prefix   the bytes that all keys start with
 * cells    length of the key's rest (varint) · the key's rest · 2 × stamp + counted (varint) · value
 * </pre>
 *
 * A value ends where the next cell starts. In a branch it is a {@link ChildPointer}.
 */
final class PageNode implements TreeNode {
    static final int HEADER_BYTES = 1 + 2 * Integer.BYTES;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] bytes;
    private final int size;
    private final int prefixFrom;
    private final int prefixLength;

    PageNode(byte[] bytes) {
        this.bytes = bytes;
        size = (int) INT.get(bytes, 1);
        prefixLength = (int) INT.get(bytes, 1 + Integer.BYTES);
        prefixFrom = HEADER_BYTES + size * Integer.BYTES;
    }

    /** Encodes one or more cells that are in key order. */
    static PageNode of(int level, List<TreeEntry> cells) {
        byte[] first = cells.getFirst().key();
        int prefix = commonPrefix(first, cells.getLast().key());
        ByteBuffer into = ByteBuffer.allocate(length(cells))
                .put((byte) level)
                .putInt(cells.size())
                .putInt(prefix)
                .position(HEADER_BYTES + cells.size() * Integer.BYTES)
                .put(first, 0, prefix);
        int slot = HEADER_BYTES;
        for (TreeEntry cell : cells) {
            into.putInt(slot, into.position());
            slot += Integer.BYTES;
            putCell(into, cell, prefix);
        }
        return new PageNode(into.array());
    }

    private static void putCell(ByteBuffer into, TreeEntry cell, int prefix) {
        Varints.put(into, cell.key().length - prefix);
        into.put(cell.key(), prefix, cell.key().length - prefix);
        Varints.put(into, cell.tag());
        into.put(cell.data(), cell.from(), cell.to() - cell.from());
    }

    /**
     * Returns a copy in which some cells are replaced. It copies the others as bytes, without decoding them.
     *
     * @param cells in key order
     * @return null unless this node has all their keys, and the copy is at most {@code maxBytes} long
     */
    @Nullable
    PageNode replace(List<TreeEntry> cells, int maxBytes) {
        int[] indexes = new int[cells.size()];
        long length = bytes.length;
        for (int i = 0; i < indexes.length; i++) {
            int index = search(cells.get(i).key());
            if (index < 0 || cells.get(i).isDeletion()) {
                return null;
            }
            indexes[i] = index;
            length += cellBytes(cells.get(i), prefixLength) - (Integer.BYTES + end(index) - offset(index));
        }
        if (length > maxBytes) {
            return null;
        }
        ByteBuffer into = ByteBuffer.allocate((int) length).put(bytes, 0, offset(0));
        int next = 0;
        for (int i = 0; i < indexes.length; i++) {
            copyCells(next, indexes[i], into);
            into.putInt(HEADER_BYTES + indexes[i] * Integer.BYTES, into.position());
            putCell(into, cells.get(i), prefixLength);
            next = indexes[i] + 1;
        }
        copyCells(next, size, into);
        return new PageNode(into.array());
    }

    private void copyCells(int from, int to, ByteBuffer into) {
        if (from < to) {
            int shift = into.position() - offset(from);
            for (int index = from; index < to; index++) {
                into.putInt(HEADER_BYTES + index * Integer.BYTES, offset(index) + shift);
            }
            into.put(bytes, offset(from), end(to - 1) - offset(from));
        }
    }

    /** Returns the size of the node that holds these cells. */
    static int length(List<TreeEntry> cells) {
        int prefix = commonPrefix(cells.getFirst().key(), cells.getLast().key());
        int length = HEADER_BYTES + prefix;
        for (TreeEntry cell : cells) {
            length += cellBytes(cell, prefix);
        }
        return length;
    }

    /** Returns the size of a cell and its slot in a node with a prefix of this length. */
    static int cellBytes(TreeEntry cell, int prefix) {
        int rest = cell.key().length - prefix;
        return Integer.BYTES + Varints.size(rest) + rest + Varints.size(cell.tag()) + cell.to() - cell.from();
    }

    static int commonPrefix(byte[] one, byte[] other) {
        int mismatch = Arrays.mismatch(one, other);
        return mismatch < 0 ? one.length : mismatch;
    }

    byte[] bytes() {
        return bytes;
    }

    int level() {
        return bytes[0];
    }

    @Override
    public boolean isLeaf() {
        return level() == 0;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public int search(byte[] key) {
        int byPrefix = Arrays.compareUnsigned(
                key, 0, Math.min(key.length, prefixLength), bytes, prefixFrom, prefixFrom + prefixLength);
        if (byPrefix != 0) {
            return byPrefix < 0 ? -1 : -size - 1;
        }
        int low = 0;
        int high = size - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int cell = offset(middle);
            int rest = (int) Varints.at(bytes, cell);
            int from = Varints.end(bytes, cell);
            int order = Arrays.compareUnsigned(bytes, from, from + rest, key, prefixLength, key.length);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    @Override
    public TreeEntry entry(int index) {
        int cell = offset(index);
        int rest = (int) Varints.at(bytes, cell);
        int from = cell + Varints.size(rest);
        byte[] key = new byte[prefixLength + rest];
        System.arraycopy(bytes, prefixFrom, key, 0, prefixLength);
        System.arraycopy(bytes, from, key, prefixLength, rest);
        long tag = Varints.at(bytes, from + rest);
        return new TreeEntry(key, bytes, from + rest + Varints.size(tag), end(index), tag >>> 1, (tag & 1) != 0, 0);
    }

    @Override
    public void read(int index, EntryView view) {
        int cell = offset(index);
        int rest = (int) Varints.at(bytes, cell);
        int from = cell + Varints.size(rest);
        long tag = Varints.at(bytes, from + rest);
        view.setKey(bytes, prefixFrom, prefixLength, from, rest);
        view.setValue(bytes, from + rest + Varints.size(tag), end(index), tag);
    }

    ChildPointer pointer(int index) {
        return ChildPointer.decode(bytes, valueOffset(index));
    }

    @Override
    public TreeNode child(int index, Loader loader) {
        return loader.load(pointer(index).extent());
    }

    @Override
    public long stamp(int index) {
        return Varints.at(bytes, tagOffset(index)) >>> 1;
    }

    @Override
    public long count(int index) {
        return isLeaf() ? Varints.at(bytes, tagOffset(index)) & 1 : Varints.at(bytes, valueOffset(index));
    }

    private int offset(int index) {
        return (int) INT.get(bytes, HEADER_BYTES + index * Integer.BYTES);
    }

    private int end(int index) {
        return index + 1 < size ? offset(index + 1) : bytes.length;
    }

    private int tagOffset(int index) {
        int cell = offset(index);
        int rest = (int) Varints.at(bytes, cell);
        return cell + Varints.size(rest) + rest;
    }

    private int valueOffset(int index) {
        int tag = tagOffset(index);
        return tag + Varints.size(Varints.at(bytes, tag));
    }
}
