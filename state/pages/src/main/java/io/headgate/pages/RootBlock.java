package io.headgate.pages;

import io.headgate.disk.DiskFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of a page file. It is stored twice, on pages 0 and 1. A commit writes and syncs one copy after the
 * other, so a power failure leaves at least one intact, and bit rot in one copy cannot undo a commit.
 *
 * <pre>
 * "HGATEPAG" 8 · version 4 (1) · checksum 4 of the rest of the page, XOR the version · sequence 8 · index
 * </pre>
 *
 * @param sequence the number of the commit
 * @param index the location of the manifest's extent, which may itself be too long for this page
 */
record RootBlock(long sequence, PageExtent index) {
    static final int COPIES = 2;
    static final int BYTES = COPIES * PageExtent.PAGE_BYTES;

    private static final long MAGIC = 0x4847415445504147L;
    private static final int VERSION = 1;
    private static final int VERSION_OFFSET = 8;
    private static final int CHECKSUM_OFFSET = 12;
    private static final int BODY_OFFSET = 16;

    void write(DiskFile file, int copy) {
        ByteBuffer page = ByteBuffer.allocate(PageExtent.PAGE_BYTES)
                .putLong(MAGIC)
                .putInt(VERSION)
                .position(BODY_OFFSET)
                .putLong(sequence);
        index.encode(page);
        file.write(
                (long) copy * PageExtent.PAGE_BYTES,
                page.putInt(CHECKSUM_OFFSET, checksum(page)).clear());
    }

    /** Covers the version too, so that bit rot there is not mistaken for a newer format. */
    private static int checksum(ByteBuffer page) {
        var crc = new CRC32C();
        crc.update(page.duplicate().clear().position(BODY_OFFSET));
        return (int) crc.getValue() ^ page.getInt(VERSION_OFFSET);
    }

    /**
     * Reads one copy. Returns null if it is absent or damaged.
     *
     * @throws IllegalStateException if a newer release has written it
     */
    static @Nullable RootBlock read(DiskFile file, int copy) {
        ByteBuffer page = ByteBuffer.allocate(PageExtent.PAGE_BYTES);
        try {
            file.read((long) copy * PageExtent.PAGE_BYTES, page);
        } catch (UncheckedIOException _) {
            return null;
        }
        if (page.getLong(0) != MAGIC || page.getInt(CHECKSUM_OFFSET) != checksum(page)) {
            return null;
        }
        if (page.getInt(VERSION_OFFSET) != VERSION) {
            throw new IllegalStateException("page file version: " + page.getInt(VERSION_OFFSET) + " (expected: "
                    + VERSION + "). This file needs a newer release of headgate.");
        }
        page.position(BODY_OFFSET);
        return new RootBlock(page.getLong(), PageExtent.decode(page));
    }

    /** Returns the intact copy with the highest sequence, or null. */
    static @Nullable RootBlock newest(DiskFile file) {
        RootBlock first = read(file, 0);
        RootBlock second = read(file, 1);
        return first == null || (second != null && second.sequence > first.sequence) ? second : first;
    }
}
