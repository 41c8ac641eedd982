package io.headgate.cache.node;

import io.headgate.cache.disk.DiskStats;
import io.headgate.cache.disk.DiskTier;
import io.headgate.cache.filter.CacheFilter;
import io.headgate.cache.purge.PurgeLog;
import io.headgate.cache.store.CacheStats;
import io.headgate.cache.store.ResponseCache;
import io.headgate.component.NodeContext;
import io.headgate.configuration.cache.CacheConfig;
import io.headgate.configuration.filter.cache.CachePolicy;
import io.headgate.configuration.filter.cache.NamedCredentials;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.process.HeapTrimmer;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.telemetry.NodeEvent;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The tiers of a node's cache, from the first configuration that uses them on. Guarded by {@code this}. */
final class CacheService {
    private static final String BOUND_BY_HEAP =
            "The Java heap limits the number of entries, so the cache cannot use all"
                    + " of its memory. Raise -Xmx in HEADGATE_OPTS.";

    private final NodeContext context;
    private final PurgeLog purges;
    private final ResponseCache cache;

    /** Keeps the metadata of evicted entries from filling the heap; null if the collector does that itself. */
    private final @Nullable HeapTrimmer trimmer = HeapTrimmer.forSerialCollector();

    private long seenEvictions;
    private final Path directory;

    private volatile CacheSizes sizes = CacheSizes.of(CacheConfig.DEFAULT);
    private volatile @Nullable DiskTier disk;

    /** Whether the old process of a handover still owns the directory. */
    private boolean awaitsTakeOver;

    CacheService(NodeContext context, PurgeLog purges, boolean awaitsTakeOver) {
        this.context = context;
        this.purges = purges;
        this.awaitsTakeOver = awaitsTakeOver;
        cache = new ResponseCache(sizes.memoryBytes(), sizes.maxEntryBytes(), purges, InstantSource.system());
        directory = context.data().resolve("cache").resolve(context.stateName());
    }

    HttpFilter filter(HostConfig host, RouteConfig route, CachePolicy policy, NamedCredentials credentials) {
        return new CacheFilter(cache, host, route, policy, credentials);
    }

    ResponseCache cache() {
        return cache;
    }

    @Nullable
    DiskTier disk() {
        return disk;
    }

    CacheRow status() {
        CacheStats memory = cache.stats();
        DiskTier tier = disk;
        return new CacheRow(
                new CacheRow.Memory(
                        memory.entries(),
                        memory.memoryBytes(),
                        memory.maxMemoryBytes(),
                        memory.maxEntryBytes(),
                        memory.evictions(),
                        memory.fills(),
                        cache.isBoundByHeap() ? BOUND_BY_HEAP : sizes.problem()),
                tier == null ? CacheRow.Disk.NONE : status(tier.stats()));
    }

    private static CacheRow.Disk status(DiskStats disk) {
        return new CacheRow.Disk(
                disk.entries(),
                disk.bytes(),
                disk.maxBytes(),
                disk.writes(),
                disk.skippedWrites(),
                disk.evictions(),
                disk.damaged(),
                disk.errors(),
                disk.problem());
    }

    /** Opens the disk tier if there is none, so that the first request can be served from it. */
    synchronized void prepare(CacheConfig config) {
        if (disk == null && config.diskBytes() > 0) {
            var tier = new DiskTier(
                    directory,
                    config.diskBytes(),
                    cache.memory(),
                    purges,
                    /* isWritable= */ !awaitsTakeOver,
                    problem -> context.events().publish(NodeEvent.Kind.PROBLEM, problem));
            cache.useDisk(tier);
            disk = tier;
        }
    }

    /** Applies the sizes of the active configuration; null if no route has a cache. */
    synchronized void resize(@Nullable CacheConfig config) {
        CacheSizes next = CacheSizes.of(config == null ? CacheConfig.DEFAULT : config);
        sizes = next;
        fitMemory();
        if (config == null) {
            cache.clear();
        }
        DiskTier tier = disk;
        if (tier != null && next.diskBytes() > 0) {
            tier.resize(next.diskBytes());
        } else if (tier != null) {
            closeDisk();
            DiskTier.discard(directory);
        }
    }

    /** Applies the configured size, or less of it under memory pressure. */
    private void fitMemory() {
        cache.resize(context.proxy().memory().cacheBytes(sizes.memoryBytes()), sizes.maxEntryBytes());
    }

    synchronized void closeDisk() {
        cache.useDisk(null);
        onDisk(DiskTier::close);
        disk = null;
    }

    synchronized void maintain() {
        fitMemory();
        cache.maintain();
        long evicted = cache.stats().evictions();
        if (trimmer != null && evicted > seenEvictions) {
            trimmer.check();
        }
        seenEvictions = evicted;
        onDisk(DiskTier::maintain);
    }

    synchronized void saveForHandover() {
        onDisk(DiskTier::saveForHandover);
    }

    synchronized void cancelHandover() {
        onDisk(DiskTier::cancelHandover);
    }

    synchronized void release() {
        cache.retireAt(System.nanoTime() + PurgeComponent.PREDECESSOR_NANOS);
        onDisk(DiskTier::release);
    }

    synchronized void takeOver() {
        awaitsTakeOver = false;
        onDisk(DiskTier::takeOver);
    }

    private void onDisk(Consumer<DiskTier> action) {
        DiskTier tier = disk;
        if (tier != null) {
            action.accept(tier);
        }
    }
}
