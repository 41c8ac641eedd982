package io.headgate.pages;

import org.jspecify.annotations.Nullable;

/**
 * Reads the trees of a snapshot or an editor. Trees are numbered from 0 to {@link PageFile#TREES} - 1, and keys are
 * ordered by unsigned bytes. Every read may throw {@link DamagedPageException}, and {@link PageMiss} if its access is
 * {@link PageAccess#CACHED}. Used by one thread at a time.
 */
public sealed class PageReader permits PageEditor {
    final PageAccess access;
    private final TreeNode.Loader source;
    private final TreeNode.Loader loader = this::load;

    /** The leaf that was loaded last. Lookups of adjacent keys share it, and so count as one use for the cache. */
    private @Nullable PageNode lastLeaf;

    private int lastLeafPage;

    TreeGeneration generation;
    WriteBuffer buffer;

    PageReader(TreeGeneration generation, WriteBuffer buffer, PageAccess access) {
        this.generation = generation;
        this.buffer = buffer;
        this.access = access;
        source = generation.storage().loader(access);
    }

    private PageNode load(PageExtent extent) {
        if (lastLeaf != null && extent.firstPage() == lastLeafPage) {
            return lastLeaf;
        }
        PageNode node = source.load(extent);
        if (node.isLeaf()) {
            lastLeaf = node;
            lastLeafPage = extent.firstPage();
        }
        return node;
    }

    /** Continues on another generation, in which a page may hold another node. */
    final void moveTo(TreeGeneration merged) {
        generation = merged;
        buffer = WriteBuffer.EMPTY;
        lastLeaf = null;
    }

    public final PageAccess access() {
        return access;
    }

    /** Returns the entry of a key, or null. */
    public final @Nullable TreeEntry get(int tree, byte[] key) {
        TreeEntry change = buffer.find(tree, key);
        if (change != null) {
            return change.isDeletion() ? null : change;
        }
        PageNode root = root(tree);
        return root == null ? null : TreeNode.find(root, key, loader);
    }

    /** Starts a scan. The cursor does not see later changes of an editor. */
    public final EntryCursor scan(int tree, TreeScan scan) {
        return new EntryCursor(new NodeCursor(root(tree), scan, loader), buffer.scan(tree, scan), scan);
    }

    /** Returns the number of counted entries in a range, in logarithmic time; null is no bound. */
    public final long count(int tree, byte @Nullable [] from, byte @Nullable [] to) {
        PageNode root = root(tree);
        return (root == null ? 0 : TreeNode.count(root, from, to, loader)) + buffer.countChange(tree, from, to);
    }

    private @Nullable PageNode root(int tree) {
        ChildPointer root = generation.root(tree);
        return root == null ? null : loader.load(root.extent());
    }
}
