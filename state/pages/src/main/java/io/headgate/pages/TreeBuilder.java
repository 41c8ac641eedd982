package io.headgate.pages;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a tree bottom-up from entries and existing subtrees that arrive in key order. Each level collects cells, packs
 * them into nodes, and passes a pointer to each node to the level above. Used by one merge.
 */
final class TreeBuilder {
    /** A level writes its full nodes when it has collected this much. */
    private static final int PENDING_BYTES = 256 << 10;

    /** A node below this size takes in its right neighbour. */
    private static final int MIN_NODE_BYTES = PageExtent.PAGE_BYTES / 4;

    private static final byte[] LOWEST_KEY = {};

    private static final class Level {
        final List<TreeEntry> cells = new ArrayList<>();
        long bytes;
        long packAtBytes = PENDING_BYTES;
    }

    private final PageWriter writer;
    private final PageCache cache;
    private final List<Level> levels = new ArrayList<>();

    /** The separator of the first pending leaf. */
    private byte[] separator = LOWEST_KEY;

    /** Whether the pending entries come from a leaf that readers use. Other leaves are not cached when written. */
    private boolean isHot;

    TreeBuilder(PageWriter writer, PageCache cache) {
        this.writer = writer;
        this.cache = cache;
    }

    /** Announces that the following entries replace a leaf with this separator. */
    void startLeaf(byte[] oldSeparator, boolean isOldLeafHot) {
        if (level(0).cells.isEmpty()) {
            separator = oldSeparator;
            isHot = false;
        }
        isHot |= isOldLeafHot;
    }

    void addEntry(TreeEntry entry) {
        if (level(0).cells.isEmpty() && Arrays.compareUnsigned(entry.key(), separator) < 0) {
            // Only the first leaf receives keys below its separator.
            separator = LOWEST_KEY;
        }
        add(0, entry);
    }

    /**
     * Adds an unchanged subtree whose top node is at {@code level}.
     *
     * @return false if the pending cells are too few for nodes of their own; the caller then adds the subtree's cells
     */
    boolean addSubtree(int level, TreeEntry pointer) {
        for (int below = 0; below <= level; below++) {
            Level pending = level(below);
            if (pending.cells.isEmpty()) {
                continue;
            }
            // A node above the size limit would not take the cells in, so rewriting it gains nothing.
            if (PageNode.length(pending.cells) < MIN_NODE_BYTES
                    && ChildPointer.of(pointer).extent().length() <= NodePacking.MAX_NODE_BYTES) {
                return false;
            }
            flush(below);
        }
        add(level + 1, pointer);
        return true;
    }

    /**
     * Adds a leaf as a whole, if its changes only replace values and it stays at least half full. That is several times
     * cheaper than packing its entries again.
     *
     * @return false if the caller has to call {@link #startLeaf} and add the entries
     */
    boolean addUpdatedLeaf(byte[] oldSeparator, boolean isOldLeafHot, PageNode leaf, List<TreeEntry> changes) {
        List<TreeEntry> pending = level(0).cells;
        int capacity = PageExtent.pagesFor(leaf.bytes().length) * PageExtent.PAGE_BYTES;
        PageNode updated = leaf.replace(changes, capacity);
        if (updated == null
                || updated.bytes().length < capacity / 2
                || (!pending.isEmpty() && PageNode.length(pending) < MIN_NODE_BYTES)) {
            return false;
        }
        flush(0);
        startLeaf(oldSeparator, isOldLeafHot);
        add(1, writeNode(separator, updated));
        return true;
    }

    /** Writes all pending cells of a level. */
    private void flush(int level) {
        List<TreeEntry> cells = level(level).cells;
        List<Integer> ends = NodePacking.ends(cells, level);
        NodePacking.balanceLast(cells, ends, level);
        write(level, ends);
    }

    /** Writes the remaining nodes, and returns the root; null if the tree is empty. */
    @Nullable
    ChildPointer finish() {
        for (int level = 0; level < levels.size(); level++) {
            List<TreeEntry> cells = level(level).cells;
            if (level > 0 && cells.size() == 1 && isTop(level)) {
                return ChildPointer.of(cells.getFirst());
            }
            // The end of a tree is not balanced, so that appended keys leave full nodes behind.
            write(level, NodePacking.ends(cells, level));
        }
        return null;
    }

    private boolean isTop(int level) {
        return levels.subList(level + 1, levels.size()).stream().allMatch(above -> above.cells.isEmpty());
    }

    private Level level(int level) {
        while (levels.size() <= level) {
            levels.add(new Level());
        }
        return levels.get(level);
    }

    private void add(int level, TreeEntry cell) {
        Level pending = level(level);
        pending.cells.add(cell);
        pending.bytes += PageNode.cellBytes(cell, /* prefix= */ 0);
        if (pending.bytes >= pending.packAtBytes) {
            // The last two nodes stay, because they may have to be balanced.
            List<Integer> ends = NodePacking.ends(pending.cells, level);
            write(level, ends.subList(0, Math.max(0, ends.size() - 2)));
            pending.packAtBytes = Math.max(PENDING_BYTES, 2 * pending.bytes);
        }
    }

    /** Writes the nodes that end at these indexes, and removes their cells. */
    private void write(int level, List<Integer> ends) {
        Level pending = level(level);
        int start = 0;
        for (int end : ends) {
            List<TreeEntry> cells = pending.cells.subList(start, end);
            add(level + 1, writeNode(level == 0 ? separator : cells.getFirst().key(), PageNode.of(level, cells)));
            for (TreeEntry cell : cells) {
                pending.bytes -= PageNode.cellBytes(cell, /* prefix= */ 0);
            }
            if (level == 0 && end < pending.cells.size()) {
                separator =
                        separator(cells.getLast().key(), pending.cells.get(end).key());
            }
            start = end;
        }
        pending.cells.subList(0, start).clear();
    }

    /** Returns the shortest key that is above {@code last} and at most {@code next}. */
    private static byte[] separator(byte[] last, byte[] next) {
        return Arrays.copyOf(next, PageNode.commonPrefix(last, next) + 1);
    }

    /** Writes one node, and returns the cell that points to it. */
    private TreeEntry writeNode(byte[] key, PageNode node) {
        PageExtent extent = writer.write(node.bytes());
        if (!node.isLeaf() || isHot) {
            cache.add(extent.firstPage(), node);
        }
        long stamp = 0;
        long count = 0;
        int highestPage = extent.lastPage();
        for (int i = 0; i < node.size(); i++) {
            stamp = Math.max(stamp, node.stamp(i));
            count += node.count(i);
            highestPage = node.isLeaf()
                    ? highestPage
                    : Math.max(highestPage, node.pointer(i).highestPage());
        }
        return TreeEntry.of(key, new ChildPointer(count, highestPage, extent).encode(), stamp, /* isCounted= */ false);
    }
}
