package io.headgate.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes a new bbolt file from sorted entries, in one pass and in bounded memory. Confined to one thread.
 *
 * <p>Several buckets can be filled at once, in any order. Buckets cannot be nested. The meta pages are written last, so
 * bbolt rejects a file that was not finished.
 */
public final class BoltWriter {
    static final int PAGE_BYTES = 4096;

    private static final int META_PAGES = 2;
    private static final int BUFFER_BYTES = 1 << 20;

    private final FileChannel channel;
    private final SortedMap<byte[], BoltBucketWriter> buckets = new TreeMap<>(Arrays::compareUnsigned);

    /** The pages that follow {@link #flushedBytes}. */
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

    private long flushedBytes = (long) META_PAGES * PAGE_BYTES;
    private long pages = META_PAGES;
    private boolean isFinished;

    /** @param channel an empty file, which the caller syncs and closes */
    public BoltWriter(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Creates an empty bucket.
     *
     * @throws IllegalArgumentException if the name is empty, too long or already used
     */
    public BoltBucketWriter bucket(byte[] name) {
        requireUnfinished();
        BoltBucketWriter.checkKey(name);
        var bucket = new BoltBucketWriter(this, /* entryKind= */ 0);
        if (buckets.putIfAbsent(name.clone(), bucket) != null) {
            throw new IllegalArgumentException("the bucket " + BoltBucketWriter.shown(name) + " already exists");
        }
        return bucket;
    }

    /** Writes the remaining pages and returns the size of the file in bytes, a multiple of the page size. */
    public long finish() throws IOException {
        requireUnfinished();
        var root = new BoltBucketWriter(this, BoltPage.BUCKET);
        for (Map.Entry<byte[], BoltBucketWriter> bucket : buckets.entrySet()) {
            ByteBuffer value = ByteBuffer.allocate(BoltBucket.HEAD_BYTES).order(ByteOrder.LITTLE_ENDIAN);
            root.put(
                    bucket.getKey(),
                    value.putLong(0, bucket.getValue().finish()).array());
        }
        long rootPage = root.finish();
        long freeList = append(newPage(BoltPage.FREE_LIST, /* elements= */ 0, BoltPage.HEAD_BYTES));
        flush();
        for (int number = 0; number < META_PAGES; number++) {
            ByteBuffer page =
                    newPage(BoltPage.META, /* elements= */ 0, PAGE_BYTES).putLong(0, number);
            BoltMetaPage.write(page, rootPage, freeList, pages, /* transaction= */ number);
            write(page, (long) number * PAGE_BYTES);
        }
        isFinished = true;
        return flushedBytes;
    }

    void requireUnfinished() {
        if (isFinished) {
            throw new IllegalStateException("the file is finished");
        }
    }

    /** Allocates a page, with as many overflow pages as its content needs, and fills in its head except the number. */
    static ByteBuffer newPage(int kind, int elements, int contentBytes) {
        int size = Math.ceilDiv(contentBytes, PAGE_BYTES);
        return ByteBuffer.allocate(size * PAGE_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putShort(8, (short) kind)
                .putShort(10, (short) elements)
                .putInt(12, size - 1);
    }

    /** Appends a page to the file and returns its number. */
    long append(ByteBuffer page) throws IOException {
        long number = pages;
        pages += page.capacity() / PAGE_BYTES;
        page.putLong(0, number);
        for (int done = 0; done < page.capacity(); done += PAGE_BYTES) {
            if (!buffer.hasRemaining()) {
                flush();
            }
            buffer.put(page.slice(done, PAGE_BYTES));
        }
        return number;
    }

    private void flush() throws IOException {
        write(buffer.flip(), flushedBytes);
        flushedBytes += buffer.limit();
        buffer.clear();
    }

    private void write(ByteBuffer bytes, long offset) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes, offset + bytes.position());
        }
    }
}
