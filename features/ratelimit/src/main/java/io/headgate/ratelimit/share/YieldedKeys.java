package io.headgate.ratelimit.share;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The negotiated keys of which a node has no leased part unless its share lists one. Immutable.
 *
 * <p>A client that uses three nodes of 500 needs the equal parts of all others. These nodes all get the same set, in
 * which a key takes 11 stored bytes, and the divider computes parts only for the three.
 *
 * @param hashes eight bytes for each key, in ascending order; must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // JSON stores an array of bytes as Base64.
public record YieldedKeys(byte[] hashes) {
    static final YieldedKeys NONE = new YieldedKeys(new byte[0]);

    public YieldedKeys {
        if (hashes.length % Long.BYTES != 0) {
            throw new IllegalArgumentException("hashes: " + hashes.length + " bytes (expected: a multiple of 8)");
        }
    }

    static YieldedKeys of(LongStream keys) {
        long[] sorted = keys.sorted().distinct().toArray();
        var hashes = new byte[sorted.length * Long.BYTES];
        ByteBuffer.wrap(hashes).asLongBuffer().put(sorted);
        return new YieldedKeys(hashes);
    }

    int size() {
        return hashes.length / Long.BYTES;
    }

    boolean isEmpty() {
        return hashes.length == 0;
    }

    LongStream keys() {
        return IntStream.range(0, size()).mapToLong(this::get);
    }

    boolean contains(String key) {
        return !isEmpty() && contains(GlobalLimit.key(key));
    }

    boolean contains(long key) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle) < key) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < size() && get(low) == key;
    }

    YieldedKeys without(YieldedKeys other) {
        return other.isEmpty() ? this : of(keys().filter(key -> !other.contains(key)));
    }

    YieldedKeys intersection(YieldedKeys other) {
        return of(keys().filter(other::contains));
    }

    private long get(int index) {
        return ByteBuffer.wrap(hashes).getLong(index * Long.BYTES);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof YieldedKeys that && Arrays.equals(hashes, that.hashes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(hashes);
    }

    @Override
    public String toString() {
        return size() + " keys";
    }
}
