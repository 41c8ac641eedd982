package io.headgate.bbolt;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/**
 * One of the two meta pages at the start of a bbolt file, which locate its root bucket and free list.
 *
 * @param offset where it stands in the file
 * @param pageBytes the size of a page
 * @param root the page that the outermost bucket begins with
 * @param freeList the page that the list of free pages begins with; {@link #NO_FREE_LIST} for none
 * @param pages how many pages there are, free ones included
 * @param transaction the transaction that wrote this, by its number
 */
record BoltMetaPage(long offset, int pageBytes, long root, long freeList, long pages, long transaction) {
    static final long NO_FREE_LIST = -1;

    static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;

    // Offsets of fields, from the end of the page head.
    private static final int ROOT = 16;
    private static final int FREE_LIST = 32;
    private static final int PAGES = 40;
    private static final int TRANSACTION = 48;

    /** What the checksum covers; it follows. */
    private static final int CHECKED_BYTES = 56;

    private static final int BYTES = BoltPage.HEAD_BYTES + CHECKED_BYTES + Long.BYTES;

    /** bbolt looks for pages of 1 KiB up to this. */
    private static final int MOST_PAGE_BYTES = 16 << 20;

    private static final int LEAST_PAGE_BYTES = 1 << 10;

    /** Where it names the root, in the file. */
    long rootOffset() {
        return offset + ROOT;
    }

    /** Where it names the free list, in the file. */
    long freeListOffset() {
        return offset + FREE_LIST;
    }

    /**
     * Reads the later of the two. Both are there and whole in any file but one that was damaged or copied while it
     * changed.
     */
    static BoltMetaPage of(MemorySegment file) {
        BoltMetaPage first = read(file, 0, 0);
        BoltMetaPage second = read(file, 1, first.pageBytes);
        BoltMetaPage meta = first.transaction > second.transaction ? first : second;
        if (meta.pages < 2 || meta.pages > file.byteSize() / meta.pageBytes) {
            throw new BoltException(
                    file.byteSize(),
                    "the file is truncated (expected: " + Long.toUnsignedString(meta.pages) + " pages of "
                            + meta.pageBytes + " bytes)");
        }
        return meta;
    }

    private static BoltMetaPage read(MemorySegment file, long number, long offset) {
        if (file.byteSize() < offset + BYTES) {
            throw new BoltException(file.byteSize(), "the file is truncated (expected: two meta pages)");
        }
        MemorySegment page = file.asSlice(offset, BYTES);
        MemorySegment meta = page.asSlice(BoltPage.HEAD_BYTES);
        long begin = offset + BoltPage.HEAD_BYTES;
        if (meta.get(BoltPage.INT, 0) != MAGIC) {
            throw new BoltException(
                    begin,
                    "not a bbolt file: magic number " + hex(meta.get(BoltPage.INT, 0)) + " (expected: " + hex(MAGIC)
                            + ")");
        }
        if (meta.get(BoltPage.INT, 4) != VERSION) {
            throw new BoltException(
                    begin + 4, "format version " + meta.get(BoltPage.INT, 4) + " (expected: " + VERSION + ")");
        }
        if (meta.get(BoltPage.LONG, CHECKED_BYTES) != Fnv.hash(meta.asSlice(0, CHECKED_BYTES))) {
            throw new BoltException(begin + CHECKED_BYTES, "checksum mismatch in meta page " + number);
        }
        if (page.get(BoltPage.LONG, 0) != number || BoltPage.kind(page) != BoltPage.META) {
            throw new BoltException(
                    offset,
                    "page " + page.get(BoltPage.LONG, 0) + " of kind " + BoltPage.kind(page) + " (expected: meta page "
                            + number + ", of kind " + BoltPage.META + ")");
        }
        int pageBytes = meta.get(BoltPage.INT, 8);
        if (pageBytes < LEAST_PAGE_BYTES || pageBytes > MOST_PAGE_BYTES || Integer.bitCount(pageBytes) != 1) {
            throw new BoltException(
                    begin + 8,
                    "pages of " + pageBytes + " bytes (expected: a power of two, " + LEAST_PAGE_BYTES + ".."
                            + MOST_PAGE_BYTES + ")");
        }
        return new BoltMetaPage(
                begin,
                pageBytes,
                meta.get(BoltPage.LONG, ROOT),
                meta.get(BoltPage.LONG, FREE_LIST),
                meta.get(BoltPage.LONG, PAGES),
                meta.get(BoltPage.LONG, TRANSACTION));
    }

    /** Fills in the fields of a meta page, whose capacity is the file's page size. */
    static void write(ByteBuffer page, long root, long freeList, long pages, long transaction) {
        MemorySegment meta = MemorySegment.ofBuffer(page).asSlice(BoltPage.HEAD_BYTES);
        meta.set(BoltPage.INT, 0, MAGIC);
        meta.set(BoltPage.INT, 4, VERSION);
        meta.set(BoltPage.INT, 8, page.capacity());
        meta.set(BoltPage.LONG, ROOT, root);
        meta.set(BoltPage.LONG, FREE_LIST, freeList);
        meta.set(BoltPage.LONG, PAGES, pages);
        meta.set(BoltPage.LONG, TRANSACTION, transaction);
        meta.set(BoltPage.LONG, CHECKED_BYTES, Fnv.hash(meta.asSlice(0, CHECKED_BYTES)));
    }

    private static String hex(int number) {
        return "0x" + Integer.toHexString(number);
    }
}
