package io.headgate.pages;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a tree's pages and its write buffer as one map. Confined to one thread, and valid while its snapshot
 * is open. After an exception it cannot be used.
 */
public final class EntryCursor {
    private final NodeCursor pages;
    private final NodeCursor buffer;
    private final int direction;
    private @Nullable TreeEntry stored;
    private @Nullable TreeEntry buffered;

    EntryCursor(NodeCursor pages, NodeCursor buffer, TreeScan scan) {
        this.pages = pages;
        this.buffer = buffer;
        direction = scan.isDescending ? -1 : 1;
    }

    /** Returns the next entry, or null at the end. */
    public @Nullable TreeEntry next() {
        while (true) {
            TreeEntry old = stored != null ? stored : pages.next();
            TreeEntry change = buffered != null ? buffered : buffer.next();
            if (change == null) {
                stored = null;
                return old;
            }
            int order = old == null ? 1 : direction * Integer.signum(Arrays.compareUnsigned(old.key(), change.key()));
            stored = order > 0 ? old : null;
            buffered = order < 0 ? change : null;
            if (order < 0) {
                return old;
            }
            if (!change.isDeletion()) {
                return change;
            }
        }
    }

    /** Points a view to the next entry, or returns false at the end. */
    public boolean next(EntryView view) {
        if (buffered == null && !buffer.isAtEnd()) {
            buffered = buffer.next();
        }
        if (stored == null && pages.next(view)) {
            if (buffered == null || direction * Integer.signum(view.compareKey(buffered.key())) < 0) {
                return true;
            }
            stored = view.toEntry();
        }
        TreeEntry entry = next();
        if (entry != null) {
            view.set(entry);
        }
        return entry != null;
    }
}
