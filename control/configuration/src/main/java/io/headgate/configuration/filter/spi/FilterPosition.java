package io.headgate.configuration.filter.spi;

/** The positions in a route's chain at which a node's components provide filters. */
public enum FilterPosition {
    /** The rate limits that need no identity, on routes with authentication. */
    EARLY_LIMITS,
    AUTH,
    LIMITS,
    QUOTAS,
    PUBLISH,
    STATS,
    PROBE,
    CACHE,
    /** The limits that protect endpoints, on routes with a cache. */
    ENDPOINT_LIMITS,
    SCALING
}
