package io.headgate.proxy.spool;

import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.filter.WorkerLocal;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The directory, limits and budgets that a node's spools of one direction share. Thread-safe.
 *
 * @param maxFileBytes the limit of one body's file
 * @param maxMemoryBytes the limit of {@code memory}, above which bodies go to files earlier
 * @param maxDiskBytes the limit of {@code disk}, the space of all files
 * @param threads run the file operations
 */
public record SpoolStorage(
        Path directory,
        long maxFileBytes,
        long maxMemoryBytes,
        long maxDiskBytes,
        NodeBudget memory,
        NodeBudget disk,
        Executor threads) {
    /** The names in {@link SharedResources}. */
    public static final String OF_REQUESTS = "requests";

    public static final String OF_RESPONSES = "responses";

    public static final WorkerLocal<SpoolStorage> REQUESTS = key(OF_REQUESTS);
    public static final WorkerLocal<SpoolStorage> RESPONSES = key(OF_RESPONSES);

    /** With the next limit, keeps clients from filling the disk. It is also nginx's limit for a response's file. */
    private static final long MAX_FILE_BYTES = 1L << 30;

    private static final long MAX_DISK_BYTES = 4L << 30;
    /** Scales with the heap, as the JVM's limit of direct memory does. */
    private static final long MAX_MEMORY_BYTES = 64L << 20;

    private static final int THREADS = 4;

    public SpoolStorage(Path directory, long maxFileBytes, long maxMemoryBytes, long maxDiskBytes, Executor threads) {
        this(directory, maxFileBytes, maxMemoryBytes, maxDiskBytes, new NodeBudget(), new NodeBudget(), threads);
    }

    private static WorkerLocal<SpoolStorage> key(String name) {
        return new WorkerLocal<>(
                SpoolStorage.class, (_, shared) -> shared.get(SpoolStorage.class, name, () -> of(shared)), _ -> {});
    }

    private static SpoolStorage of(SharedResources shared) {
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
        return new SpoolStorage(directory, MAX_FILE_BYTES, shared.scaled(MAX_MEMORY_BYTES), MAX_DISK_BYTES, threads);
    }
}
