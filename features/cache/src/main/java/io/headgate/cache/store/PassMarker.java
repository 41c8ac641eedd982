package io.headgate.cache.store;

import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.policy.NotStoredReason;

/**
 * The record of a response that was not stored. For a while, requests for its key do not wait for each other, like
 * those for a hit-for-miss object of Varnish. The first storable response replaces it. Immutable.
 */
public final class PassMarker extends CacheEntry {
    private static final long PASS_MILLIS = 120_000;

    /** The time for which {@code headgate explain} can report the reason. */
    private static final long KEPT_MILLIS = 600_000;

    private final NotStoredReason reason;
    private final int status;
    private final long atMillis;

    public PassMarker(CacheKey key, Provenance provenance, NotStoredReason reason, int status, long atMillis) {
        super(key, provenance);
        this.reason = reason;
        this.status = status;
        this.atMillis = atMillis;
    }

    /** Returns whether a status describes the resource, rather than one request or the state of the endpoint. */
    public static boolean describesResource(int status) {
        return status < 400 || status == 401 || status == 403 || status == 404 || status == 410 || status == 451;
    }

    /** Returns whether the next response is probably not storable either. */
    public boolean isActive(long nowMillis) {
        return describesResource(status) && nowMillis - atMillis < PASS_MILLIS;
    }

    public NotStoredReason reason() {
        return reason;
    }

    CacheListing listing() {
        return new CacheListing(provenance().pool(), /* head= */ null, /* bodyBytes= */ 0, reason, status, atMillis);
    }

    @Override
    boolean isObsolete(long nowMillis) {
        return nowMillis - atMillis > KEPT_MILLIS;
    }
}
