package io.headgate.cache.store;

/**
 * The origin of an entry, recorded before its request is sent.
 *
 * @param resource shared by all entries and fetches of the URL since it was last invalidated
 * @param purgeSequence that of the purge log
 */
public record Provenance(CachedResource resource, String pool, long purgeSequence, long requestMillis) {
    public String url() {
        return resource.url();
    }
}
