package io.headgate.cache.disk;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes that the files do not have yet: the latest of each key and URL, in order. A change stays here until the
 * writer has completed it, and hides the files that it affects. Guarded by {@code this}; performs no I/O.
 *
 * <p>The queue also holds the current index, because it replaces both when more removals wait than it may remember.
 */
final class WriteQueue {
    /** The heap that a queued entry needs besides its head and key. */
    private static final int SAVE_OVERHEAD_BYTES = 512;

    enum Scope {
        KEY,
        URL
    }

    record Target(Scope scope, long id) {
        static Target key(long id) {
            return new Target(Scope.KEY, id);
        }

        static Target url(long id) {
            return new Target(Scope.URL, id);
        }
    }

    sealed interface Change {
        Target target();

        /** Distinguishes changes, and increases from each to the next. */
        long sequence();
    }

    record Removal(Target target, long sequence) implements Change {}

    /** Holds a reference to the entry's body. */
    record Save(EntryName name, DiskEntry entry, BooleanSupplier isValid, long bytes, long sequence) implements Change {
        @Override
        public Target target() {
            return Target.key(name.keyId());
        }
    }

    private record Deferred(Save save, long untilNanos) {}

    /** A file that is being read. A change of its key or URL cancels the read. */
    static final class FileRead {
        private final EntryName name;

        private FileRead(EntryName name) {
            this.name = name;
        }
    }

    private final SequencedMap<Target, Change> ready = new LinkedHashMap<>();

    /** Saves that wait until their key may be written again. Such a key has no file and no other change. */
    private final SequencedMap<Long, Deferred> deferred = new LinkedHashMap<>();

    private final Map<Long, Integer> savesByUrl = new HashMap<>();
    private final Set<FileRead> reads = new HashSet<>();
    private final SequencedSet<String> unannounced = new LinkedHashSet<>();
    private final TierHealth health;

    private volatile FileIndex index = new FileIndex(/* trustsUnindexed= */ true);

    private long sequence;
    private long savedBytes;
    private int removals;
    private long unannouncedBytes;
    private boolean hasLostAnnouncements;

    WriteQueue(TierHealth health) {
        this.health = health;
    }

    FileIndex index() {
        return index;
    }

    /**
     * Queues an entry, or else the removal of its key.
     *
     * @param maxBytes the bound of all queued entries, which a single one may exceed; 0 to queue none
     */
    synchronized void save(EntryName name, DiskEntry entry, BooleanSupplier isValid, long maxBytes) {
        long bytes = entry.bodyBytes()
                + entry.key().bytes().length
                + (entry.head() == null ? 0 : entry.head().lines().length)
                + SAVE_OVERHEAD_BYTES;
        Deferred earlier = deferred.get(name.keyId());
        boolean hadChange = withdraw(Target.key(name.keyId()));
        while (savedBytes + bytes > maxBytes && !deferred.isEmpty()) {
            withdraw(Target.key(deferred.firstEntry().getKey()));
            health.skippedWrites.increment();
        }
        if (maxBytes == 0 || (savedBytes > 0 && savedBytes + bytes > maxBytes)) {
            health.skippedWrites.increment();
            removeKey(name.keyId(), hadChange);
            return;
        }
        entry.retainBody();
        var save = new Save(name, entry, isValid, bytes, ++sequence);
        savedBytes += bytes;
        savesByUrl.merge(name.urlId(), 1, Integer::sum);
        if (earlier == null) {
            ready.put(save.target(), save);
        } else {
            deferred.put(name.keyId(), new Deferred(save, earlier.untilNanos()));
        }
    }

    synchronized void removeKey(long keyId) {
        removeKey(keyId, withdraw(Target.key(keyId)));
    }

    private void removeKey(long keyId, boolean hadChange) {
        if (hadChange || index.mayHaveUnindexed(keyId) || index.peek(keyId) != null) {
            addRemoval(Target.key(keyId));
        }
    }

    synchronized void removeUrl(long urlId) {
        boolean hadChange = withdraw(Target.url(urlId));
        if (savesByUrl.containsKey(urlId)) {
            deferred.values().stream()
                    .map(Deferred::save)
                    .filter(save -> save.name().urlId() == urlId)
                    .toList()
                    .forEach(save -> withdraw(save.target()));
        }
        if (hadChange || savesByUrl.containsKey(urlId) || !index.isComplete() || index.hasUrl(urlId)) {
            addRemoval(Target.url(urlId));
        }
    }

    private void addRemoval(Target target) {
        if (removals >= DiskLimits.PENDING_REMOVALS) {
            removeAll();
        } else {
            ready.put(target, new Removal(target, ++sequence));
            removals++;
        }
    }

    /** Drops all changes, and starts an index that deletes every existing file. */
    synchronized void removeAll() {
        index = new FileIndex(/* trustsUnindexed= */ false);
        clear();
    }

    private void clear() {
        ready.values().forEach(this::forget);
        ready.clear();
        deferred.values().forEach(waiting -> forget(waiting.save()));
        deferred.clear();
        reads.clear();
    }

    /** Cancels the target's reads and drops its change. Returns whether that change had still to reach the files. */
    private boolean withdraw(Target target) {
        reads.removeIf(read -> target.id() == (target.scope() == Scope.KEY ? read.name.keyId() : read.name.urlId()));
        Deferred waiting = target.scope() == Scope.KEY ? deferred.remove(target.id()) : null;
        Change change = waiting == null ? ready.remove(target) : waiting.save();
        if (change != null) {
            forget(change);
        }
        return change != null && waiting == null;
    }

    private void forget(Change change) {
        switch (change) {
            case Removal _ -> removals--;
            case Save save -> {
                savedBytes -= save.bytes();
                savesByUrl.computeIfPresent(save.name().urlId(), (_, count) -> count == 1 ? null : count - 1);
                save.entry().releaseBody();
            }
        }
    }

    /** Replaces each queued entry by the removal of its key, so that no body waits for a disk that is unavailable. */
    synchronized void skipSaves() {
        resumeAll();
        for (Change change : List.copyOf(ready.values())) {
            if (change instanceof Save save) {
                health.skippedWrites.increment();
                removeKey(save.name().keyId());
            }
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Readers

    synchronized boolean mayContain(long keyId) {
        if (queuedSave(keyId) != null) {
            return true;
        }
        boolean mayBeUnindexed = index.mayHaveUnindexed(keyId);
        FileIndex.IndexedFile file = index.peek(keyId);
        return file == null ? mayBeUnindexed && !ready.containsKey(Target.key(keyId)) : !isHidden(file.name());
    }

    /** Returns the key's queued entry with another reference to its body, or null. */
    synchronized @Nullable Save retainSave(long keyId) {
        Save save = queuedSave(keyId);
        if (save != null) {
            save.entry().retainBody();
        }
        return save;
    }

    private @Nullable Save queuedSave(long keyId) {
        Deferred waiting = deferred.get(keyId);
        Change change = waiting == null ? ready.get(Target.key(keyId)) : waiting.save();
        return change instanceof Save save && !isRemoved(save) ? save : null;
    }

    private boolean isRemoved(Save save) {
        Change removal = ready.get(Target.url(save.name().urlId()));
        return removal != null && removal.sequence() > save.sequence();
    }

    private boolean isHidden(EntryName name) {
        return ready.containsKey(Target.key(name.keyId())) || ready.containsKey(Target.url(name.urlId()));
    }

    /** Returns null if the file must not be served. */
    synchronized @Nullable FileRead beginRead(EntryName name) {
        boolean mayBeUnindexed = !index.isBanned(name) && index.mayHaveUnindexed(name.keyId());
        if (isHidden(name) || !(mayBeUnindexed || index.contains(name))) {
            return null;
        }
        var read = new FileRead(name);
        reads.add(read);
        return read;
    }

    /** Returns false if the entry has changed since {@link #beginRead}. */
    synchronized boolean endRead(FileRead read) {
        return reads.remove(read);
    }

    /** Like {@link #endRead}, and removes the file unless the entry has changed. */
    synchronized boolean endReadAndRemove(FileRead read) {
        boolean isCurrent = reads.remove(read);
        if (isCurrent) {
            removeKey(read.name.keyId());
        }
        return isCurrent;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The writer

    /**
     * Returns the oldest change. A save has another reference to its body.
     *
     * @return null if there is none, or if the writer's index has been replaced
     */
    synchronized @Nullable Change next(FileIndex expected) {
        Change change = ready.isEmpty() || !expected.equals(index)
                ? null
                : ready.firstEntry().getValue();
        if (change instanceof Save save) {
            save.entry().retainBody();
        }
        return change;
    }

    synchronized void complete(Change change) {
        if (isCurrent(change)) {
            ready.remove(change.target());
            forget(change);
        }
    }

    /** Sets a save aside. The writer has deleted the file of its key. */
    synchronized void defer(Save save, long untilNanos) {
        if (isCurrent(save) && !isRemoved(save)) {
            ready.remove(save.target());
            deferred.put(save.name().keyId(), new Deferred(save, untilNanos));
        }
    }

    private boolean isCurrent(Change change) {
        Change queued = ready.get(change.target());
        return queued != null && queued.sequence() == change.sequence();
    }

    /** Queues the deferred saves that are due. */
    synchronized void resume(long nowNanos) {
        for (Deferred waiting : List.copyOf(deferred.values())) {
            if (waiting.untilNanos() - nowNanos <= 0) {
                deferred.remove(waiting.save().name().keyId());
                ready.put(waiting.save().target(), waiting.save());
            }
        }
    }

    synchronized void resumeAll() {
        deferred.values().forEach(waiting -> ready.put(waiting.save().target(), waiting.save()));
        deferred.clear();
    }

    synchronized boolean hasChanges() {
        return !ready.isEmpty();
    }

    synchronized int changes() {
        return ready.size();
    }

    synchronized boolean hasRemovals() {
        return removals > 0;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Other processes

    /** Adds a URL to the next notice. */
    synchronized void announce(String url) {
        if (unannouncedBytes + url.length() > DiskLimits.NOTICE_BYTES) {
            hasLostAnnouncements = true;
        } else if (unannounced.add(url)) {
            unannouncedBytes += url.length() + Long.BYTES;
        }
    }

    synchronized RemovalNotice takeAnnouncements() {
        var notice = new RemovalNotice(hasLostAnnouncements, List.of(), List.of(), List.copyOf(unannounced));
        unannounced.clear();
        unannouncedBytes = 0;
        hasLostAnnouncements = false;
        return notice;
    }

    /** Drops all changes and the index, and returns the removals that the files still lack. */
    synchronized RemovalNotice takeUnfinished() {
        List<Long> keyIds = new ArrayList<>(index.bannedKeys());
        List<Long> urlIds = new ArrayList<>(index.bannedUrls());
        ready.keySet().forEach(target -> (target.scope() == Scope.KEY ? keyIds : urlIds).add(target.id()));
        var notice = new RemovalNotice(index.isDiscarding(), keyIds, urlIds, List.of());
        index = new FileIndex(/* trustsUnindexed= */ true);
        clear();
        return notice;
    }
}
