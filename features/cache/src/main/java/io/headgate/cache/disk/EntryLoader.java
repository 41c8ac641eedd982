package io.headgate.cache.disk;

import io.headgate.cache.disk.TierHealth.Problem;
import io.headgate.cache.memory.BodyMemory;
import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.memory.CachedBody;
import io.headgate.cache.purge.PurgeLog;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads entries into memory on the reader threads, and notices when the disk stops responding. Thread-safe. */
final class EntryLoader {
    private final TierDirectory directory;
    private final BodyMemory memory;
    private final PurgeLog purges;
    private final WriteQueue queue;
    private final TierWriter writer;
    private final TierHealth health;
    private final DiskEnvironment environment;

    /** The start of each queued or running load, by its number. Guarded by {@code this}. */
    private final SequencedMap<Long, Long> startNanos = new LinkedHashMap<>();

    private long loads;

    EntryLoader(
            TierDirectory directory,
            BodyMemory memory,
            PurgeLog purges,
            WriteQueue queue,
            TierWriter writer,
            TierHealth health,
            DiskEnvironment environment) {
        this.directory = directory;
        this.memory = memory;
        this.purges = purges;
        this.queue = queue;
        this.writer = writer;
        this.health = health;
        this.environment = environment;
    }

    synchronized boolean isStuck() {
        Map.Entry<Long, Long> oldest = startNanos.firstEntry();
        return oldest != null && environment.nowNanos() - oldest.getValue() >= DiskLimits.STUCK_NANOS;
    }

    void load(CacheKey key, long keyId, Consumer<@Nullable DiskEntry> done) {
        WriteQueue.Save queued = queue.retainSave(keyId);
        if (queued != null) {
            done.accept(check(queued, key));
            return;
        }
        long now = environment.nowNanos();
        long number = begin(now);
        if (number < 0) {
            done.accept(null);
            return;
        }
        writer.afterOpening(() -> environment.readers().execute(() -> {
            DiskEntry entry = null;
            try {
                if (environment.nowNanos() - now < DiskLimits.STUCK_NANOS && writer.isReadable()) {
                    entry = read(key, keyId);
                }
            } finally {
                end(number);
                done.accept(entry);
            }
        }));
    }

    /** Returns the number of a new load, or -1 if there are too many. */
    private synchronized long begin(long nowNanos) {
        if (startNanos.size() >= DiskLimits.LOADS) {
            return -1;
        }
        startNanos.put(++loads, nowNanos);
        return loads;
    }

    private synchronized void end(long number) {
        startNanos.remove(number);
    }

    private @Nullable DiskEntry check(WriteQueue.Save queued, CacheKey key) {
        DiskEntry entry = queued.entry();
        if (entry.key().equals(key)
                && queued.isValid().getAsBoolean()
                && !purges.isPurged(entry.url(), entry.tags(), entry.purgeSequence())) {
            health.reads.increment();
            return entry;
        }
        entry.releaseBody();
        return null;
    }

    private @Nullable DiskEntry read(CacheKey key, long keyId) {
        WriteQueue.FileRead read = null;
        try {
            EntryName name = locate(keyId);
            read = name == null ? null : queue.beginRead(name);
            return name == null || read == null ? null : read(key, name, read);
        } catch (DamagedFileException _) {
            if (remove(read)) {
                health.damaged.increment();
            }
        } catch (NoSuchFileException _) {
            remove(read);
        } catch (IOException e) {
            health.fail(Problem.READ, e);
        } finally {
            if (read != null) {
                queue.endRead(read);
            }
        }
        return null;
    }

    private @Nullable EntryName locate(long keyId) throws IOException {
        FileIndex index = queue.index();
        boolean mayBeUnindexed = index.mayHaveUnindexed(keyId);
        FileIndex.IndexedFile file = index.use(keyId);
        if (file != null) {
            return file.name();
        }
        return mayBeUnindexed ? directory.find(keyId) : null;
    }

    private @Nullable DiskEntry read(CacheKey key, EntryName name, WriteQueue.FileRead read) throws IOException {
        CachedBody body = null;
        try (FileChannel file = FileChannel.open(directory.file(name))) {
            EntryFormat.Metadata stored = EntryFormat.readMetadata(file, purges.epoch());
            // No purge would match a sequence that the log has not reached.
            if (!stored.key().equals(key)
                    || EntryName.urlId(stored.url()) != name.urlId()
                    || stored.purgeSequence() > purges.sequence()) {
                throw new DamagedFileException("another key or purge log");
            }
            if (stored.isPurged(purges)) {
                remove(read);
                return null;
            }
            if (stored.head() != null) {
                // A body from the time of a larger budget must not evict everything else.
                body = stored.bodyBytes() > memory.maxBytes() / 2 ? null : memory.allocate(stored.bodyBytes());
                if (body == null) {
                    return null;
                }
                EntryFormat.readBody(file, stored, body);
            }
            health.clear(Problem.READ);
            if (stored.isPurged(purges) || !queue.endRead(read)) {
                return null;
            }
            health.reads.increment();
            var entry = new DiskEntry(key, stored.url(), stored.purgeSequence(), stored.vary(), stored.head(), body);
            body = null;
            return entry;
        } finally {
            if (body != null) {
                body.release();
            }
        }
    }

    /** Only the owner judges a file. Another process may have read it while the owner was changing it. */
    private boolean remove(WriteQueue.@Nullable FileRead read) {
        boolean isRemoved = read != null && writer.isOwner() && queue.endReadAndRemove(read);
        if (isRemoved) {
            writer.wake();
        }
        return isRemoved;
    }
}
