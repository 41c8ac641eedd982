package io.headgate.cache.store;

/**
 * The state of a node's memory tier.
 *
 * @param entries the stored responses
 * @param memoryBytes including metadata, bodies that are arriving, and evicted ones that clients still read
 * @param evictions the responses that were removed, or not admitted, for lack of memory
 * @param fills the fetches in flight that other requests can wait for
 */
public record CacheStats(
        long entries, long memoryBytes, long maxMemoryBytes, long maxEntryBytes, long evictions, long fills) {}
