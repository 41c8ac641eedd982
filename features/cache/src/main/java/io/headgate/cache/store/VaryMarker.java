package io.headgate.cache.store;

import io.headgate.cache.memory.CacheKey;
import java.util.List;

/** The request headers whose values extend a key to that of a variant. Immutable. */
public final class VaryMarker extends CacheEntry {
    private final List<String> names;

    VaryMarker(CacheKey key, Provenance provenance, List<String> names) {
        super(key, provenance);
        this.names = names;
    }

    public List<String> names() {
        return names;
    }

    @Override
    int heapBytes() {
        return super.heapBytes() + heapBytesOf(names);
    }
}
