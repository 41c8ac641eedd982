package io.headgate.events.machine;

import io.headgate.events.codec.DerivedCodec;
import io.headgate.pages.EntryCursor;
import io.headgate.pages.PageEditor;
import io.headgate.pages.PageReader;
import io.headgate.pages.TreeEntry;
import io.headgate.pages.TreeScan;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads and writes the trees, and counts the bytes that the writes add. Confined to one command or query. */
final class EventRows {
    static final DerivedCodec<Long> NUMBER = DerivedCodec.of(Long.class);

    /** A cell's lengths and tag, and its share of the space that pages leave unused. */
    private static final int ROW_OVERHEAD_BYTES = 16;

    private static final byte[] NO_VALUE = {};

    private final PageReader pages;
    private long addedBytes;

    /** Writing needs {@code pages} to be an editor. */
    EventRows(PageReader pages) {
        this.pages = pages;
    }

    /** Returns what a row counts against the quota. */
    static long cost(long keyAndValueBytes) {
        return keyAndValueBytes + ROW_OVERHEAD_BYTES;
    }

    static long cost(TreeEntry row) {
        return cost((long) row.key().length + row.to() - row.from());
    }

    static ByteBuffer value(TreeEntry row) {
        return ByteBuffer.wrap(row.data(), row.from(), row.to() - row.from());
    }

    long addedBytes() {
        return addedBytes;
    }

    @Nullable
    TreeEntry get(EventTree tree, byte[] key) {
        return pages.get(tree.number(), key);
    }

    <T> @Nullable T get(EventTree tree, byte[] key, DerivedCodec<T> codec) {
        TreeEntry row = get(tree, key);
        return row == null ? null : codec.decode(value(row));
    }

    EntryCursor scan(EventTree tree, TreeScan scan) {
        return pages.scan(tree.number(), scan);
    }

    EntryCursor scan(EventTree tree, byte[] from, byte[] to) {
        return scan(tree, TreeScan.of(from, to));
    }

    long count(EventTree tree, byte[] from, byte[] to) {
        return pages.count(tree.number(), from, to);
    }

    /** Adds a row whose key is known to be absent. */
    void insert(EventTree tree, TreeEntry row) {
        editor().put(tree.number(), row);
        addedBytes += cost(row);
    }

    /** Adds or replaces a row, unless it is stored already. */
    void put(EventTree tree, TreeEntry row) {
        TreeEntry old = get(tree, row.key());
        if (old != null
                && old.stamp() == row.stamp()
                && Arrays.equals(old.data(), old.from(), old.to(), row.data(), row.from(), row.to())) {
            return;
        }
        editor().replace(tree.number(), old, row);
        if (tree != EventTree.COUNTERS) {
            addedBytes += cost(row) - (old == null ? 0 : cost(old));
        }
    }

    void put(EventTree tree, byte[] key, byte[] value) {
        put(tree, TreeEntry.of(key, value));
    }

    /** Deletes a row that was just read. */
    void remove(EventTree tree, TreeEntry row) {
        editor().remove(tree.number(), row);
        addedBytes -= cost(row);
    }

    /** Deletes a row if it exists, and returns it. */
    @Nullable
    TreeEntry delete(EventTree tree, byte[] key) {
        TreeEntry row = get(tree, key);
        if (row != null) {
            remove(tree, row);
        }
        return row;
    }

    /** Adds a key that is known to be absent from an index. */
    void index(EventTree tree, byte[] key) {
        insert(tree, indexRow(tree, key));
    }

    /** Deletes a key that is known to be in an index, without reading it. */
    void unindex(EventTree tree, byte[] key) {
        remove(tree, indexRow(tree, key));
    }

    private static TreeEntry indexRow(EventTree tree, byte[] key) {
        return TreeEntry.of(key, NO_VALUE, /* stamp= */ 0, /* isCounted= */ tree == EventTree.CURSORS);
    }

    private PageEditor editor() {
        return (PageEditor) pages;
    }
}
