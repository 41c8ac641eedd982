package io.headgate.cache.store;

import io.headgate.cache.policy.NotStoredReason;
import io.headgate.cache.policy.StoredHead;
import org.jspecify.annotations.Nullable;

/**
 * One response for a URL that is in memory, or that was not stored.
 *
 * @param head null if the response was not stored
 * @param notStored null if it was
 * @param atMillis the time of its fetch
 */
public record CacheListing(
        String pool,
        @Nullable StoredHead head,
        long bodyBytes,
        @Nullable NotStoredReason notStored,
        int status,
        long atMillis) {}
