package io.headgate.pages;

import org.jspecify.annotations.Nullable;

/** Iterates over the entries of one tree, and loads a node only when it is reached. Confined to one thread. */
final class NodeCursor {
    /** The cells {@code start..end-1} of a node that are still to be visited. */
    private static final class Frame {
        final TreeNode node;
        final @Nullable Frame parent;

        /** The node if it is a leaf on a page and the scan accepts all its entries, as is usual; otherwise null. */
        final @Nullable PageNode wholeLeaf;

        int start;
        int end;

        Frame(TreeNode node, @Nullable Frame parent, TreeScan scan) {
            this.node = node;
            this.parent = parent;
            wholeLeaf = node instanceof PageNode page && page.isLeaf() && scan.acceptsAll() ? page : null;
            start = node.startIndex(scan.from);
            end = node.endIndex(scan.to);
        }
    }

    private final TreeScan scan;
    private final TreeNode.Loader loader;
    private @Nullable Frame top;

    /** The index of the last entry in its leaf. */
    private int current;

    NodeCursor(@Nullable TreeNode root, TreeScan scan, TreeNode.Loader loader) {
        this.scan = scan;
        this.loader = loader;
        top = root == null ? null : new Frame(root, null, scan);
    }

    /** Returns the next entry, or null at the end. */
    @Nullable
    TreeEntry next() {
        TreeNode leaf = advance();
        return leaf == null ? null : leaf.entry(current);
    }

    /** Points a view to the next entry, or returns false at the end. */
    boolean next(EntryView view) {
        Frame frame = top;
        if (frame != null && frame.wholeLeaf != null && frame.start < frame.end) {
            frame.wholeLeaf.read(scan.isDescending ? --frame.end : frame.start++, view);
            return true;
        }
        return nextInOtherLeaf(view);
    }

    /** Returns whether a call of {@code next} has found the end. */
    boolean isAtEnd() {
        return top == null;
    }

    /** A separate method, so that the compiler can inline the rest of {@link #next(EntryView)} into a scan's loop. */
    private boolean nextInOtherLeaf(EntryView view) {
        TreeNode leaf = advance();
        if (leaf != null) {
            leaf.read(current, view);
        }
        return leaf != null;
    }

    /** Moves to the next entry, and returns its leaf. */
    private @Nullable TreeNode advance() {
        for (Frame frame = top; frame != null; frame = top) {
            if (frame.start >= frame.end) {
                top = frame.parent;
                continue;
            }
            int index = scan.isDescending ? --frame.end : frame.start++;
            if (!scan.accepts(frame.node, index)) {
                continue;
            }
            if (frame.node.isLeaf()) {
                current = index;
                return frame.node;
            }
            top = new Frame(frame.node.child(index, loader), frame, scan);
        }
        return null;
    }
}
