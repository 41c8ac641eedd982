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
    BYPASS
}
