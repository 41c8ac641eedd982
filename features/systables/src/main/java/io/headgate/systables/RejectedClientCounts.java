package io.headgate.systables;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts rejected and failed requests by client, reason and minute, in bounded memory. In each minute the first {@value
 * #MOST_PER_MINUTE} pairs of client and reason are counted exactly; the rest are aggregated by reason. Every rejection
 * is therefore counted once, and a flood from forged addresses can neither exhaust memory nor flush the preceding
 * minutes. The oldest minute is dropped when there are more than {@value #MOST} counts.
 *
 * <p>A sketch is not used: it would identify the heaviest clients of a flood, but could overestimate their counts.
 * Limits keep their own {@code top_keys} of that kind. Not thread-safe: the owner must synchronize access.
 */
final class RejectedClientCounts {
    static final int MOST = 16_384;
    static final int MOST_PER_MINUTE = 4_096;

    /** @param address of the client, never changed; empty: of the others */
    @SuppressWarnings("ArrayRecordComponent") // compared by what is in it, see below
    record Key(byte[] address, String reason) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Key(var itsAddress, var itsReason)
                    && Arrays.equals(address, itsAddress)
                    && reason.equals(itsReason);
        }

        @Override
        public int hashCode() {
            return 31 * Arrays.hashCode(address) + reason.hashCode();
        }
    }

    private static final byte[] OTHERS = {};

    private static final class Count {
        private long times;
    }

    private record Minute(long number, Map<Key, Count> counts) {}

    private final Deque<Minute> minutes = new ArrayDeque<>();
    private int size;

    /**
     * Counts one.
     *
     * @param minute since 1970; time may stand still, and does not go back
     */
    void add(long minute, byte[] address, String reason) {
        if (minutes.isEmpty() || minutes.getLast().number < minute) {
            minutes.addLast(new Minute(minute, new HashMap<>()));
        }
        Map<Key, Count> counts = minutes.getLast().counts;
        Count count = counts.get(new Key(address, reason));
        if (count == null) {
            count = place(counts, new Key(counts.size() < MOST_PER_MINUTE ? address : OTHERS, reason));
        }
        count.times++;
    }

    private Count place(Map<Key, Count> counts, Key key) {
        Count known = counts.get(key);
        if (known != null) {
            return known;
        }
        var count = new Count();
        counts.put(key, count);
        size++;
        while (size > MOST && minutes.size() > 1) {
            size -= minutes.removeFirst().counts.size();
        }
        return count;
    }

    /** Takes what is counted. */
    @FunctionalInterface
    interface Reader {
        void count(long minute, Key key, long times);
    }

    /** Gives all counts, oldest first. */
    void read(Reader reader) {
        for (Minute minute : minutes) {
            minute.counts.forEach((key, count) -> reader.count(minute.number, key, count.times));
        }
    }
}
