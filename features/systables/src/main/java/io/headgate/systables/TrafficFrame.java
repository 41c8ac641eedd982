package io.headgate.systables;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The counts of the objects that had traffic in one interval. An object takes about 20 bytes: its place in two sorted
 * arrays, and varints for a bit mask of its counts that are not zero and for those counts. Immutable.
 */
final class TrafficFrame {
    private static final int FRAME_BYTES = 100;
    private static final int PLACE_BYTES = 8;

    private final long startMillis;
    private final long endMillis;
    private final double seconds;
    private final TrafficKey[] keys;
    private final int[] offsets;
    private final byte[] encoded;

    /**
     * Encodes an interval.
     *
     * @param seconds its length by the monotonic clock
     * @param canonical returns the instance of a key that all frames share
     */
    TrafficFrame(
            long startMillis,
            long endMillis,
            double seconds,
            NavigableMap<TrafficKey, long[]> counts,
            UnaryOperator<TrafficKey> canonical) {
        this.startMillis = startMillis;
        this.endMillis = endMillis;
        this.seconds = seconds;
        keys = new TrafficKey[counts.size()];
        offsets = new int[keys.length];
        var out = new ByteArrayOutputStream();
        int place = 0;
        for (Map.Entry<TrafficKey, long[]> object : counts.entrySet()) {
            keys[place] = canonical.apply(object.getKey());
            offsets[place++] = out.size();
            write(object.getValue(), out);
        }
        encoded = out.toByteArray();
    }

    private static void write(long[] counts, ByteArrayOutputStream out) {
        long mask = 0;
        for (int i = 0; i < counts.length; i++) {
            mask |= counts[i] == 0 ? 0 : 1L << i;
        }
        write(mask, out);
        for (long count : counts) {
            if (count != 0) {
                write(count, out);
            }
        }
    }

    private static void write(long value, ByteArrayOutputStream out) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            out.write((int) rest | 0x80);
        }
        out.write((int) rest);
    }

    private static long read(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /** Adds {@code counts} to those of a key, without keeping the array. */
    static void add(Map<TrafficKey, long[]> all, TrafficKey key, long[] counts) {
        long[] sum = all.computeIfAbsent(key, _ -> new long[counts.length]);
        for (int i = 0; i < counts.length; i++) {
            sum[i] += counts[i];
        }
    }

    void addTo(Map<TrafficKey, long[]> all) {
        for (int place = 0; place < keys.length; place++) {
            add(all, keys[place], counts(place));
        }
    }

    /** Returns one frame for this interval and the next. */
    TrafficFrame merge(TrafficFrame next) {
        NavigableMap<TrafficKey, long[]> sums = new TreeMap<>();
        addTo(sums);
        next.addTo(sums);
        return new TrafficFrame(startMillis, next.endMillis, seconds + next.seconds, sums, UnaryOperator.identity());
    }

    /** Returns the place of a key, or a negative number if its object was idle. */
    int find(TrafficKey key) {
        return Arrays.binarySearch(keys, key);
    }

    int size() {
        return keys.length;
    }

    TrafficKey key(int place) {
        return keys[place];
    }

    long[] counts(int place) {
        ByteBuffer in = ByteBuffer.wrap(encoded).position(offsets[place]);
        long[] counts = new long[TrafficCount.WIDTH];
        for (long mask = read(in); mask != 0; mask &= mask - 1) {
            counts[Long.numberOfTrailingZeros(mask)] = read(in);
        }
        return counts;
    }

    long startMillis() {
        return startMillis;
    }

    long endMillis() {
        return endMillis;
    }

    double seconds() {
        return seconds;
    }

    /** Returns the memory that it takes, without that of the keys. */
    long bytes() {
        return FRAME_BYTES + (long) keys.length * PLACE_BYTES + encoded.length;
    }
}
