package io.headgate.cache.store;

import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.memory.CachedBody;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value of the cache. Thread-safe. */
public abstract sealed class CacheEntry permits StoredResponse, VaryMarker, PassMarker, EncodedBody {
    /** The objects of one entry without their text, and its share of Caffeine's tables. */
    private static final int OBJECT_BYTES = 480;

    private static final int STRING_BYTES = 40;

    private final CacheKey key;
    private final Provenance provenance;

    /** The sequence of the purge log up to which no purge applies. A lost update only repeats a check. */
    volatile long checkedSequence;

    /** Whether it has been served since the last sweep. Not volatile, because a lost update does no harm. */
    private boolean wasServed;

    CacheEntry(CacheKey key, Provenance provenance) {
        this.key = key;
        this.provenance = provenance;
        checkedSequence = provenance.purgeSequence();
    }

    public CacheKey key() {
        return key;
    }

    public Provenance provenance() {
        return provenance;
    }

    /** Records a use. Writes only once between two sweeps, so that workers keep sharing the cache line. */
    public void served() {
        if (!wasServed) {
            wasServed = true;
        }
    }

    boolean takeWasServed() {
        boolean was = wasServed;
        wasServed = false;
        return was;
    }

    List<String> tags() {
        return List.of();
    }

    /** Returns the body, to which the cache holds a reference while it has the entry; null if there is none. */
    public @Nullable CachedBody body() {
        return null;
    }

    /** Returns whether the entry can have no further use. */
    boolean isObsolete(long nowMillis) {
        return false;
    }

    /** Estimates the heap that the entry retains. */
    int heapBytes() {
        return OBJECT_BYTES + key.bytes().length + provenance.url().length();
    }

    static int heapBytesOf(List<String> texts) {
        int bytes = 0;
        for (String text : texts) {
            bytes += STRING_BYTES + text.length();
        }
        return bytes;
    }
}
