package io.headgate.cache.disk;

import io.headgate.proxy.files.DiskThreads;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The threads, clocks and capacities that a tier uses.
 *
 * @param writer runs one task at a time, in order
 */
record DiskEnvironment(
        Executor readers,
        Executor writer,
        LongSupplier nanoClock,
        LongSupplier wallClockMillis,
        long heapBytes,
        Volumes volumes) {
    // For the whole process, so that a reload gives a hung disk no more threads, and the tiers that follow each other
    // on one directory write in that order. The tier bounds what it queues.
    private static final int MAX_THREADS = 64;
    private static final DiskThreads READERS = new DiskThreads(MAX_THREADS, DiskLimits.READ_THREADS, 0);
    private static final DiskThreads WRITERS = new DiskThreads(MAX_THREADS, 1, 0);

    @FunctionalInterface
    interface Volumes {
        Volume of(Path directory) throws IOException;
    }

    @FunctionalInterface
    interface FreeSpace {
        long bytes() throws IOException;
    }

    /** A file system. */
    record Volume(long totalBytes, long blockBytes, FreeSpace free) {
        private static final int USUAL_BLOCK_BYTES = 4096;

        /** ZFS and NFS report their largest transfer as the block size. */
        private static final int MAX_BLOCK_BYTES = 64 << 10;

        static Volume of(Path directory) throws IOException {
            FileStore store = Files.getFileStore(directory);
            long block = store.getBlockSize();
            return new Volume(
                    store.getTotalSpace(),
                    block <= 0 || block > MAX_BLOCK_BYTES ? USUAL_BLOCK_BYTES : block,
                    store::getUsableSpace);
        }

        long reserveBytes() {
            return Math.min(totalBytes / DiskLimits.RESERVE_DIVISOR, DiskLimits.RESERVE_BYTES);
        }

        long inBlocks(long bytes) {
            return Math.ceilDiv(bytes, blockBytes) * blockBytes;
        }
    }

    static DiskEnvironment of(Path directory) {
        String lane = directory.toAbsolutePath().normalize().toString();
        return new DiskEnvironment(
                task -> READERS.execute(lane, task),
                task -> WRITERS.execute(lane, task),
                System::nanoTime,
                System::currentTimeMillis,
                Runtime.getRuntime().maxMemory(),
                Volume::of);
    }

    long nowNanos() {
        return nanoClock.getAsLong();
    }
}
