package io.headgate.probe;

import io.headgate.probe.HostResolver.Found;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A canary client's cached DNS answer. As in operating systems and browsers, it is used until its TTL expires, even if
 * the address does not respond. Immutable.
 *
 * @param found null: nothing yet
 * @param untilNanos monotonic; of no meaning without an answer
 */
record CachedAddress(@Nullable Found found, long untilNanos) {
    static final CachedAddress NOTHING = new CachedAddress(null, 0);

    /** What it goes by at that moment; null if it has to ask again. */
    @Nullable
    Found at(long nowNanos) {
        return found == null || untilNanos - nowNanos <= 0 ? null : found;
    }

    static CachedAddress of(Found found, long nowNanos) {
        return new CachedAddress(
                new Found(List.copyOf(found.addresses()), found.ttl()),
                nowNanos + found.ttl().toNanos());
    }
}
