package io.headgate.pages;

import org.jspecify.annotations.Nullable;

/** The range, direction and stamp filter of a scan. Immutable. */
public final class TreeScan {
    private static final long ANY_STAMP = -1;

    public static final TreeScan ALL = of(null, null);

    final byte @Nullable [] from;
    final byte @Nullable [] to;
    final boolean isDescending;
    final long afterStamp;

    private TreeScan(byte @Nullable [] from, byte @Nullable [] to, boolean isDescending, long afterStamp) {
        this.from = from;
        this.to = to;
        this.isDescending = isDescending;
        this.afterStamp = afterStamp;
    }

    /** Returns an ascending scan from {@code from} (inclusive) to {@code to} (exclusive); null is no bound. */
    public static TreeScan of(byte @Nullable [] from, byte @Nullable [] to) {
        return new TreeScan(from, to, /* isDescending= */ false, ANY_STAMP);
    }

    /** Returns this scan from the last key down. */
    public TreeScan descending() {
        return new TreeScan(from, to, /* isDescending= */ true, afterStamp);
    }

    /** Returns this scan for the entries with a stamp above this one. It skips subtrees that have none. */
    public TreeScan stampedAfter(long stamp) {
        return new TreeScan(from, to, isDescending, stamp);
    }

    boolean acceptsAll() {
        return afterStamp == ANY_STAMP;
    }

    boolean accepts(TreeNode node, int index) {
        return acceptsAll() || node.stamp(index) > afterStamp;
    }
}
