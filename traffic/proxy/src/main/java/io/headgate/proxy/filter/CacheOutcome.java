package io.headgate.proxy.filter;

/** The part that the response cache has had in a request. The names are those of nginx's cache status. */
public enum CacheOutcome {
    /** Served from a fresh entry, or from the fetch of another request. */
    HIT,
    /** Forwarded, because there was no entry. */
    MISS,
    /** Forwarded, because the entry was stale, and the endpoint has not confirmed it. */
    EXPIRED,
    /** Served from a stale entry that the endpoint has confirmed with 304. */
    REVALIDATED,
    /** Served from a stale entry while that is fetched in the background. */
    UPDATING,
    /** Served from a stale entry, because the endpoints have failed. */
    STALE,
    /** Forwarded without a lookup. */
    BYPASS;

    /** Returns whether the request counts in the denominator of a hit ratio. */
    public boolean isLookup() {
        return this != BYPASS;
    }

    /** Returns whether the client got a stored body, so that the request counts in the numerator of a hit ratio. */
    public boolean isHit() {
        return switch (this) {
            case HIT, REVALIDATED, UPDATING, STALE -> true;
            case MISS, EXPIRED, BYPASS -> false;
        };
    }
}
