package io.headgate.bbolt;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongConsumer;

/** A bbolt database file, validated and open for reading. Confined to the thread that opened it. */
public final class BoltFile implements AutoCloseable {
    private final Arena arena = Arena.ofConfined();
    private final BoltBucket root;
    private final long usedBytes;

    private BoltFile(FileChannel channel, long bytes, LongConsumer progress) throws IOException {
        try {
            MemorySegment mapped = channel.map(MapMode.READ_ONLY, 0, Math.min(bytes, channel.size()), arena);
            var pages = new BoltPageTable(mapped, BoltMetaPage.of(mapped));
            usedBytes = BoltStructureCheck.run(pages, progress);
            root = new BoltBucket(pages);
        } catch (IOException | RuntimeException | Error e) {
            arena.close();
            throw e;
        }
    }

    /** Whether a file begins as those of bbolt do. */
    public static boolean isOne(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer magic = ByteBuffer.allocate(Integer.BYTES);
            return channel.read(magic, BoltPage.HEAD_BYTES) == Integer.BYTES
                    && magic.order(ByteOrder.LITTLE_ENDIAN).getInt(0) == BoltMetaPage.MAGIC;
        }
    }

    /**
     * Opens a file, and reads all of its structure.
     *
     * @param bytes how many of the file's bytes are bbolt's; whatever follows is left alone
     * @param progress told after each page how many bytes of pages have been read, at most {@code bytes}
     * @throws BoltException if it is not as bbolt writes it
     * @throws IOException if it cannot be read
     */
    public static BoltFile open(Path file, long bytes, LongConsumer progress) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return new BoltFile(channel, bytes, progress);
        }
    }

    /** The outermost bucket; what is in it are buckets. */
    public BoltBucket root() {
        return root;
    }

    /** What its pages take, without those that are free. */
    public long usedBytes() {
        return usedBytes;
    }

    @Override
    public void close() {
        arena.close();
    }
}
