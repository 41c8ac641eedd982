package io.headgate.replica;

import io.headgate.disk.Disk;
import io.headgate.disk.DiskException;
import io.headgate.disk.DiskFile;

/**
 * A file that holds disk space for the checkpoint after a delete and a compaction on a full disk. A copy-on-write merge
 * needs free pages before it frees any. The log's spare segment is not enough, because the log may have used it.
 * Confined to the replica's thread.
 */
final class SpaceReserve {
    static final String NAME = "pages-reserve";

    /** The reserve is this fraction of the page file's contents, so a small store has none. */
    private static final int DIVISOR = 8;

    private static final long MIN_BYTES = 16 << 10;

    /** One step takes the replica's thread a millisecond or two. */
    private static final long STEP_BYTES = 1 << 20;

    private final Disk disk;
    private final long maxBytes;

    SpaceReserve(Disk disk, long maxBytes) {
        this.disk = disk;
        this.maxBytes = maxBytes;
    }

    /** Moves the reserve one step towards its size for a page file that uses this much. */
    void maintain(long usedBytes) {
        long wanted = Math.min(maxBytes, usedBytes / DIVISOR);
        if (wanted < MIN_BYTES) {
            release();
            return;
        }
        try {
            DiskFile file = disk.exists(NAME) ? disk.open(NAME) : disk.create(NAME);
            if (file.size() < wanted || file.size() > 2 * wanted) {
                file.truncate(Math.clamp(wanted, file.size() - STEP_BYTES, file.size() + STEP_BYTES));
            }
        } catch (DiskException _) {
            // The disk is full. The reserve keeps its size.
        }
    }

    /** Returns the space to the disk. */
    void release() {
        try {
            if (disk.exists(NAME)) {
                DiskFile file = disk.open(NAME);
                disk.delete(NAME);
                file.release();
            }
        } catch (DiskException _) {
            // No file descriptor is left. The next attempt may find one.
        }
    }
}
