package io.headgate.bbolt;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A bbolt bucket: keys in byte order, each with a value or a nested bucket. Valid until the file is closed. */
public final class BoltBucket {
    /** The root page and the sequence number, with which the value of a bucket starts. */
    static final int HEAD_BYTES = 16;

    private final BoltPageTable pages;
    private final BoltPage root;

    /** The outermost one. */
    BoltBucket(BoltPageTable pages) {
        this.pages = pages;
        this.root = pages.page(pages.meta().root(), pages.meta().rootOffset());
    }

    /** The one that an entry is. */
    BoltBucket(BoltPageTable pages, BoltEntry entry) {
        this.pages = pages;
        MemorySegment value = entry.bytes();
        if (value.byteSize() < HEAD_BYTES) {
            throw new BoltException(
                    entry.offset(),
                    "a bucket of " + value.byteSize() + " bytes (expected: " + HEAD_BYTES + " or more)");
        }
        long number = value.get(BoltPage.LONG, 0);
        this.root = number == 0 ? small(pages, value, entry) : pages.page(number, entry.offset());
    }

    /** The only page of a small bucket, which stands in its value. */
    private static BoltPage small(BoltPageTable pages, MemorySegment value, BoltEntry entry) {
        MemorySegment page = value.asSlice(HEAD_BYTES);
        if (page.byteSize() < BoltPage.HEAD_BYTES || BoltPage.kind(page) != BoltPage.LEAF) {
            throw new BoltException(
                    entry.offset(), "an inline bucket of " + value.byteSize() + " bytes has no leaf page");
        }
        return new BoltPage(page, page.address() - pages.file().address());
    }

    BoltPage root() {
        return root;
    }

    /** Gives all entries, buckets too, in order. */
    public void forEach(Consumer<BoltEntry> each) {
        visit(root, each);
    }

    private void visit(BoltPage page, Consumer<BoltEntry> each) {
        for (int i = 0; i < page.size(); i++) {
            if (page.isLeaf()) {
                each.accept(new BoltEntry(page, i));
            } else {
                visit(child(page, i), each);
            }
        }
    }

    private BoltPage child(BoltPage branch, int index) {
        return pages.page(branch.child(index), branch.offset(index));
    }

    /** The value of a key; empty if there is none, or a bucket. */
    public Optional<BoltEntry> entry(byte[] key) {
        return Optional.ofNullable(find(key)).filter(entry -> !entry.isBucket());
    }

    /** The bucket of that name in this one. */
    public Optional<BoltBucket> bucket(byte[] name) {
        return Optional.ofNullable(find(name)).filter(BoltEntry::isBucket).map(entry -> new BoltBucket(pages, entry));
    }

    /** The entry with the highest key. */
    public Optional<BoltEntry> last() {
        BoltPage page = root;
        while (!page.isLeaf()) {
            page = child(page, page.size() - 1);
        }
        return page.size() == 0 ? Optional.empty() : Optional.of(new BoltEntry(page, page.size() - 1));
    }

    private @Nullable BoltEntry find(byte[] key) {
        MemorySegment wanted = MemorySegment.ofArray(key);
        BoltPage page = root;
        while (!page.isLeaf()) {
            page = child(page, Math.max(0, atOrBefore(page, wanted)));
        }
        int index = atOrBefore(page, wanted);
        return index >= 0 && BoltPage.compare(page.key(index), wanted) == 0 ? new BoltEntry(page, index) : null;
    }

    /** The last element whose key is not above this one; -1 if there is none. */
    private static int atOrBefore(BoltPage page, MemorySegment key) {
        int low = 0;
        int high = page.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (BoltPage.compare(page.key(middle), key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }
}
