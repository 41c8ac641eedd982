package io.headgate.cache.node;

import io.headgate.configuration.cache.CacheConfig;
import io.headgate.process.MemoryProbe;
import org.jspecify.annotations.Nullable;

/**
 * The sizes of the cache on one node. A fleet has one configuration, which must not exhaust its smallest node.
 *
 * @param configuredMemoryBytes more than {@code memoryBytes} if the node has reduced it
 */
record CacheSizes(long memoryBytes, long configuredMemoryBytes, long maxEntryBytes, long diskBytes) {
    private static final int DEFAULT_DIVISOR = 16;
    private static final int MAX_DIVISOR = 4;

    /** Returns the sizes for this node's memory. */
    static CacheSizes of(CacheConfig config) {
        return of(config, MemoryProbe.limitBytes());
    }

    static CacheSizes of(CacheConfig config, long nodeBytes) {
        long wanted = config.memoryBytes() > 0
                ? config.memoryBytes()
                : Math.min(CacheConfig.MAX_DEFAULT_MEMORY_BYTES, nodeBytes / DEFAULT_DIVISOR);
        long memory = Math.min(wanted, nodeBytes / MAX_DIVISOR);
        long largest = Math.min(memory / CacheConfig.MIN_ENTRIES, 1L << 30);
        long maxEntry = config.maxEntryBytes() > 0 ? Math.min(config.maxEntryBytes(), largest) : largest;
        return new CacheSizes(memory, wanted, maxEntry, config.diskBytes());
    }

    /** Returns why the memory is less than configured, or null. */
    @Nullable
    String problem() {
        return configuredMemoryBytes <= memoryBytes
                ? null
                : "cache.memory is " + (configuredMemoryBytes >> 20) + "MiB, but the cache uses " + (memoryBytes >> 20)
                        + "MiB, a quarter of this node's memory. Lower it, or give the node more memory.";
    }
}
