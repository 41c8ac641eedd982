package io.headgate.pages;

import org.jspecify.annotations.Nullable;

/**
 * An immutable node of a B+ tree, on pages or in the write buffer. The cells of a leaf are entries. The cells of a
 * branch are children, each with a separator: a key that is at most the child's first key, and above all keys of the
 * child before it.
 */
sealed interface TreeNode permits PageNode, BufferNode {
    /** Provides the nodes that are stored on pages. */
    @FunctionalInterface
    interface Loader {
        PageNode load(PageExtent extent);
    }

    boolean isLeaf();

    /** Returns the number of cells. */
    int size();

    /** Returns the index of a key, or {@code -(insertion point) - 1}, as {@code Arrays.binarySearch} does. */
    int search(byte[] key);

    TreeEntry entry(int index);

    /** Points a view to an entry of a leaf. */
    default void read(int index, EntryView view) {
        view.set(entry(index));
    }

    TreeNode child(int index, Loader loader);

    /** Returns the highest stamp in a cell. */
    long stamp(int index);

    /** Returns what a cell adds to the count of its tree. */
    long count(int index);

    /** Returns the index of the first cell that may contain a key at or above {@code from}; null is no bound. */
    default int startIndex(byte @Nullable [] from) {
        if (from == null) {
            return 0;
        }
        int found = search(from);
        return found >= 0 ? found : Math.max(0, isLeaf() ? -found - 1 : -found - 2);
    }

    /** Returns the index after the last cell that may contain a key below {@code to}; null is no bound. */
    default int endIndex(byte @Nullable [] to) {
        if (to == null) {
            return size();
        }
        int found = search(to);
        return found >= 0 ? found : -found - 1;
    }

    /** Returns the entry of a key in the tree below {@code root}, or null. */
    static @Nullable TreeEntry find(TreeNode root, byte[] key, Loader loader) {
        TreeNode node = root;
        while (!node.isLeaf()) {
            node = node.child(node.startIndex(key), loader);
        }
        int found = node.search(key);
        return found < 0 ? null : node.entry(found);
    }

    /** Returns the count of a range. Reads only the nodes on the paths to its two ends. */
    static long count(TreeNode node, byte @Nullable [] from, byte @Nullable [] to, Loader loader) {
        int start = node.startIndex(from);
        int end = node.endIndex(to);
        long count = 0;
        for (int i = start; i < end; i++) {
            byte[] low = i == start ? from : null;
            byte[] high = i == end - 1 ? to : null;
            boolean isWhole = node.isLeaf() || (low == null && high == null);
            count += isWhole ? node.count(i) : count(node.child(i, loader), low, high, loader);
        }
        return count;
    }
}
