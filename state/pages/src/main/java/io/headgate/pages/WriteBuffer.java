package io.headgate.pages;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The changes of all trees that are not on pages yet. Immutable. */
final class WriteBuffer {
    static final WriteBuffer EMPTY = new WriteBuffer(new @Nullable BufferNode[PageFile.TREES], 0);

    private static final TreeNode.Loader NO_PAGES = _ -> {
        throw new IllegalStateException("the write buffer has no pages");
    };

    private final @Nullable BufferNode[] roots;
    private final long heapBytes;

    private WriteBuffer(@Nullable BufferNode[] roots, long heapBytes) {
        this.roots = roots;
        this.heapBytes = heapBytes;
    }

    long heapBytes() {
        return heapBytes;
    }

    /** Returns the change of a key, which may be a deletion, or null. */
    @Nullable
    TreeEntry find(int tree, byte[] key) {
        BufferNode root = roots[tree];
        return root == null ? null : TreeNode.find(root, key, NO_PAGES);
    }

    /** Starts a scan that includes deletions. */
    NodeCursor scan(int tree, TreeScan scan) {
        return new NodeCursor(roots[tree], scan, NO_PAGES);
    }

    long countChange(int tree, byte @Nullable [] from, byte @Nullable [] to) {
        BufferNode root = roots[tree];
        return root == null ? 0 : TreeNode.count(root, from, to, NO_PAGES);
    }

    /** Returns this buffer with a change that adds {@code addedCount} to its tree's count. */
    WriteBuffer with(int tree, TreeEntry change, int addedCount) {
        TreeEntry replaced = find(tree, change.key());
        TreeEntry entry = change.withCountChange(addedCount + (replaced == null ? 0 : replaced.countChange()));
        @Nullable BufferNode[] changed = roots.clone();
        changed[tree] = BufferNode.with(roots[tree], entry, replaced);
        return new WriteBuffer(changed, heapBytes + entry.heapBytes() - (replaced == null ? 0 : replaced.heapBytes()));
    }

    /** Returns the changes that were made since {@code merged}, an earlier version of this buffer. */
    WriteBuffer since(WriteBuffer merged) {
        var remaining = new @Nullable BufferNode[PageFile.TREES];
        long bytes = 0;
        for (int tree = 0; tree < PageFile.TREES; tree++) {
            List<TreeEntry> entries = since(merged.scan(tree, TreeScan.ALL), scan(tree, TreeScan.ALL));
            remaining[tree] = BufferNode.of(entries);
            for (TreeEntry entry : entries) {
                bytes += entry.heapBytes();
            }
        }
        return new WriteBuffer(remaining, bytes);
    }

    /** A buffer never loses a key, so the later cursor has every key of the earlier one. */
    @SuppressWarnings("ReferenceEquality") // an unchanged entry is the same object
    private static List<TreeEntry> since(NodeCursor earlier, NodeCursor later) {
        List<TreeEntry> remaining = new ArrayList<>();
        TreeEntry merged = earlier.next();
        for (TreeEntry entry = later.next(); entry != null; entry = later.next()) {
            if (merged == null || (entry != merged && !Arrays.equals(entry.key(), merged.key()))) {
                remaining.add(entry);
                continue;
            }
            if (entry != merged) {
                remaining.add(entry.withCountChange(entry.countChange() - merged.countChange()));
            }
            merged = earlier.next();
        }
        return remaining;
    }
}
