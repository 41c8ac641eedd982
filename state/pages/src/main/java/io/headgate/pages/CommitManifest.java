package io.headgate.pages;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The description of one commit. Immutable.
 *
 * <pre>
 * trees 4 · for each: length 4 (0 if it is empty), its root as a ChildPointer
 * length 4 · the bitmap of the trees' pages and the root blocks, lowest page first
 * length 4 · the user's metadata
 * </pre>
 */
final class CommitManifest {
    /** Empty trees after these are not listed, so a file that uses no others opens in a build that has only these. */
    private static final int MIN_LISTED_TREES = 8;

    final @Nullable ChildPointer[] roots;
    final BitSet pages;
    final byte[] metadata;

    /** The pages of the trees, and those of the manifest itself. */
    final BitSet allPages;

    private CommitManifest(@Nullable ChildPointer[] roots, BitSet pages, byte[] metadata, BitSet allPages) {
        this.roots = roots;
        this.pages = pages;
        this.metadata = metadata;
        this.allPages = allPages;
    }

    /** Writes a manifest and its index, and returns the index's extent. */
    static PageExtent write(TreeGeneration generation, byte[] metadata, PageWriter writer) {
        int trees = PageFile.TREES;
        while (trees > MIN_LISTED_TREES && generation.root(trees - 1) == null) {
            trees--;
        }
        byte[][] fields = new byte[trees + 2][];
        for (int tree = 0; tree < trees; tree++) {
            ChildPointer root = generation.root(tree);
            fields[tree] = root == null ? new byte[0] : root.encode();
        }
        fields[trees] = generation.pages().toByteArray();
        fields[trees + 1] = metadata;
        int size = Arrays.stream(fields)
                .mapToInt(field -> Integer.BYTES + field.length)
                .sum();
        ByteBuffer manifest = ByteBuffer.allocate(Integer.BYTES + size).putInt(trees);
        for (byte[] field : fields) {
            manifest.putInt(field.length).put(field);
        }

        PageExtent extent = writer.write(manifest.array());
        ByteBuffer index = ByteBuffer.allocate(extent.maxEncodedBytes());
        extent.encode(index);
        return writer.write(Arrays.copyOf(index.array(), index.position()));
    }

    /** @throws DamagedPageException if the manifest or its index is damaged */
    static CommitManifest read(PageStorage storage, RootBlock root) {
        PageExtent extent = PageExtent.decode(ByteBuffer.wrap(storage.read(root.index())));
        ByteBuffer manifest = ByteBuffer.wrap(storage.read(extent));
        var roots = new @Nullable ChildPointer[PageFile.TREES];
        for (int tree = 0, trees = manifest.getInt(); tree < trees; tree++) {
            byte[] pointer = field(manifest);
            roots[tree] = pointer.length == 0 ? null : ChildPointer.decode(pointer, 0);
        }
        BitSet pages = BitSet.valueOf(field(manifest));
        var allPages = (BitSet) pages.clone();
        root.index().mark(allPages, /* isUsed= */ true);
        extent.mark(allPages, /* isUsed= */ true);
        return new CommitManifest(roots, pages, field(manifest), allPages);
    }

    private static byte[] field(ByteBuffer from) {
        byte[] field = new byte[from.getInt()];
        from.get(field);
        return field;
    }
}
