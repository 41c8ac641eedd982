package io.headgate.cache.disk;

import io.headgate.base.ErrorText;
import io.headgate.cache.disk.TierHealth.Problem;
import io.headgate.cache.memory.BodyMemory;
import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.purge.PurgeLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The entries of a node's cache that are in files. Thread-safe. {@link #saveForHandover}, {@link #release},
 * {@link #takeOver} and {@link #close} wait for the disk for up to two seconds. No other method blocks, and each change
 * is effective for {@link #mayContain} and {@link #load} when its method returns.
 */
public final class DiskTier implements AutoCloseable {
    private final BodyMemory memory;
    private final TierHealth health;
    private final WriteQueue queue;
    private final TierWriter writer;
    private final EntryLoader loader;
    private final PurgeLog purges;

    /**
     * Opens a tier in the background. While its directory is unusable, every load is a miss.
     *
     * @param isWritable false in the new process of a handover, which queues its changes until {@link #takeOver}
     * @param problems receives a message when the disk starts to fail, on any thread
     */
    public DiskTier(
            Path directory,
            long maxBytes,
            BodyMemory memory,
            PurgeLog purges,
            boolean isWritable,
            Consumer<String> problems) {
        this(directory, maxBytes, memory, purges, isWritable, problems, DiskEnvironment.of(directory));
    }

    DiskTier(
            Path directory,
            long maxBytes,
            BodyMemory memory,
            PurgeLog purges,
            boolean isWritable,
            Consumer<String> problems,
            DiskEnvironment environment) {
        var files = new TierDirectory(directory);
        this.memory = memory;
        this.purges = purges;
        health = new TierHealth(directory, problems, environment.nanoClock());
        queue = new WriteQueue(health);
        writer = new TierWriter(files, maxBytes, !isWritable, purges, queue, health, environment);
        loader = new EntryLoader(files, memory, purges, queue, writer, health, environment);
        writer.wake();
    }

    /** Returns false if a load would be a miss. Until the files are indexed, it is true for most keys. */
    public boolean mayContain(CacheKey key) {
        return mayContain(EntryName.keyId(key));
    }

    private boolean mayContain(long keyId) {
        return writer.isReadable() && queue.mayContain(keyId) && !loader.isStuck();
    }

    /**
     * Reads an entry into memory and verifies it. It may have expired.
     *
     * @param done called exactly once, on any thread, perhaps before this method returns. It owns a reference to the
     *     body. It gets null for a miss, a damaged or purged entry, an overloaded disk or a lack of memory.
     */
    public void load(CacheKey key, Consumer<@Nullable DiskEntry> done) {
        long keyId = EntryName.keyId(key);
        if (mayContain(keyId) && !purges.isCatchingUp()) {
            loader.load(key, keyId, done);
        } else {
            done.accept(null);
        }
    }

    /**
     * Replaces a key's entry, and retains the body until it is written. If the disk cannot take the entry, the key is
     * removed instead. A large body that the file has already, as after a 304, is not written again.
     *
     * @param isValid called on any thread; the entry is dropped if it returns false before or after the write
     */
    public void save(DiskEntry entry, BooleanSupplier isValid) {
        if (writer.isClosed()) {
            return;
        }
        long maxQueuedBytes = writer.isReadable() ? memory.maxBytes() / DiskLimits.QUEUE_DIVISOR : 0;
        queue.save(EntryName.of(entry.key(), entry.url()), entry, isValid, maxQueuedBytes);
        wakeForChanges();
    }

    public void remove(CacheKey key) {
        queue.removeKey(EntryName.keyId(key));
        wakeForChanges();
    }

    /** Removes the entries of all keys with this URL. During a handover, the other process removes them too. */
    public void removeUrl(String url) {
        queue.removeUrl(EntryName.urlId(url));
        if (writer.needsNotice()) {
            queue.announce(url);
            writer.wake();
        } else {
            wakeForChanges();
        }
    }

    private void wakeForChanges() {
        if (queue.hasChanges()) {
            writer.wake();
        }
    }

    /**
     * Counts a use of an entry that was served from memory, so that its file is not among the first to be evicted.
     *
     * @return false if the tier is known to lack the entry, so that it is worth saving again
     */
    public boolean touch(CacheKey key) {
        long keyId = EntryName.keyId(key);
        return queue.index().use(keyId) != null || !writer.isReadable() || queue.mayContain(keyId);
    }

    /**
     * Sets the receiver of the URLs that the other process of a handover has removed. It should drop them from memory,
     * without calling {@link #removeUrl}. It runs on the thread that writes files.
     */
    public void onRemovedElsewhere(Consumer<String> listener) {
        writer.onRemovedElsewhere(listener);
    }

    public void resize(long maxBytes) {
        writer.resize(maxBytes);
    }

    /** Starts the periodic work. Call it about twice per second. */
    public void maintain() {
        if (loader.isStuck() || writer.isStuck()) {
            health.raise(Problem.STUCK, "does not respond. Responses are cached in memory until it does.");
        } else {
            health.clear(Problem.STUCK);
        }
        writer.maintain();
    }

    public DiskStats stats() {
        FileIndex index = queue.index();
        return new DiskStats(
                index.files(),
                index.bytes(),
                writer.maxBytes(),
                index.isComplete(),
                health.reads.sum(),
                health.writes.sum(),
                health.skippedWrites.sum(),
                health.evictions.sum(),
                health.damaged.sum(),
                health.errors.sum(),
                health.problem());
    }

    /** Writes the queued entries, so that the new process finds them. This process continues to write. */
    public void saveForHandover() {
        writer.saveForHandover();
    }

    public void cancelHandover() {
        writer.cancelHandover();
    }

    /** Writes the queued entries and unlocks the directory. From now on, this process only passes on its removals. */
    public void release() {
        writer.release();
    }

    /** Locks the directory, applies the removals of the old process, and starts to write. */
    public void takeOver() {
        writer.takeOver();
    }

    /** Writes the queued entries and unlocks the directory. */
    @Override
    public void close() {
        writer.close();
    }

    /** Deletes a tier in the background, unless a process has it open. Files that are not a tier's remain. */
    public static void discard(Path directory) {
        DiskEnvironment.of(directory).writer().execute(() -> {
            try {
                delete(new TierDirectory(directory));
            } catch (IOException e) {
                LoggerFactory.getLogger(DiskTier.class)
                        .warn("Could not delete the cache directory {}: {}", directory, ErrorText.of(directory, e));
            }
        });
    }

    static void delete(TierDirectory directory) throws IOException {
        if (!Files.exists(directory.lock())) {
            return;
        }
        try (TierLock lock = TierLock.tryAcquire(directory)) {
            if (lock == null) {
                return;
            }
            var notices = new NoticeDirectory(directory.notices());
            try {
                // If the process exits first, the remaining files will have missed removals.
                notices.postAll();
            } catch (IOException _) {
                // The disk may be full, which is one more reason to continue.
            }
            directory.deleteEntries();
            notices.read(Long.MAX_VALUE, _ -> {});
            notices.deleteKnown();
            TierDirectory.deleteIfEmpty(directory.notices());
            Files.deleteIfExists(directory.lock());
        }
        TierDirectory.deleteIfEmpty(directory.root());
    }
}
