package io.headgate.configuration.explain;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a route's response cache in one request. It contains no URL and no value of a request header.
 *
 * @param outcome whether the request uses the cache, and what that holds, in sentences
 * @param bypass the code of the reason for which the request bypasses the cache; null if it does not
 * @param entries the node's entries in memory for the URL, one for each variant, pool and key; the newest first
 * @param omitted the number of further entries
 */
public record CacheExplanation(String outcome, @Nullable String bypass, List<Entry> entries, int omitted) {
    /**
     * A stored response, or the note that the last response was not stored.
     *
     * @param state "fresh", "stale" or "not-stored"
     * @param ageSeconds the response's age, or the time since it was not stored
     * @param ttlSeconds the remaining lifetime, which is negative if the response is stale; null if it was not stored
     * @param vary the names of the request headers that select the variant
     * @param reason the code of the reason for which it was not stored; null if it was
     * @param explanation that reason with advice, or how long a stale response may be served; otherwise empty
     */
    public record Entry(
            String pool,
            int status,
            String state,
            long ageSeconds,
            @Nullable Long ttlSeconds,
            long bodyBytes,
            List<String> vary,
            List<String> tags,
            @Nullable String reason,
            String explanation) {}
}
