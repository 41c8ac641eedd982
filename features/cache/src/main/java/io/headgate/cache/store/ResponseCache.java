package io.headgate.cache.store;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.headgate.cache.disk.DiskEntry;
import io.headgate.cache.disk.DiskTier;
import io.headgate.cache.memory.BodyMemory;
import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.memory.CachedBody;
import io.headgate.cache.policy.StoredHead;
import io.headgate.cache.purge.PurgeLog;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cache of one node, which all routes and workers share. Thread-safe; a lookup takes no lock. */
public final class ResponseCache {
    /** This fraction of the budget is left for bodies that are arriving, so that most are admitted on their merits. */
    private static final int HEADROOM_DIVISOR = 16;

    /** The collector needs about as much free space as an entry retains. */
    private static final int HEAP_FACTOR = 2;

    /** Metadata may take this fraction of the heap. */
    private static final int HEAP_DIVISOR = 4;

    /** Fetches that no client waits for. Their number would otherwise not be bounded by that of connections. */
    private static final int MAX_BACKGROUND_FETCHES = 256;

    private static final int SWEPT_PER_CALL = 10_000;

    private final PurgeLog purges;
    private final InstantSource clock;
    private final long maxHeapBytes;
    private final BodyMemory memory;
    private final Cache<CacheKey, CacheEntry> entries;
    private final Policy.Eviction<CacheKey, CacheEntry> eviction;

    /** A resource is dropped with its last entry. */
    private final Cache<String, CachedResource> resources =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    private final ConcurrentMap<CacheKey, Fill> fetches = new ConcurrentHashMap<>();
    private final ConcurrentMap<CacheKey, Fill> loads = new ConcurrentHashMap<>();
    private final AtomicInteger backgroundFetches = new AtomicInteger();
    private final LongAdder responses = new LongAdder();
    private final LongAdder evictions = new LongAdder();

    private volatile long maxEntryBytes;
    private volatile @Nullable DiskTier disk;
    private volatile long retiredAtNanos;
    private volatile boolean isRetiring;

    /** Confined to the thread that calls {@link #maintain}. */
    private Iterator<CacheEntry> sweep = Collections.emptyIterator();

    public ResponseCache(long memoryBytes, long maxEntryBytes, PurgeLog purges, InstantSource clock) {
        this(memoryBytes, maxEntryBytes, purges, clock, Runtime.getRuntime().maxMemory());
    }

    ResponseCache(long memoryBytes, long maxEntryBytes, PurgeLog purges, InstantSource clock, long maxHeapBytes) {
        this.maxHeapBytes = maxHeapBytes;
        this.purges = purges;
        this.clock = clock;
        memory = new BodyMemory(memoryBytes);
        entries = Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumWeight(0)
                .weigher((CacheKey _, CacheEntry entry) -> weight(entry))
                .removalListener(this::removed)
                .build();
        eviction = entries.policy().eviction().orElseThrow();
        resize(memoryBytes, maxEntryBytes);
        memory.reclaimBy(this::evict);
    }

    public void resize(long memoryBytes, long entryBytes) {
        maxEntryBytes = entryBytes;
        memory.resize(memoryBytes);
        eviction.setMaximum(memoryBytes - memoryBytes / HEADROOM_DIVISOR);
    }

    /** Sets the disk tier, which the caller closes; null for none. */
    public void useDisk(@Nullable DiskTier tier) {
        disk = tier;
        if (tier != null) {
            tier.onRemovedElsewhere(this::forget);
        }
    }

    /** Makes all entries invalid for good from a time on, after which another process acknowledges purges. */
    public void retireAt(long nanos) {
        retiredAtNanos = nanos;
        isRetiring = true;
    }

    public boolean isRetiring() {
        return isRetiring;
    }

    public boolean isRetired() {
        return isRetiring && System.nanoTime() - retiredAtNanos >= 0;
    }

    public BodyMemory memory() {
        return memory;
    }

    public long maxEntryBytes() {
        return maxEntryBytes;
    }

    public long nowMillis() {
        return clock.millis();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Entries.

    /** Returns the valid entry in memory, or null. Its body can be freed at any time, unless it is retained. */
    public @Nullable CacheEntry get(CacheKey key) {
        CacheEntry entry = entries.getIfPresent(key);
        if (entry instanceof VaryMarker) {
            // Its variants cannot be found on disk without it.
            entry.served();
        }
        if (entry == null || isValid(entry)) {
            return entry;
        }
        entries.asMap().remove(key, entry);
        return null;
    }

    /** Returns whether neither a purge nor a change of its resource applies to an entry. */
    public boolean isValid(CacheEntry entry) {
        Provenance provenance = entry.provenance();
        if (isRetired() || provenance.resource().hasChanged()) {
            return false;
        }
        long sequence = purges.sequence();
        if (entry.checkedSequence != sequence) {
            if (purges.isPurged(provenance.url(), entry.tags(), provenance.purgeSequence())) {
                return false;
            }
            entry.checkedSequence = sequence;
        }
        return true;
    }

    /** Returns the provenance of a request that is about to be sent. */
    public Provenance provenance(String url, String pool) {
        return new Provenance(resources.get(url, CachedResource::new), pool, purges.sequence(), clock.millis());
    }

    /** Stores a complete response, unless it is invalid or one from a later request is stored. Retains its body. */
    public void store(StoredResponse response) {
        DiskTier tier = disk;
        if (put(response, old -> isSupersededBy(old, response)) && tier != null) {
            save(tier, response);
        }
    }

    private boolean isSupersededBy(CacheEntry old, StoredResponse response) {
        long storedMillis = old.provenance().requestMillis();
        return !(old instanceof StoredResponse)
                || storedMillis <= response.provenance().requestMillis()
                || storedMillis > clock.millis() // the clock has been set back
                || !isValid(old);
    }

    /** Like {@link #isValid}, but a retired cache still completes its writes. */
    private boolean isCurrent(Provenance provenance, List<String> tags) {
        return !provenance.resource().hasChanged()
                && !purges.isPurged(provenance.url(), tags, provenance.purgeSequence());
    }

    /** Saves a response, whose body the caller has retained, or a marker. */
    private void save(DiskTier tier, CacheEntry entry) {
        Provenance provenance = entry.provenance();
        StoredHead head = entry instanceof StoredResponse response ? response.head() : null;
        tier.save(
                new DiskEntry(
                        entry.key(), provenance.url(), provenance.purgeSequence(), vary(entry), head, entry.body()),
                () -> isCurrent(provenance, entry.tags()));
        CacheEntry latest = entries.policy().getIfPresentQuietly(entry.key());
        if (latest != null && !latest.equals(entry)) {
            // Another thread has replaced it, and may have reached the disk tier first.
            tier.remove(entry.key());
        }
    }

    private static List<String> vary(CacheEntry entry) {
        return switch (entry) {
            case StoredResponse response -> response.head().vary();
            case VaryMarker marker -> marker.names();
            case PassMarker _, EncodedBody _ -> List.of();
        };
    }

    /** Records that the responses for {@code key} vary by these headers. */
    public void markVarying(CacheKey key, Provenance provenance, List<String> names) {
        var marker = new VaryMarker(key, provenance, names);
        boolean isNew = put(
                marker, old -> !(old instanceof VaryMarker same && same.names().equals(names) && isValid(old)));
        DiskTier tier = disk;
        if (isNew && tier != null) {
            save(tier, marker);
        }
    }

    /**
     * Records a response that was not stored.
     *
     * @param outdated the entry that the response replaces, or null. Any other one stays: the response may be private
     *     to one client
     */
    public void markNotStored(PassMarker marker, @Nullable StoredResponse outdated) {
        DiskTier tier = disk;
        if (put(marker, old -> old instanceof PassMarker || old.equals(outdated)) && outdated != null && tier != null) {
            tier.remove(marker.key());
        }
    }

    /** Returns the compressed body of a response with a reference for the caller, or null. */
    public @Nullable CachedBody encoded(StoredResponse response, String encoder) {
        CacheEntry entry = entries.getIfPresent(EncodedBody.keyOf(response, encoder));
        CachedBody body = entry == null ? null : entry.body();
        return body != null && body.tryRetain() ? body : null;
    }

    /** Stores and retains the compressed body of a response. */
    public void storeEncoded(StoredResponse response, String encoder, CachedBody output) {
        put(new EncodedBody(response, encoder, output), _ -> false);
    }

    private boolean put(CacheEntry entry, Predicate<CacheEntry> replaces) {
        if (!isValid(entry)) {
            return false;
        }
        count(entry, 1);
        CacheEntry present = entries.asMap().merge(entry.key(), entry, (old, _) -> replaces.test(old) ? entry : old);
        if (!entry.equals(present)) {
            count(entry, -1);
        }
        return entry.equals(present);
    }

    /** Takes, or with -1 returns, all that an entry in memory holds. */
    private void count(CacheEntry entry, int sign) {
        memory.charge((long) sign * HEAP_FACTOR * entry.heapBytes());
        if (entry instanceof StoredResponse) {
            responses.add(sign);
        }
        CachedBody body = entry.body();
        if (body != null && sign > 0) {
            body.retain();
        } else if (body != null) {
            body.release();
        }
    }

    private void removed(@Nullable CacheKey unused, @Nullable CacheEntry entry, RemovalCause cause) {
        if (entry != null) {
            count(entry, -1);
        }
        if (entry instanceof StoredResponse && cause.wasEvicted()) {
            evictions.increment();
        }
    }

    private static long footprint(CacheEntry entry) {
        CachedBody body = entry.body();
        return (long) HEAP_FACTOR * entry.heapBytes() + (body == null ? 0 : body.footprint());
    }

    /** Returns the footprint, or more if a cache full of such entries would take too much of the heap. */
    private int weight(CacheEntry entry) {
        double budgetPerHeapByte = (double) memory.maxBytes() * HEAP_DIVISOR / maxHeapBytes;
        return (int) Math.max((double) footprint(entry), entry.heapBytes() * budgetPerHeapByte);
    }

    /** Evicts the least valuable entries. Half of the budget stays with entries, however slowly clients read. */
    private void evict(long bytes) {
        if (eviction.weightedSize().orElse(0) - bytes < eviction.getMaximum() / 2) {
            return;
        }
        for (CacheEntry entry : eviction.coldest(all -> first(all, bytes))) {
            if (entries.asMap().remove(entry.key(), entry) && entry instanceof StoredResponse) {
                evictions.increment();
            }
        }
    }

    private static List<CacheEntry> first(Stream<Policy.CacheEntry<CacheKey, CacheEntry>> all, long bytes) {
        List<CacheEntry> taken = new ArrayList<>();
        Iterator<Policy.CacheEntry<CacheKey, CacheEntry>> next = all.iterator();
        for (long left = bytes; left > 0 && next.hasNext(); left -= footprint(taken.getLast())) {
            taken.add(next.next().getValue());
        }
        return taken;
    }

    /** Invalidates all entries and fetches of a URL, because a request has changed its resource. */
    public void invalidate(String url) {
        forget(url);
        DiskTier tier = disk;
        if (tier != null) {
            tier.removeUrl(url);
            // A load may have begun between the two.
            forget(url);
        }
    }

    private void forget(String url) {
        resources.asMap().computeIfPresent(url, (_, resource) -> {
            resource.changed();
            return null;
        });
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Fills.

    /** Returns the fetch in flight for a key, or null if there is none whose response could be used. */
    public @Nullable Fill fetchOf(CacheKey key) {
        Fill fill = fetches.get(key);
        if (fill == null) {
            return null;
        }
        StoredResponse response = fill.response();
        if (isCurrent(fill.provenance(), response == null ? List.of() : response.tags())) {
            return fill;
        }
        fetches.remove(key, fill);
        return null;
    }

    /** Registers a fetch, which the caller must end. Returns null if the key has one. */
    public @Nullable Fill tryBeginFetch(CacheKey key, Provenance provenance, long deadlineNanos) {
        var fill = new Fill(fetches, key, provenance, deadlineNanos);
        return fetches.putIfAbsent(key, fill) == null ? fill : null;
    }

    /** Counts a fetch without a client. Returns false if there are too many. */
    public boolean tryBeginBackgroundFetch() {
        if (backgroundFetches.incrementAndGet() <= MAX_BACKGROUND_FETCHES) {
            return true;
        }
        endBackgroundFetch();
        return false;
    }

    public void endBackgroundFetch() {
        backgroundFetches.decrementAndGet();
    }

    public boolean mayBeOnDisk(CacheKey key) {
        DiskTier tier = disk;
        return tier != null && tier.mayContain(key);
    }

    /**
     * Has {@code waiter} called, as by {@link Fill#await}, when a key has been read from disk into memory, or has been
     * found not to be there. Concurrent requests share one read.
     */
    public void load(CacheKey key, String url, String pool, Consumer<Fill.Result> waiter) {
        var fill = new Fill(loads, key, provenance(url, pool), /* deadlineNanos= */ 0);
        Fill running = loads.putIfAbsent(key, fill);
        (running == null ? fill : running).await(waiter);
        DiskTier tier = disk;
        if (running == null && tier == null) {
            fill.end(Fill.Result.None.INTERRUPTED);
        } else if (running == null && tier != null) {
            tier.load(key, read -> loaded(read, fill));
        }
    }

    private void loaded(@Nullable DiskEntry read, Fill fill) {
        if (read == null) {
            fill.end(Fill.Result.None.INTERRUPTED);
            return;
        }
        StoredHead head = read.head();
        CachedBody body = read.body();
        Provenance request = fill.provenance();
        long fetchedMillis = head == null ? 0 : head.freshness().bornAtMillis();
        var provenance = new Provenance(request.resource(), request.pool(), read.purgeSequence(), fetchedMillis);
        if (head == null || body == null) {
            put(new VaryMarker(read.key(), provenance, read.vary()), _ -> false);
            fill.end(Fill.Result.None.INTERRUPTED);
            return;
        }
        try {
            var response = new StoredResponse(read.key(), provenance, head, body);
            put(response, _ -> false);
            fill.end(new Fill.Result.Response(response));
        } finally {
            body.release();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Maintenance and status.

    /** Frees some of the entries that have no further use. One thread at a time calls it. */
    public void maintain() {
        if (!sweep.hasNext()) {
            sweep = entries.asMap().values().iterator();
        }
        long nowMillis = clock.millis();
        DiskTier tier = disk;
        for (int i = 0; i < SWEPT_PER_CALL && sweep.hasNext(); i++) {
            CacheEntry entry = sweep.next();
            if (entry.isObsolete(nowMillis) || !isValid(entry)) {
                entries.asMap().remove(entry.key(), entry);
            } else if (tier != null && entry.takeWasServed()) {
                keepOnDisk(tier, entry);
            }
        }
        entries.cleanUp();
        resources.cleanUp();
        memory.trim();
    }

    /** Saves a response or marker in use again if the disk tier has skipped or evicted it. */
    private void keepOnDisk(DiskTier tier, CacheEntry entry) {
        if (tier.touch(entry.key())) {
            return;
        }
        CachedBody body = entry.body();
        if (body == null) {
            save(tier, entry);
        } else if (body.tryRetain()) {
            save(tier, entry);
            body.release();
        }
    }

    /** Empties the memory tier. */
    public void clear() {
        entries.invalidateAll();
    }

    /** Returns whether the cache is full with much of its budget unused, because the heap bounds its entries. */
    public boolean isBoundByHeap() {
        return eviction.weightedSize().orElse(0) > eviction.getMaximum() / 10 * 9
                && memory.usedBytes() < memory.maxBytes() / 4 * 3;
    }

    public CacheStats stats() {
        return new CacheStats(
                responses.sum(), memory.usedBytes(), memory.maxBytes(), maxEntryBytes, evictions.sum(), fetches.size());
    }

    /** Returns what the memory tier knows about a {@code CacheUrl}. Visits every entry if it knows the URL. */
    public List<CacheListing> find(String url) {
        return find(url, _ -> true);
    }

    /** Like {@link #find(String)}, for some keys. */
    public List<CacheListing> find(String url, Predicate<CacheKey> keys) {
        CachedResource resource = resources.getIfPresent(url);
        List<CacheListing> found = new ArrayList<>();
        if (resource == null) {
            return found;
        }
        for (CacheEntry entry : entries.asMap().values()) {
            Provenance provenance = entry.provenance();
            if (!provenance.resource().equals(resource) || !keys.test(entry.key()) || !isValid(entry)) {
                continue;
            }
            if (entry instanceof PassMarker marker) {
                found.add(marker.listing());
            } else if (entry instanceof StoredResponse stored) {
                found.add(new CacheListing(
                        provenance.pool(),
                        stored.head(),
                        stored.length(),
                        /* notStored= */ null,
                        stored.head().status(),
                        provenance.requestMillis()));
            }
        }
        return found;
    }
}
