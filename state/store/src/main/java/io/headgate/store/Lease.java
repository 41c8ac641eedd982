package io.headgate.store;

import java.util.List;

/**
 * The replicated state of a lease. Only the leader knows its remaining time.
 *
 * @param fencingToken greater than that of every lease granted before
 * @param keys the keys attached to it, in order
 */
public record Lease(long id, long ttlSeconds, long fencingToken, List<Bytes> keys) {
    public Lease {
        keys = List.copyOf(keys);
    }
}
