package io.headgate.proxy.spool;

import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.filter.WorkerLocal;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.memory.NodeMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The directory, limits and budgets that a node's spools of one kind share. Thread-safe.
 *
 * @param maxFileBytes the limit of one body's file
 * @param maxDiskBytes the limit of {@code disk}, the space of all files
 * @param sparedBytes the part of their file system that files leave free
 * @param threads run the file operations
 */
public record SpoolStorage(
        Path directory,
        long maxFileBytes,
        long maxDiskBytes,
        NodeMemory memory,
        NodeBudget disk,
        long sparedBytes,
        Executor threads) {
    /** The names in {@link SharedResources}. */
    public static final String OF_REQUESTS = "requests";

    public static final String OF_OPTIONAL = "optional bodies";

    public static final WorkerLocal<SpoolStorage> REQUESTS = key(OF_REQUESTS);

    /** For responses and other bodies that stream without space, so that they never cause a request to be rejected. */
    public static final WorkerLocal<SpoolStorage> OPTIONAL = key(OF_OPTIONAL);

    /** With the next limit, keeps clients from filling the disk. It is also nginx's limit for a response's file. */
    private static final long MAX_FILE_BYTES = 1L << 30;

    private static final long MAX_DISK_BYTES = 4L << 30;

    /** The free space that is spared: this fraction of the file system, but no more than the next. */
    private static final int SPARED_DIVISOR = 10;

    private static final long MAX_SPARED_BYTES = 1L << 30;

    private static final int THREADS = 4;

    public SpoolStorage(Path directory, long maxFileBytes, long maxDiskBytes, NodeMemory memory, Executor threads) {
        this(directory, maxFileBytes, maxDiskBytes, memory, spaceIn(directory, memory), /* sparedBytes= */ 0, threads);
    }

    /** Throws if a write would take the last of a disk that logs and the store may need. Blocks. */
    void requireFreeSpace() throws IOException {
        if (sparedBytes > 0 && directory.toFile().getUsableSpace() < sparedBytes) {
            throw new IOException("its file system is nearly full");
        }
    }

    /** Files in a tmpfs are memory, so they stop growing when transfers have to slow down. */
    private static NodeBudget spaceIn(Path directory, NodeMemory memory) {
        try {
            if (Files.getFileStore(directory).type().equals("tmpfs")) {
                return new NodeBudget(memory, MemoryUse.SPOOLS, MemoryPressure.SLOW);
            }
        } catch (IOException _) {
            // The first write reports it.
        }
        return new NodeBudget();
    }

    private static WorkerLocal<SpoolStorage> key(String name) {
        return new WorkerLocal<>(
                SpoolStorage.class,
                (_, shared) -> shared.get(SpoolStorage.class, name, () -> of(name, shared)),
                _ -> {});
    }

    private static SpoolStorage of(String name, SharedResources shared) {
        // The queue needs no limit: a spool has at most one read and one write in it.
        var threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name("headgate-spool-", 1).daemon().factory());
        threads.allowCoreThreadTimeOut(true);
        Path directory = Path.of(System.getProperty("java.io.tmpdir"));
        return new SpoolStorage(
                directory,
                MAX_FILE_BYTES,
                MAX_DISK_BYTES,
                shared.memory(),
                spaceIn(directory, shared.memory()),
                name.equals(OF_OPTIONAL)
                        ? Math.min(MAX_SPARED_BYTES, directory.toFile().getTotalSpace() / SPARED_DIVISOR)
                        : 0,
                threads);
    }
}
