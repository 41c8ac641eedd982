package io.headgate.systables;

import io.headgate.proxy.stats.ProxyStats;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The traffic of a node and of its hosts, routes, pools, endpoints and limits over the last six hours, as counts per
 * interval. Counts and latency buckets of several nodes can be added, whereas their percentiles cannot. Time is an
 * argument. Guarded by this object's monitor.
 *
 * <p>Each sample adds a frame with the objects that had traffic, so an idle object costs nothing. While there are too
 * many frames or bytes, the two neighbours that are shortest for their age are merged. Resolution therefore falls in
 * proportion to age: within {@link #MAX_FRAMES}, an interval is about a hundredth of its age. When no merge is left,
 * the oldest frame is dropped. No object is ever left out of a frame.
 */
public final class TrafficHistory {
    static final long MAX_BYTES = 16 << 20;

    /** More frames would be finer than the charts of the console. */
    static final int MAX_FRAMES = 500;

    private static final long MAX_FRAME_MILLIS = Duration.ofMinutes(30).toMillis();

    /** A key with its strings and its entry in {@link #names}. */
    private static final int NAME_BYTES = 200;

    private final long maxBytes;

    /** Oldest first and without gaps. The newest is never merged or dropped. */
    private final List<TrafficFrame> frames = new ArrayList<>();

    /** The keys that occur in the frames. */
    private final Map<TrafficKey, Name> names = new HashMap<>();

    /** The sums of all routes, which keep their resolution. */
    private final Deque<TrafficFrame> totals = new ArrayDeque<>();

    private TrafficSample previous;

    private static final class Name {
        private final TrafficKey key;
        private long lastMillis;

        Name(TrafficKey key) {
            this.key = key;
        }
    }

    /** The counts of the objects that had traffic in the last {@code seconds}. */
    record Current(double seconds, NavigableMap<TrafficKey, long[]> counts) {}

    /** The frames at one time, with the number of objects in them and their memory. */
    record Kept(List<TrafficFrame> frames, int objects, long bytes) {}

    /** Starts a history at a monotonic time at which all counters are zero. */
    public TrafficHistory(long nowNanos) {
        this(nowNanos, MAX_BYTES);
    }

    TrafficHistory(long nowNanos, long maxBytes) {
        this.maxBytes = maxBytes;
        previous = new TrafficSample(new ProxyStats(), nowNanos);
    }

    /** Ends an interval. The time of the sample must not be before its counters were read. */
    public synchronized void record(TrafficSample sample, long nowMillis) {
        if (!frames.isEmpty() && frames.getLast().endMillis() == nowMillis) {
            return;
        }
        // After the clock was set back, intervals would overlap.
        frames.removeIf(frame -> frame.endMillis() >= nowMillis);
        double seconds = (sample.nanos() - previous.nanos()) / 1e9;
        long startMillis = frames.isEmpty()
                ? nowMillis - Math.max(1, Math.round(seconds * 1e3))
                : frames.getLast().endMillis();
        NavigableMap<TrafficKey, long[]> counts = sample.since(previous);
        previous = sample;
        frames.add(new TrafficFrame(startMillis, nowMillis, seconds, counts, key -> used(key, nowMillis)));

        var total = new TreeMap<>(counts.subMap(TrafficKey.TOTAL, true, TrafficKey.TOTAL, true));
        totals.addLast(new TrafficFrame(startMillis, nowMillis, seconds, total, _ -> TrafficKey.TOTAL));
        if (totals.size() > MetricHistory.KEPT.toMillis() / MetricHistoryRecorder.PERIOD_MILLIS) {
            totals.removeFirst();
        }
        shrink(nowMillis);
    }

    private TrafficKey used(TrafficKey key, long nowMillis) {
        Name name = names.computeIfAbsent(key, Name::new);
        name.lastMillis = nowMillis;
        return name.key;
    }

    private void shrink(long nowMillis) {
        while (nowMillis - frames.getFirst().endMillis() >= MetricHistory.KEPT.toMillis()) {
            dropOldest();
        }
        while (frames.size() > MAX_FRAMES || (frames.size() > 1 && bytes() > maxBytes)) {
            int first = finestPair(nowMillis);
            if (first < 0) {
                dropOldest();
            } else {
                frames.set(first, frames.get(first).merge(frames.remove(first + 1)));
            }
        }
    }

    /**
     * Returns the index of the first of the two neighbours that are shortest for their age, or -1. No merge makes a
     * frame longer than its age, so the last minutes stay legible at the expense of the oldest hours.
     */
    private int finestPair(long nowMillis) {
        int finest = -1;
        double least = 1;
        for (int i = 0; i + 2 < frames.size(); i++) {
            long endMillis = frames.get(i + 1).endMillis();
            long length = endMillis - frames.get(i).startMillis();
            double share = (double) length / (nowMillis - endMillis);
            if (length <= MAX_FRAME_MILLIS && share < least) {
                finest = i;
                least = share;
            }
        }
        return finest;
    }

    private void dropOldest() {
        long endMillis = frames.removeFirst().endMillis();
        names.values().removeIf(name -> name.lastMillis <= endMillis);
    }

    private long bytes() {
        return frames.stream().mapToLong(TrafficFrame::bytes).sum() + (long) names.size() * NAME_BYTES;
    }

    /**
     * Returns the traffic of the last interval and since, which is that of the last 10 to 20 seconds.
     *
     * @param sample its time must not be after its counters were read
     */
    Current current(TrafficSample sample) {
        TrafficSample earlier;
        TrafficFrame last;
        synchronized (this) {
            earlier = previous;
            last = frames.isEmpty() ? null : frames.getLast();
        }
        // The counters of an older sample would seem to have restarted.
        long nanos = Math.max(0, sample.nanos() - earlier.nanos());
        NavigableMap<TrafficKey, long[]> counts = nanos > 0 ? sample.since(earlier) : new TreeMap<>();
        if (last != null) {
            last.addTo(counts);
        }
        return new Current(nanos / 1e9 + (last == null ? 0 : last.seconds()), counts);
    }

    synchronized Kept kept() {
        return new Kept(List.copyOf(frames), names.size(), bytes());
    }

    synchronized List<TrafficFrame> totals() {
        return List.copyOf(totals);
    }
}
