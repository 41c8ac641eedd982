package io.headgate.cache.disk;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy;
import com.github.benmanes.caffeine.cache.RemovalCause;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The files of a tier by key and by URL. Caffeine decides which of them to keep. Only the writer changes the index, and
 * any thread may read it.
 *
 * <p>The shards are indexed in order. A file in a later shard may be served although it is not in the index, unless its
 * key or URL has been banned.
 */
final class FileIndex {
    /** Caffeine's weights are of type {@code int}. */
    private static final int WEIGHT_BYTES = 512;

    /** @param bytes in whole blocks */
    record IndexedFile(EntryName name, long bytes, long rewritableAtNanos) {}

    private final boolean trustsUnindexed;
    private final Cache<Long, IndexedFile> byKey;
    private final Policy.Eviction<Long, IndexedFile> eviction;
    private final NavigableSet<EntryName> byUrl = new ConcurrentSkipListSet<>();
    private final Queue<IndexedFile> evicted = new ConcurrentLinkedQueue<>();
    private final Set<Long> bannedKeys = ConcurrentHashMap.newKeySet();
    private final Set<Long> bannedUrls = ConcurrentHashMap.newKeySet();

    private volatile int indexedShards;
    private volatile long bytes;

    /** Bounds the number of files: each counts as at least this large. */
    private volatile long minFileBytes;

    /** @param trustsUnindexed false to delete all files that exist, instead of indexing them */
    FileIndex(boolean trustsUnindexed) {
        this.trustsUnindexed = trustsUnindexed;
        byKey = Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumWeight(0)
                .<Long, IndexedFile>weigher((_, file) -> (int)
                        Math.min(Integer.MAX_VALUE, Math.ceilDiv(Math.max(file.bytes(), minFileBytes), WEIGHT_BYTES)))
                .<Long, IndexedFile>evictionListener(this::onEviction)
                .build();
        eviction = byKey.policy().eviction().orElseThrow();
    }

    private void onEviction(@Nullable Long keyId, @Nullable IndexedFile file, RemovalCause cause) {
        if (file != null) {
            evicted.add(file);
        }
    }

    /** Returns a key's file without counting a use. */
    @Nullable
    IndexedFile peek(long keyId) {
        return byKey.policy().getIfPresentQuietly(keyId);
    }

    /** Returns a key's file, and counts a use. */
    @Nullable
    IndexedFile use(long keyId) {
        return byKey.getIfPresent(keyId);
    }

    boolean contains(EntryName name) {
        IndexedFile file = peek(name.keyId());
        return file != null && file.name().equals(name);
    }

    /** Returns whether the key may have a valid file that is not in the index. Ask this before {@link #peek}. */
    boolean mayHaveUnindexed(long keyId) {
        return trustsUnindexed && EntryName.shard(keyId) >= indexedShards && !bannedKeys.contains(keyId);
    }

    /** Returns whether a file that is not in the index has been removed, and only awaits its deletion. */
    boolean isBanned(EntryName name) {
        return !trustsUnindexed || bannedKeys.contains(name.keyId()) || bannedUrls.contains(name.urlId());
    }

    boolean isComplete() {
        return indexedShards == EntryName.SHARDS;
    }

    /** Returns whether files remain that are all to be deleted. */
    boolean isDiscarding() {
        return !trustsUnindexed && !isComplete();
    }

    int nextShard() {
        return indexedShards;
    }

    boolean hasUrl(long urlId) {
        EntryName first = byUrl.ceiling(new EntryName(Long.MIN_VALUE, urlId));
        return first != null && first.urlId() == urlId;
    }

    List<EntryName> filesOfUrl(long urlId) {
        return List.copyOf(
                byUrl.subSet(new EntryName(Long.MIN_VALUE, urlId), true, new EntryName(Long.MAX_VALUE, urlId), true));
    }

    /** Returns an iterator that remains valid while the index changes. */
    Iterator<EntryName> names() {
        return byUrl.iterator();
    }

    List<Long> bannedKeys() {
        return List.copyOf(bannedKeys);
    }

    List<Long> bannedUrls() {
        return List.copyOf(bannedUrls);
    }

    int bans() {
        return bannedKeys.size() + bannedUrls.size();
    }

    long files() {
        return byKey.estimatedSize();
    }

    long bytes() {
        return bytes;
    }

    /** Adds a file. It inherits the rank of its key's earlier file. This may evict files, even the new one. */
    void put(IndexedFile file) {
        byUrl.add(file.name());
        IndexedFile replaced = byKey.asMap().put(file.name().keyId(), file);
        bytes = bytes() + file.bytes();
        if (replaced != null) {
            forget(replaced);
        }
    }

    void remove(long keyId) {
        IndexedFile removed = byKey.asMap().remove(keyId);
        if (removed != null) {
            forget(removed);
        }
    }

    /** Returns a file that has been evicted and must be deleted, or null. */
    @Nullable
    EntryName pollEvicted() {
        for (IndexedFile file = evicted.poll(); file != null; file = evicted.poll()) {
            forget(file);
            if (!contains(file.name())) {
                return file.name();
            }
        }
        return null;
    }

    private void forget(IndexedFile file) {
        bytes = bytes() - file.bytes();
        if (!contains(file.name())) {
            byUrl.remove(file.name());
        }
    }

    /** Returns the files that would be evicted next. */
    List<IndexedFile> coldest(int count) {
        return List.copyOf(eviction.coldest(count).values());
    }

    void banKey(long keyId) {
        if (trustsUnindexed && !isComplete()) {
            bannedKeys.add(keyId);
        }
    }

    void banUrl(long urlId) {
        if (trustsUnindexed && !isComplete()) {
            bannedUrls.add(urlId);
        }
    }

    /** Records that each file of {@link #nextShard} has been added or deleted. */
    void completeShard() {
        indexedShards = nextShard() + 1;
        if (isComplete()) {
            bannedKeys.clear();
            bannedUrls.clear();
        }
    }

    void resize(long maxBytes, long maxFiles) {
        long maxWeight = maxBytes / WEIGHT_BYTES;
        long least = Math.ceilDiv(maxBytes, maxFiles);
        if (maxWeight == eviction.getMaximum() && least == minFileBytes) {
            return;
        }
        // The bound must not be lower than both the old and the new one while the files are weighed again.
        eviction.setMaximum(Math.max(maxWeight, eviction.getMaximum()));
        minFileBytes = least;
        byKey.asMap().replaceAll((_, file) -> file);
        eviction.setMaximum(maxWeight);
    }
}
