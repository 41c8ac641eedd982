package io.headgate.cache.disk;

import io.headgate.base.UnitText;
import io.headgate.cache.disk.DiskEnvironment.Volume;
import io.headgate.cache.disk.FileIndex.IndexedFile;
import io.headgate.cache.disk.TierHealth.Problem;
import io.headgate.cache.memory.CachedBody;
import io.headgate.cache.purge.PurgeLog;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Writes, deletes and indexes the files of a directory whose lock this process holds, and keeps space free on its file
 * system. Confined to the writer.
 */
final class TierFiles {
    /** The files that are deleted between two changes, when many are due. */
    private static final int DELETE_BATCH = 256;

    /** The limit for the inodes does not apply below this number of files. */
    private static final int FEW_FILES = 16_384;

    private static final long MIB = 1 << 20;

    private final TierDirectory directory;
    private final Volume volume;
    private final PurgeLog purges;
    private final WriteQueue queue;
    private final TierHealth health;
    private final DiskEnvironment environment;

    /** Files that could not be deleted. They are not served, but would be after a restart. */
    private final SequencedSet<EntryName> undeleted = new LinkedHashSet<>();

    private long maxBytes;
    private boolean isFlushing;

    // After a failure, writing and indexing wait for the next maintenance run.
    private boolean isWritePaused;
    private boolean isScanPaused;

    /** Whether files are being evicted because the file system is almost full. */
    private boolean isFreeing;

    TierFiles(
            TierDirectory directory, PurgeLog purges, WriteQueue queue, TierHealth health, DiskEnvironment environment)
            throws IOException {
        this.directory = directory;
        this.purges = purges;
        this.queue = queue;
        this.health = health;
        this.environment = environment;
        volume = environment.volumes().of(directory.root());
    }

    /** Returns the current index, with this bound. */
    FileIndex index(long bytes) {
        maxBytes = bytes;
        long byHeap = environment.heapBytes() / DiskLimits.HEAP_DIVISOR / DiskLimits.INDEX_BYTES_PER_FILE;
        long byInodes = Math.max(FEW_FILES, volume.totalBytes() / DiskLimits.FILE_SYSTEM_BYTES_PER_FILE);
        FileIndex index = queue.index();
        index.resize(bytes, Math.max(1, Math.min(byHeap, byInodes)));
        return index;
    }

    /** Applies the changes that are queued now, including deferred ones, until the deadline. */
    void flush(FileIndex index, long deadlineNanos) {
        queue.resumeAll();
        isFlushing = true;
        try {
            int left = queue.changes();
            while (left > 0 && deadlineNanos - environment.nowNanos() > 0 && applyNext(index)) {
                left--;
            }
        } finally {
            isFlushing = false;
        }
    }

    /** Applies the oldest change in the queue. Returns false if there is none. */
    boolean applyNext(FileIndex index) {
        WriteQueue.Change change = queue.next(index);
        if (change == null) {
            return false;
        }
        try {
            switch (change) {
                case WriteQueue.Save save -> save(index, save);
                case WriteQueue.Removal(WriteQueue.Target target, long _) -> {
                    switch (target.scope()) {
                        case KEY -> removeKey(index, target.id());
                        case URL -> removeUrl(index, target.id());
                    }
                }
            }
        } finally {
            queue.complete(change);
        }
        if (index.bans() > DiskLimits.PENDING_REMOVALS) {
            queue.removeAll();
        }
        deleteEvicted(index);
        return true;
    }

    private void save(FileIndex index, WriteQueue.Save save) {
        DiskEntry entry = save.entry();
        boolean isKept = false;
        try {
            isKept = save.isValid().getAsBoolean()
                    && !purges.isPurged(entry.url(), entry.tags(), entry.purgeSequence())
                    && write(index, save)
                    && save.isValid().getAsBoolean();
        } catch (IOException e) {
            isWritePaused = true;
            health.skippedWrites.increment();
            health.fail(Problem.WRITE, e);
        } finally {
            entry.releaseBody();
            if (!isKept) {
                removeKey(index, save.name().keyId());
            }
        }
    }

    /** Returns false if the entry is skipped or deferred. */
    private boolean write(FileIndex index, WriteQueue.Save save) throws IOException {
        EntryName name = save.name();
        CachedBody body = save.entry().body();
        byte[] metadata = EntryFormat.encode(save.entry());
        long bytes = volume.inBlocks(EntryFormat.fileBytes(save.entry().bodyBytes(), metadata));
        if (isWritePaused || bytes > maxBytes || metadata.length > DiskLimits.METADATA_BYTES) {
            health.skippedWrites.increment();
            return false;
        }
        long now = environment.nowNanos();
        IndexedFile old = index.peek(name.keyId());
        if (old != null && old.name().equals(name) && body != null && body.length() >= DiskLimits.LARGE_BODY_BYTES) {
            if (replaceMetadata(name, metadata, body)) {
                index.put(new IndexedFile(name, bytes, old.rewritableAtNanos()));
                return true;
            }
            if (!isFlushing && old.rewritableAtNanos() - now > 0) {
                // In this order, because a deferred save no longer hides the file.
                removeKey(index, name.keyId());
                queue.defer(save, old.rewritableAtNanos());
                return false;
            }
        }
        if (!hasRoomFor(bytes)) {
            health.skippedWrites.increment();
            return false;
        }
        // The older file goes first: it must not survive a crash, and ext4 flushes a file that is renamed over another.
        deleteFileOf(index, name.keyId());
        TierDirectory.create(
                directory.shard(EntryName.shard(name.keyId())),
                name.text(),
                file -> EntryFormat.write(file, purges.epoch(), metadata, body));
        undeleted.remove(name);
        index.put(new IndexedFile(name, bytes, now + DiskLimits.REWRITE_NANOS));
        health.writes.increment();
        health.clear(Problem.WRITE);
        return true;
    }

    private boolean replaceMetadata(EntryName name, byte[] metadata, CachedBody body) throws IOException {
        try (FileChannel file =
                FileChannel.open(directory.file(name), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return EntryFormat.replaceMetadata(file, purges.epoch(), metadata, body);
        } catch (NoSuchFileException | DamagedFileException _) {
            return false;
        }
    }

    void removeKey(FileIndex index, long keyId) {
        deleteFileOf(index, keyId);
        index.remove(keyId);
    }

    private void removeUrl(FileIndex index, long urlId) {
        index.banUrl(urlId);
        for (EntryName name : index.filesOfUrl(urlId)) {
            if (index.contains(name)) {
                index.remove(name.keyId());
            }
            deleteOrBan(index, name);
        }
    }

    private void deleteFileOf(FileIndex index, long keyId) {
        IndexedFile indexed = index.peek(keyId);
        if (indexed != null) {
            deleteOrBan(index, indexed.name());
        } else if (index.mayHaveUnindexed(keyId)) {
            try {
                EntryName name = directory.find(keyId);
                if (name != null) {
                    deleteOrBan(index, name);
                }
            } catch (IOException e) {
                index.banKey(keyId);
                health.fail(Problem.READ, e);
            }
        }
    }

    private void deleteOrBan(FileIndex index, EntryName name) {
        if (!delete(name)) {
            index.banKey(name.keyId());
        }
    }

    private boolean delete(EntryName name) {
        try {
            Files.deleteIfExists(directory.file(name));
            return true;
        } catch (IOException e) {
            if (undeleted.size() < DiskLimits.PENDING_REMOVALS) {
                undeleted.add(name);
            }
            health.fail(Problem.WRITE, e);
            return false;
        }
    }

    /** Deletes some of the evicted files. Returns whether there may be more. */
    boolean deleteEvicted(FileIndex index) {
        for (int i = 0; i < DELETE_BATCH; i++) {
            EntryName name = index.pollEvicted();
            if (name == null) {
                return false;
            }
            deleteOrBan(index, name);
            health.evictions.increment();
        }
        return true;
    }

    /** Indexes one shard. Returns whether it should be called again. */
    boolean scan(FileIndex index) {
        if (index.isComplete() || isScanPaused) {
            return false;
        }
        Path shard = directory.shard(index.nextShard());
        try {
            for (String text : TierDirectory.list(shard)) {
                EntryName name = EntryName.parse(text);
                if (name != null && EntryName.shard(name.keyId()) == index.nextShard()) {
                    add(index, name, shard.resolve(text));
                } else if (TierDirectory.isTemporary(text)) {
                    deleteTemporary(shard.resolve(text));
                }
            }
        } catch (IOException e) {
            isScanPaused = true;
            health.fail(Problem.READ, e);
            return false;
        }
        index.completeShard();
        return !index.isComplete();
    }

    private void add(FileIndex index, EntryName name, Path file) {
        if (index.contains(name)) {
            return;
        }
        if (index.isBanned(name) || index.peek(name.keyId()) != null) {
            delete(name);
            return;
        }
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (attributes.isRegularFile()) {
                index.put(new IndexedFile(name, volume.inBlocks(attributes.size()), environment.nowNanos()));
            }
        } catch (IOException _) {
            delete(name);
        }
    }

    private void deleteTemporary(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            health.fail(Problem.WRITE, e);
        }
    }

    private boolean hasRoomFor(long bytes) throws IOException {
        long reserve = volume.reserveBytes();
        // Some file systems report no size.
        long left = reserve == 0 ? 0 : volume.free().bytes() - bytes;
        // The room that evictions make does not end the problem.
        if (left >= 2 * reserve) {
            health.clear(Problem.LOW_SPACE);
        }
        if (left >= reserve) {
            return true;
        }
        isFreeing = true;
        health.raise(
                Problem.LOW_SPACE,
                "is on a file system that is almost full. The cache evicts files and skips writes to keep "
                        + UnitText.size(Math.ceilDiv(reserve, MIB) * MIB)
                        + " free. Free some space, or lower cache.disk.");
        return false;
    }

    /** Evicts some files if the file system is almost full. Returns whether it should be called again. */
    boolean freeSpace(FileIndex index) {
        if (!isFreeing) {
            return false;
        }
        long missing;
        try {
            // Beyond the reserve, so that the next writes have room.
            missing = volume.reserveBytes() * 3 / 2 - volume.free().bytes();
        } catch (IOException e) {
            health.fail(Problem.READ, e);
            missing = 0;
        }
        for (IndexedFile file : index.coldest(DELETE_BATCH)) {
            if (missing > 0) {
                removeKey(index, file.name().keyId());
                health.evictions.increment();
                missing -= file.bytes();
            }
        }
        isFreeing = missing > 0 && index.files() > 0;
        return isFreeing;
    }

    /** Retries what has failed, and checks the free space, which other programs may have taken. */
    void maintain(FileIndex index) throws IOException {
        isWritePaused = false;
        isScanPaused = false;
        for (int left = Math.min(undeleted.size(), DELETE_BATCH); left > 0; left--) {
            EntryName name = undeleted.removeFirst();
            if (!index.contains(name) && !delete(name)) {
                break;
            }
        }
        hasRoomFor(0);
    }
}
