package io.headgate.pages;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of the write buffer: a persistent B+ tree of the changes that are not on pages yet. A change copies the path
 * to its leaf and shares the rest, so a snapshot costs nothing and readers need no lock. A deletion is an entry too.
 */
abstract sealed class BufferNode implements TreeNode {
    /** The most cells of a node: copying them takes two cache lines. */
    private static final int WIDTH = 32;

    /** The first key in this subtree, which is also its separator. */
    private final byte[] firstKey;

    private final long highestStamp;
    private final long countChange;

    private BufferNode(byte[] firstKey, long highestStamp, long countChange) {
        this.firstKey = firstKey;
        this.highestStamp = highestStamp;
        this.countChange = countChange;
    }

    /** Returns a tree with one more entry, which replaces {@code replaced} if that has the same key. */
    static BufferNode with(@Nullable BufferNode root, TreeEntry entry, @Nullable TreeEntry replaced) {
        if (root == null) {
            return Leaf.of(new TreeEntry[] {entry});
        }
        BufferNode grown = root.with(entry, entry.countChange() - (replaced == null ? 0 : replaced.countChange()));
        return grown.size() <= WIDTH ? grown : Branch.of(grown.halves());
    }

    /** Builds a tree of entries that are in key order; null if there are none. */
    static @Nullable BufferNode of(List<TreeEntry> entries) {
        List<BufferNode> level = new ArrayList<>();
        for (int i = 0; i < entries.size(); i += WIDTH) {
            level.add(Leaf.of(
                    entries.subList(i, Math.min(i + WIDTH, entries.size())).toArray(TreeEntry[]::new)));
        }
        while (level.size() > 1) {
            List<BufferNode> above = new ArrayList<>();
            for (int i = 0; i < level.size(); i += WIDTH) {
                above.add(Branch.of(
                        level.subList(i, Math.min(i + WIDTH, level.size())).toArray(BufferNode[]::new)));
            }
            level = above;
        }
        return level.isEmpty() ? null : level.getFirst();
    }

    /** Returns a copy with the entry. It may have one cell too many. */
    abstract BufferNode with(TreeEntry entry, int addedCount);

    abstract BufferNode[] halves();

    abstract byte[] key(int index);

    @Override
    public final int search(byte[] key) {
        // Appends are common, so the last cell is tried first.
        int high = size() - 1;
        int low = 0;
        for (int middle = high; low <= high; middle = (low + high) >>> 1) {
            int order = Arrays.compareUnsigned(key(middle), key);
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

    /** Returns a copy of an array with an empty place at an index. */
    private static <T> T[] widened(T[] cells, int index) {
        T[] wider = Arrays.copyOf(cells, cells.length + 1);
        System.arraycopy(cells, index, wider, index + 1, cells.length - index);
        return wider;
    }

    private static final class Leaf extends BufferNode {
        private final TreeEntry[] entries;

        private Leaf(TreeEntry[] entries, long highestStamp, long countChange) {
            super(entries[0].key(), highestStamp, countChange);
            this.entries = entries;
        }

        static BufferNode of(TreeEntry[] entries) {
            long stamp = 0;
            long count = 0;
            for (TreeEntry entry : entries) {
                stamp = Math.max(stamp, entry.stamp());
                count += entry.countChange();
            }
            return new Leaf(entries, stamp, count);
        }

        @Override
        BufferNode with(TreeEntry entry, int addedCount) {
            int found = search(entry.key());
            int index = found >= 0 ? found : -found - 1;
            TreeEntry[] changed = found >= 0 ? entries.clone() : widened(entries, index);
            changed[index] = entry;
            return new Leaf(changed, Math.max(super.highestStamp, entry.stamp()), super.countChange + addedCount);
        }

        @Override
        BufferNode[] halves() {
            return new BufferNode[] {
                Leaf.of(Arrays.copyOfRange(entries, 0, size() / 2)),
                Leaf.of(Arrays.copyOfRange(entries, size() / 2, size()))
            };
        }

        @Override
        byte[] key(int index) {
            return entries[index].key();
        }

        @Override
        public boolean isLeaf() {
            return true;
        }

        @Override
        public int size() {
            return entries.length;
        }

        @Override
        public TreeEntry entry(int index) {
            return entries[index];
        }

        @Override
        public TreeNode child(int index, Loader loader) {
            throw new IllegalStateException("a leaf has no children");
        }

        @Override
        public long stamp(int index) {
            return entries[index].stamp();
        }

        @Override
        public long count(int index) {
            return entries[index].countChange();
        }
    }

    private static final class Branch extends BufferNode {
        private final BufferNode[] children;

        private Branch(BufferNode[] children, long highestStamp, long countChange) {
            super(children[0].firstKey, highestStamp, countChange);
            this.children = children;
        }

        static BufferNode of(BufferNode[] children) {
            long stamp = 0;
            long count = 0;
            for (BufferNode child : children) {
                stamp = Math.max(stamp, child.highestStamp);
                count += child.countChange;
            }
            return new Branch(children, stamp, count);
        }

        @Override
        BufferNode with(TreeEntry entry, int addedCount) {
            int index = startIndex(entry.key());
            BufferNode child = children[index].with(entry, addedCount);
            BufferNode[] changed;
            if (child.size() <= WIDTH) {
                changed = children.clone();
                changed[index] = child;
            } else {
                changed = widened(children, index);
                System.arraycopy(child.halves(), 0, changed, index, 2);
            }
            return new Branch(changed, Math.max(super.highestStamp, entry.stamp()), super.countChange + addedCount);
        }

        @Override
        BufferNode[] halves() {
            return new BufferNode[] {
                Branch.of(Arrays.copyOfRange(children, 0, size() / 2)),
                Branch.of(Arrays.copyOfRange(children, size() / 2, size()))
            };
        }

        @Override
        byte[] key(int index) {
            return children[index].firstKey;
        }

        @Override
        public boolean isLeaf() {
            return false;
        }

        @Override
        public int size() {
            return children.length;
        }

        @Override
        public TreeEntry entry(int index) {
            throw new IllegalStateException("a branch has no entries");
        }

        @Override
        public TreeNode child(int index, Loader loader) {
            return children[index];
        }

        @Override
        public long stamp(int index) {
            return children[index].highestStamp;
        }

        @Override
        public long count(int index) {
            return children[index].countChange;
        }
    }
}
