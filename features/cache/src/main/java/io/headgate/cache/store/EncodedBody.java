package io.headgate.cache.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.memory.CachedBody;
import java.nio.ByteBuffer;

/** The compressed form of another entry's body. It is valid for as long as that body exists. Immutable. */
final class EncodedBody extends CacheEntry {
    private final CachedBody original;
    private final CachedBody body;

    EncodedBody(StoredResponse response, String encoder, CachedBody body) {
        super(keyOf(response, encoder), response.provenance());
        original = response.body();
        this.body = body;
    }

    /** Returns a key that starts with a NUL, as no key of a request does. */
    static CacheKey keyOf(StoredResponse response, String encoder) {
        ByteBuffer key = ByteBuffer.allocate(1 + Long.BYTES + encoder.length())
                .put((byte) 0)
                .putLong(response.body().id())
                .put(encoder.getBytes(US_ASCII));
        return new CacheKey(key.array(), key.position());
    }

    @Override
    public CachedBody body() {
        return body;
    }

    @Override
    boolean isObsolete(long nowMillis) {
        return original.isFreed();
    }
}
