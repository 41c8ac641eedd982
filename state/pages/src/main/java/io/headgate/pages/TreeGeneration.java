package io.headgate.pages;

import java.util.BitSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The trees as one merge left them, and the pages that they use. Immutable except for its reference count. None of its
 * pages is overwritten while it has a reference.
 */
final class TreeGeneration {
    private final PageStorage storage;
    private final @Nullable ChildPointer[] roots;
    private final BitSet pages;
    private final AtomicInteger references = new AtomicInteger(1);

    TreeGeneration(PageStorage storage, @Nullable ChildPointer[] roots, BitSet pages) {
        this.storage = storage;
        this.roots = roots;
        // Cloning trims a set's array. It happens here, so that later clones only read the shared set.
        this.pages = (BitSet) pages.clone();
    }

    PageStorage storage() {
        return storage;
    }

    /** Returns the root of a tree, or null if the tree is empty. */
    @Nullable
    ChildPointer root(int tree) {
        return roots[tree];
    }

    /** Returns the pages in use. The caller must not change the set. */
    BitSet pages() {
        return pages;
    }

    /** Adds a reference, for a caller that already holds one. */
    TreeGeneration retain() {
        if (!tryRetain()) {
            throw new IllegalStateException("the snapshot is closed");
        }
        return this;
    }

    boolean tryRetain() {
        for (int count = references.get(); count > 0; count = references.get()) {
            if (references.compareAndSet(count, count + 1)) {
                return true;
            }
        }
        return false;
    }

    void release() {
        int left = references.decrementAndGet();
        if (left < 0) {
            throw new IllegalStateException("the snapshot was closed more often than it was retained");
        }
        if (left == 0) {
            storage.released(this);
        }
    }
}
