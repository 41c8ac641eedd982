package io.headgate.pages;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Merges the buffered changes of one tree into a copy of it, in one pass in key order. Subtrees without changes are
 * shared with the old tree; the other nodes are taken apart and passed to a {@link TreeBuilder}. Splitting, merging
 * and a change of height all result from the builder's packing.
 */
final class TreeMerge {
    private final PageStorage storage;
    private final PageWriter writer;
    private final TreeBuilder builder;
    private final NodeCursor changes;
    private final int pageLimit;
    private @Nullable TreeEntry change;

    /** @param pageLimit nodes on this page or a higher one are rewritten even if they are unchanged */
    TreeMerge(PageStorage storage, PageWriter writer, NodeCursor changes, int pageLimit) {
        this.storage = storage;
        this.writer = writer;
        this.builder = new TreeBuilder(writer, storage.cache());
        this.changes = changes;
        this.pageLimit = pageLimit;
        change = changes.next();
    }

    /** Returns the new root; null stands for an empty tree. */
    @Nullable
    ChildPointer into(@Nullable ChildPointer root) {
        if (root == null) {
            addChangesBelow(null);
        } else if (change != null || root.highestPage() >= pageLimit) {
            rewrite(root.extent(), new byte[0], null);
        } else {
            return root;
        }
        return builder.finish();
    }

    /** Rewrites a node and applies the changes below {@code end}; null is no bound. */
    private void rewrite(PageExtent extent, byte[] separator, byte @Nullable [] end) {
        PageNode node = storage.loadOnce(extent);
        writer.free(extent);
        if (node.isLeaf()) {
            builder.startLeaf(separator, storage.cache().isHot(extent.firstPage()));
            rewriteLeaf(node, end);
        } else {
            rewriteBranch(node, end);
        }
    }

    private void rewriteLeaf(PageNode leaf, byte @Nullable [] end) {
        for (int i = 0; i < leaf.size(); i++) {
            TreeEntry entry = leaf.entry(i);
            addChangesBelow(entry.key());
            if (change == null || !Arrays.equals(change.key(), entry.key())) {
                builder.addEntry(entry);
            }
        }
        addChangesBelow(end);
    }

    private void rewriteBranch(PageNode branch, byte @Nullable [] end) {
        TreeEntry cell = branch.entry(0);
        for (int i = 0; i < branch.size(); i++) {
            boolean isLast = i + 1 == branch.size();
            TreeEntry next = isLast ? cell : branch.entry(i + 1);
            byte[] childEnd = isLast ? end : next.key();
            ChildPointer child = ChildPointer.of(cell);
            boolean isAffected = hasChangeBelow(childEnd) || child.highestPage() >= pageLimit;
            if (isAffected || !builder.addSubtree(branch.level() - 1, cell)) {
                rewrite(child.extent(), cell.key(), childEnd);
            }
            cell = next;
        }
    }

    private boolean hasChangeBelow(byte @Nullable [] end) {
        return change != null && (end == null || Arrays.compareUnsigned(change.key(), end) < 0);
    }

    private void addChangesBelow(byte @Nullable [] end) {
        for (; change != null && hasChangeBelow(end); change = changes.next()) {
            if (!change.isDeletion()) {
                builder.addEntry(change);
            }
        }
    }
}
