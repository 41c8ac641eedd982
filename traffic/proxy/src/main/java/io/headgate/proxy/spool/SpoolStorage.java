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

    /** Optional files in a tmpfs may take this fraction of the node's memory. */
    private static final int TMPFS_DIVISOR = 8;

    private static final int THREADS = 4;

    public SpoolStorage(Path directory, long maxFileBytes, long maxDiskBytes, NodeMemory memory, Executor threads) {
        this(directory, maxFileBytes, maxDiskBytes, memory, new NodeBudget(), /* sparedBytes= */ 0, threads);
    }

    /** Throws if a write would take the last of a disk that logs and the store may need. Blocks. */
    void requireFreeSpace() throws IOException {
        if (sparedBytes > 0 && directory.toFile().getUsableSpace() < sparedBytes) {
            throw new IOException("its file system is nearly full");
        }
    }

    private static boolean isTmpfs(Path directory) {
        try {
            return Files.getFileStore(directory).type().equals("tmpfs");
        } catch (IOException _) {
            return false; // The first write reports it.
        }
    }

    private static WorkerLocal<SpoolStorage> key(String name) {
        return new WorkerLocal<>(
                SpoolStorage.class,
                (_, shared) -> shared.get(
                        SpoolStorage.class,
                        name,
                        () -> of(name, Path.of(System.getProperty("java.io.tmpdir")), shared.memory())),
                _ -> {});
    }

    /** Files in a tmpfs are memory. Optional ones there stop growing early, so that they cause no shedding. */
    static SpoolStorage of(String name, Path directory, NodeMemory memory) {
        // The queue needs no limit: a spool has at most one read and one write in it.
        var threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name("headgate-spool-", 1).daemon().factory());
        threads.allowCoreThreadTimeOut(true);
        boolean isOptional = name.equals(OF_OPTIONAL);
        boolean isMemory = isTmpfs(directory);
        MemoryPressure refusedFrom = isOptional ? MemoryPressure.SHRINK : MemoryPressure.SLOW;
        return new SpoolStorage(
                directory,
                MAX_FILE_BYTES,
                isOptional && isMemory ? Math.min(MAX_DISK_BYTES, memory.sizeBytes() / TMPFS_DIVISOR) : MAX_DISK_BYTES,
                memory,
                isMemory ? new NodeBudget(memory, MemoryUse.SPOOLS, refusedFrom) : new NodeBudget(),
                isOptional ? Math.min(MAX_SPARED_BYTES, directory.toFile().getTotalSpace() / SPARED_DIVISOR) : 0,
                threads);
    }
}
