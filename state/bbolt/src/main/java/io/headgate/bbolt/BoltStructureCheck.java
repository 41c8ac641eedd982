package io.headgate.bbolt;

import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Validates every page that a bbolt file uses: each is referenced once, keys ascend, and a child's keys lie in the
 * range that its parent gives. This guarantees that every traversal terminates. Uses one bit of memory per page.
 */
final class BoltStructureCheck {
    /**
     * Branches and buckets inside each other: a tree of 31 levels with two children each fills any file, nobody has
     * buckets that deep, and the stack is finite.
     */
    private static final int MOST_LEVELS = 100;

    private final BoltPageTable pages;
    private final LongConsumer progress;

    /** Pages that are free, or were met on the way. */
    private final BitSet taken = new BitSet();

    private long usedBytes;

    private BoltStructureCheck(BoltPageTable pages, LongConsumer progress) {
        this.pages = pages;
        this.progress = progress;
    }

    /**
     * Checks a file.
     *
     * @param progress told after each page how many bytes of pages have been looked at
     * @return bytes of all pages that hold something
     */
    static long run(BoltPageTable pages, LongConsumer progress) {
        var check = new BoltStructureCheck(pages, progress);
        check.takeFreePages();
        BoltMetaPage meta = pages.meta();
        check.take(meta.root(), meta.rootOffset());
        check.visit(pages.page(meta.root(), meta.rootOffset()), null, null, 0);
        return check.usedBytes;
    }

    private void takeFreePages() {
        long list = pages.meta().freeList();
        if (list == BoltMetaPage.NO_FREE_LIST) {
            return;
        }
        take(list, pages.meta().freeListOffset());
        MemorySegment page = pages.bytes(list, pages.meta().freeListOffset());
        long offset = pages.offset(list);
        if (BoltPage.kind(page) != BoltPage.FREE_LIST) {
            throw new BoltException(
                    offset + 8,
                    "page of kind " + BoltPage.kind(page) + " (expected: " + BoltPage.FREE_LIST + ", a free list)");
        }
        boolean isLong = BoltPage.size(page) == 0xffff && page.byteSize() >= BoltPage.HEAD_BYTES + Long.BYTES;
        long size = isLong ? page.get(BoltPage.LONG, BoltPage.HEAD_BYTES) : BoltPage.size(page);
        long begin = (long) BoltPage.HEAD_BYTES + (isLong ? Long.BYTES : 0);
        if (size < 0 || size > (page.byteSize() - begin) / Long.BYTES) {
            throw new BoltException(
                    offset + 10,
                    Long.toUnsignedString(size) + " entries do not fit in a free list of " + page.byteSize()
                            + " bytes");
        }
        for (long i = 0; i < size; i++) {
            long at = begin + i * Long.BYTES;
            takeOne(page.get(BoltPage.LONG, at), offset + at);
        }
    }

    /** Takes a page with those that belong to it. */
    private void take(long number, long from) {
        long bytes = pages.bytes(number, from).byteSize();
        for (long i = 0; i < bytes / pages.meta().pageBytes(); i++) {
            takeOne(number + i, from);
        }
        usedBytes += bytes;
        progress.accept(usedBytes);
    }

    private void takeOne(long number, long from) {
        if (number < 2 || number >= pages.meta().pages()) {
            throw new BoltException(
                    from,
                    "page " + Long.toUnsignedString(number) + " (expected: 2.."
                            + (pages.meta().pages() - 1) + ")");
        }
        int bit = Math.toIntExact(number);
        if (taken.get(bit)) {
            throw new BoltException(from, "page " + number + " is referenced more than once");
        }
        taken.set(bit);
    }

    /**
     * Checks a page and what is below it.
     *
     * @param from the lowest key that it may have; null for any
     * @param to keys are below this; null for any
     */
    private void visit(BoltPage page, @Nullable MemorySegment from, @Nullable MemorySegment to, int level) {
        if (level > MOST_LEVELS) {
            throw new BoltException(page.offset(0), "the tree has more than " + MOST_LEVELS + " levels");
        }
        // Only a bucket that is empty has an empty page.
        if (page.size() == 0 && !(page.isLeaf() && from == null)) {
            throw new BoltException(page.offset(0), "a page has no elements");
        }
        for (int i = 0; i < page.size(); i++) {
            MemorySegment key = page.key(i);
            boolean rises = i == 0
                    ? from == null || BoltPage.compare(from, key) <= 0
                    : BoltPage.compare(page.key(i - 1), key) < 0;
            if (key.byteSize() == 0 || !rises || (to != null && BoltPage.compare(key, to) >= 0)) {
                throw new BoltException(page.offset(i), "a key is out of order in its bucket");
            }
            if (page.isLeaf()) {
                visitEntry(new BoltEntry(page, i), level);
            } else {
                long child = page.child(i);
                take(child, page.offset(i));
                MemorySegment next = i + 1 < page.size() ? page.key(i + 1) : to;
                visit(pages.page(child, page.offset(i)), key, next, level + 1);
            }
        }
    }

    private void visitEntry(BoltEntry entry, int level) {
        if (!entry.isBucket()) {
            entry.bytes();
            return;
        }
        var bucket = new BoltBucket(pages, entry);
        long root = entry.bytes().get(BoltPage.LONG, 0);
        if (root != 0) {
            take(root, entry.offset());
        }
        visit(bucket.root(), null, null, level + 1);
    }
}
