package io.headgate.cache.disk;

import io.headgate.base.Sha256;
import io.headgate.cache.memory.CacheKey;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of an entry's file: the first 64 bits of the SHA-256 of its key, and those of its URL. Keys that collide
 * replace each other, because a file contains its full key. Sorted by URL first.
 */
record EntryName(long keyId, long urlId) implements Comparable<EntryName> {
    private static final int SHARD_BITS = 10;

    /** The number of subdirectories. With a million files, a lookup without the index lists a thousand names. */
    static final int SHARDS = 1 << SHARD_BITS;

    private static final int DIGITS = 16;
    private static final HexFormat HEX = HexFormat.of();
    private static final Pattern SYNTAX = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}");

    static EntryName of(CacheKey key, String url) {
        return new EntryName(keyId(key), urlId(url));
    }

    static long keyId(CacheKey key) {
        return ByteBuffer.wrap(Sha256.of(key.bytes())).getLong();
    }

    static long urlId(String url) {
        return ByteBuffer.wrap(Sha256.of(url)).getLong();
    }

    static int shard(long keyId) {
        return (int) (keyId >>> (Long.SIZE - SHARD_BITS));
    }

    /** Returns the start of the name of a key's file. */
    static String prefix(long keyId) {
        return HEX.toHexDigits(keyId);
    }

    /** Returns null for a name that is not an entry's. */
    static @Nullable EntryName parse(String text) {
        return SYNTAX.matcher(text).matches()
                ? new EntryName(
                        HexFormat.fromHexDigitsToLong(text, 0, DIGITS),
                        HexFormat.fromHexDigitsToLong(text, DIGITS + 1, text.length()))
                : null;
    }

    String text() {
        return prefix(keyId) + '-' + HEX.toHexDigits(urlId);
    }

    @Override
    public int compareTo(EntryName other) {
        return urlId != other.urlId ? Long.compare(urlId, other.urlId) : Long.compare(keyId, other.keyId);
    }
}
