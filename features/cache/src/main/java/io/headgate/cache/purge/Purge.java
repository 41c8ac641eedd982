package io.headgate.cache.purge;

/** A selection of cached responses that must no longer be served. It covers all variants, schemes and ports. */
public sealed interface Purge {
    /**
     * The responses for one path. Without a {@code ?}, those with any query. With one, those whose parameters are all
     * among the URL's, in any order, so that a route's ignored parameters make no difference.
     *
     * @param url a {@link CacheUrl}
     */
    record Url(String url) implements Purge {}

    /** The responses whose {@link CacheUrl} starts with {@code prefix}. */
    record Prefix(String prefix) implements Purge {}

    /** The responses with a tag, on any host. The case of ASCII letters is ignored. */
    record Tag(String tag) implements Purge {}

    /** All responses. */
    record All() implements Purge {}

    /** The responses that were fetched since the log had the sequence {@code sequence}. Local to one node. */
    record Since(long sequence) implements Purge {}
}
