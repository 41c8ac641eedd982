package io.headgate.pages;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges the buffered changes of one tree into a copy of it, in one pass in key order. Subtrees without changes are
 * shared with the old tree; the other nodes are taken apart and passed to a {@link TreeBuilder}. Splitting, merging
 * and a change of height all result from the builder's packing. A leaf in which only values change keeps its layout.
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
            for (; change != null; change = changes.next()) {
                addChange(change);
            }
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
            rewriteLeaf(node, separator, storage.cache().isHot(extent.firstPage()), end);
        } else {
            rewriteBranch(node, end);
        }
    }

    private void rewriteLeaf(PageNode leaf, byte[] separator, boolean isHot, byte @Nullable [] end) {
        List<TreeEntry> own = new ArrayList<>();
        for (; change != null && hasChangeBelow(end); change = changes.next()) {
            own.add(change);
        }
        if (builder.addUpdatedLeaf(separator, isHot, leaf, own)) {
            return;
        }
        builder.startLeaf(separator, isHot);
        int next = 0;
        for (TreeEntry changed : own) {
            int found = leaf.search(changed.key());
            addEntries(leaf, next, found < 0 ? -found - 1 : found);
            next = found < 0 ? -found - 1 : found + 1;
            addChange(changed);
        }
        addEntries(leaf, next, leaf.size());
    }

    private void addEntries(PageNode leaf, int from, int to) {
        for (int i = from; i < to; i++) {
            builder.addEntry(leaf.entry(i));
        }
    }

    private void addChange(TreeEntry changed) {
        if (!changed.isDeletion()) {
            builder.addEntry(changed);
        }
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
}
