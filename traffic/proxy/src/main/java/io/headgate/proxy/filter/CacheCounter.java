package io.headgate.proxy.filter;

/** The counters of a route's cache, apart from the {@link CacheOutcome} of each request. */
public enum CacheCounter {
    /** Requests that were served from the fetch of another one. */
    COLLAPSED,
    STORED,
    /** Fetched responses that could not be stored. */
    NOT_STORED,
    BACKGROUND_FETCHES,
    /** Fetches without a client that ended with an error, which no client has seen. */
    BACKGROUND_FAILURES,
    /** Requests that were served from an entry that had to be read from the disk tier. */
    DISK_HITS
}
