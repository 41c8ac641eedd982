package io.headgate.pages;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies a snapshot to another file as a sequence of parts. Both sides read and write in key order, and the copy is
 * densely packed. Used by one thread at a time, while the snapshot is open.
 *
 * <pre>
 * each entry: tree 1 · key length (varint) · key · 2 × stamp + counted (varint) · length (varint) · value
 * </pre>
 */
public final class EntryStream {
    private final PageReader reader;
    private int tree = -1;
    private EntryCursor cursor;

    public EntryStream(PageSnapshot snapshot) {
        reader = snapshot.reader(PageAccess.BLOCKING);
        var nothing =
                new NodeCursor(null, TreeScan.ALL, snapshot.generation.storage().loader(PageAccess.BLOCKING));
        cursor = new EntryCursor(nothing, nothing, TreeScan.ALL);
    }

    public boolean hasMore() {
        return tree < PageFile.TREES;
    }

    /** Returns the next part, which may be empty. It exceeds {@code targetBytes} by at most one entry. Blocks. */
    public byte[] next(int targetBytes) {
        List<TreeEntry> entries = new ArrayList<>();
        List<Integer> trees = new ArrayList<>();
        int size = 0;
        while (size < targetBytes && hasMore()) {
            TreeEntry entry = cursor.next();
            if (entry != null) {
                entries.add(entry);
                trees.add(tree);
                size += size(entry);
            } else if (++tree < PageFile.TREES) {
                cursor = reader.scan(tree, TreeScan.ALL);
            }
        }
        ByteBuffer part = ByteBuffer.allocate(size);
        for (int i = 0; i < entries.size(); i++) {
            encode(entries.get(i), part.put(trees.get(i).byteValue()));
        }
        return part.array();
    }

    private static int size(TreeEntry entry) {
        int key = entry.key().length;
        int value = entry.to() - entry.from();
        return 1 + Varints.size(key) + key + Varints.size(entry.tag()) + Varints.size(value) + value;
    }

    private static void encode(TreeEntry entry, ByteBuffer into) {
        Varints.put(into, entry.key().length);
        into.put(entry.key());
        Varints.put(into, entry.tag());
        Varints.put(into, entry.to() - entry.from());
        into.put(entry.data(), entry.from(), entry.to() - entry.from());
    }

    /**
     * Adds the entries of a part to an editor that has none of their keys.
     *
     * @param part backed by an accessible array; the caller has verified its checksum
     */
    public static void load(ByteBuffer part, PageEditor editor) {
        while (part.hasRemaining()) {
            int tree = part.get();
            if (tree < 0 || tree >= PageFile.TREES) {
                throw new IllegalArgumentException("tree: " + tree + " (expected: 0.." + (PageFile.TREES - 1) + ")");
            }
            byte[] key = bytes(part);
            long tag = Varints.get(part);
            editor.put(tree, TreeEntry.of(key, bytes(part), tag >>> 1, (tag & 1) != 0));
        }
    }

    private static byte[] bytes(ByteBuffer from) {
        long length = Varints.get(from);
        if (length < 0 || length > from.remaining()) {
            throw new IllegalArgumentException("length: " + length + " (expected: 0.." + from.remaining() + ")");
        }
        byte[] bytes = new byte[(int) length];
        from.get(bytes);
        return bytes;
    }
}
