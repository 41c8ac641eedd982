package io.headgate.systables;

import java.util.Arrays;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts rejected and failed requests by client, reason and minute, in bounded memory. In each minute the first {@value
 * #MOST_PER_MINUTE} pairs of client and reason are counted exactly; the rest are aggregated by reason. Every rejection
 * is therefore counted once, and a flood from forged addresses can neither exhaust memory nor flush the preceding
 * minutes. The oldest minute is dropped when there are more than {@value #MOST} counts.
 *
 * <p>A sketch is not used: it would identify the heaviest clients of a flood, but could overestimate their counts.
 * Limits keep their own {@code top_keys} of that kind. Thread-safe; only the first request of a count takes a lock.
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

    private record Minute(long number, Map<Key, LongAdder> counts) {
        Key keyFor(Key key) {
            return counts.size() < MOST_PER_MINUTE || counts.containsKey(key) ? key : new Key(OTHERS, key.reason);
        }
    }

    /** Changed under this object's lock, read by any thread. */
    private final Deque<Minute> minutes = new ConcurrentLinkedDeque<>();

    /** Guarded by {@code this}. */
    private int size;

    /**
     * Counts one.
     *
     * @param minute since 1970; an earlier one than before counts as the latest
     */
    void add(long minute, byte[] address, String reason) {
        var key = new Key(address, reason);
        Minute latest = minutes.peekLast();
        LongAdder count = latest == null || latest.number < minute ? null : latest.counts.get(latest.keyFor(key));
        (count == null ? place(minute, key) : count).increment();
    }

    private synchronized LongAdder place(long minute, Key wanted) {
        if (minutes.isEmpty() || minutes.getLast().number < minute) {
            minutes.addLast(new Minute(minute, new ConcurrentHashMap<>()));
        }
        Map<Key, LongAdder> counts = minutes.getLast().counts;
        Key key = minutes.getLast().keyFor(wanted);
        LongAdder known = counts.get(key);
        if (known != null) {
            return known;
        }
        var count = new LongAdder();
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
            minute.counts.forEach((key, count) -> reader.count(minute.number, key, count.sum()));
        }
    }
}
