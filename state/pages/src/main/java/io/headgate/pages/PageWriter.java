package io.headgate.pages;

import io.headgate.disk.DiskFile;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Writes bytes to the lowest free pages, and combines adjacent pages into one write. Used for one merge or manifest, by
 * the thread that holds the storage's lock.
 */
final class PageWriter {
    private static final int STAGING_BYTES = 64 * PageExtent.PAGE_BYTES;
    private static final byte[] PADDING = new byte[PageExtent.PAGE_BYTES];

    private final DiskFile file;
    private final BitSet reserved;
    private final BitSet used;
    private final ByteBuffer staging = ByteBuffer.allocate(STAGING_BYTES);

    /** The page at which {@link #staging} starts. */
    private int stagedPage;

    /** All pages below this one are reserved or were written. */
    private int nextPage;

    private int writtenPages;

    /**
     * @param reserved the pages that must not be overwritten
     * @param used the pages of the new generation, which this writer updates
     */
    PageWriter(DiskFile file, BitSet reserved, BitSet used) {
        this.file = file;
        this.reserved = reserved;
        this.used = used;
    }

    int writtenPages() {
        return writtenPages;
    }

    /** Writes at least one byte. It reaches the file no later than with {@link #flush}. */
    PageExtent write(byte[] bytes) {
        int[] runs = new int[2];
        int size = 0;
        for (int offset = 0; offset < bytes.length; offset += PageExtent.PAGE_BYTES) {
            int page = reserved.nextClearBit(nextPage);
            if (size == 0 || page != nextPage) {
                runs = size < runs.length ? runs : Arrays.copyOf(runs, 2 * size);
                runs[size] = page;
                size += 2;
            }
            runs[size - 1]++;
            stage(page, bytes, offset);
            nextPage = Math.incrementExact(page);
        }
        return new PageExtent(bytes.length, PageExtent.checksum(bytes), Arrays.copyOf(runs, size));
    }

    private void stage(int page, byte[] bytes, int offset) {
        if (page != nextPage || !staging.hasRemaining()) {
            flush();
        }
        if (staging.position() == 0) {
            stagedPage = page;
        }
        int length = Math.min(PageExtent.PAGE_BYTES, bytes.length - offset);
        staging.put(bytes, offset, length).put(PADDING, 0, PageExtent.PAGE_BYTES - length);
        used.set(page);
        writtenPages++;
    }

    /** Removes pages from the new generation. They stay reserved, because older generations use them. */
    void free(PageExtent extent) {
        extent.mark(used, /* isUsed= */ false);
    }

    void flush() {
        if (staging.position() > 0) {
            file.write((long) stagedPage * PageExtent.PAGE_BYTES, staging.flip());
            staging.clear();
        }
    }
}
