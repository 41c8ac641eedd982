package io.headgate.cache.memory;

import io.headgate.balance.KeyHash;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The bytes that identify an entry of the cache. Immutable, and the same in every process. */
public final class CacheKey implements Comparable<CacheKey> {
    /** Keeps clients from choosing URLs that collide in the hash table or the frequency sketch. */
    private static final long SEED = ThreadLocalRandom.current().nextLong();

    private final byte[] bytes;
    private final int hash;

    /** Creates a key from a copy of the first {@code length} bytes. */
    public CacheKey(byte[] source, int length) {
        bytes = Arrays.copyOf(source, length);
        hash = Long.hashCode(KeyHash.of(bytes, 0, length, SEED));
    }

    /** Returns the key's own array, which the caller must not modify. */
    public byte[] bytes() {
        return bytes;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CacheKey key && hash == key.hash && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public int compareTo(CacheKey other) {
        return Arrays.compare(bytes, other.bytes);
    }
}
