package io.headgate.pages;

import io.headgate.disk.DiskFile;
import io.headgate.disk.SyncOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** A file on the heap, for trees that need no durability. A sync completes at once. Guarded by its monitor. */
public final class MemoryFile implements DiskFile {
    private static final int BLOCK_BYTES = PageExtent.PAGE_BYTES;

    private final List<byte[]> blocks = new ArrayList<>();
    private long size;

    @Override
    public synchronized long size() {
        return size;
    }

    @Override
    public synchronized int read(long position, ByteBuffer into) {
        long at = position;
        while (into.hasRemaining() && at < size) {
            int offset = (int) (at % BLOCK_BYTES);
            int length = (int) Math.min(Math.min(into.remaining(), BLOCK_BYTES - offset), size - at);
            into.put(blocks.get((int) (at / BLOCK_BYTES)), offset, length);
            at += length;
        }
        return (int) (at - position);
    }

    @Override
    public synchronized void write(long position, ByteBuffer from) {
        truncate(Math.max(size, position + from.remaining()));
        for (long at = position; from.hasRemaining(); ) {
            int offset = (int) (at % BLOCK_BYTES);
            int length = Math.min(from.remaining(), BLOCK_BYTES - offset);
            from.get(blocks.get((int) (at / BLOCK_BYTES)), offset, length);
            at += length;
        }
    }

    @Override
    public synchronized void truncate(long newSize) {
        int count = PageExtent.pagesFor(newSize);
        while (blocks.size() < count) {
            blocks.add(new byte[BLOCK_BYTES]);
        }
        blocks.subList(count, blocks.size()).clear();
        if (newSize < size && newSize % BLOCK_BYTES != 0) {
            Arrays.fill(blocks.getLast(), (int) (newSize % BLOCK_BYTES), BLOCK_BYTES, (byte) 0);
        }
        size = newSize;
    }

    @Override
    public void sync(Consumer<SyncOutcome> completion) {
        completion.accept(SyncOutcome.DURABLE);
    }
}
