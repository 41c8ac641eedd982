package io.headgate.ratelimit;

import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.optionalText;

import io.headgate.telemetry.Relation;
import io.headgate.telemetry.StatusColumn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the rate limit keys that are rejected most often, in bounded memory. Thread-safe; under contention a count is
 * dropped rather than waited for.
 *
 * <p>Source: Metwally, Agrawal and El Abbadi, "Efficient Computation of Frequent and Top-k Elements in Data Streams",
 * 2005 (Space-Saving). The idea: a key that has no place takes that of the key with the lowest count, and goes on from
 * there. So a count is never too low, and too high by at most the lowest one; a key with more than one in {@value
 * #PLACES} of all refusals is always here.
 */
public final class TopRejectedKeys {
    private static final int PLACES = 128;

    /** The recent rejections are those of the current and the previous window. */
    private static final long WINDOW_NANOS = 30_000_000_000L;

    /** The keys with the most recent rejections that are listed even if their totals are low. */
    private static final int MOST_RECENT = 5;

    /**
     * The name of a key for operators, which does not reveal a credential.
     *
     * @param text the truncated key
     * @param fingerprint a keyed hash that is the same on all nodes; null while its secret is unknown
     */
    public record Label(String text, @Nullable String fingerprint) {}

    /**
     * One key.
     *
     * @param refused an upper bound of all its rejections
     * @param recent its rejections in the last 30 to 60 seconds, except those by a manual ban
     */
    public record Top(String key, @Nullable String fingerprint, long refused, long recent) {
        /** Returns the relation of these rows under a name. */
        public static Relation<Top> relation(String name, String fingerprintHelp) {
            return Relation.<Top>of(name)
                    .with(
                            StatusColumn.text(
                                    "key", "The key. Header and cookie values are truncated.", Top::key, shown("KEY")),
                            count(
                                    "refused",
                                    "Rejected requests of the key (an upper bound).",
                                    Top::refused,
                                    shown("REFUSED")),
                            optionalText("fingerprint", fingerprintHelp, Top::fingerprint, shown("FINGERPRINT")),
                            count(
                                    "recent",
                                    "Rejected requests in the last 30 to 60 seconds, except by a manual ban.",
                                    Top::recent));
        }
    }

    private static final class Counted {
        private final Label label;
        private long count;
        private long window;
        private long inWindow;
        private long inPreviousWindow;

        private Counted(Label label, long count) {
            this.label = label;
            this.count = count;
        }

        private void advance(long to) {
            if (to != window) {
                inPreviousWindow = to == window + 1 ? inWindow : 0;
                inWindow = 0;
                window = to;
            }
        }
    }

    private final LongSupplier nanoTime;
    private final ReentrantLock lock = new ReentrantLock();

    /** Guarded by {@code lock}, by the keys' hashes. */
    private final Map<Long, Counted> counted = new HashMap<>();

    public TopRejectedKeys(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Counts a request over the limit. {@code label} is called only if the key has no place yet. */
    public void refused(long key, Supplier<Label> label) {
        add(key, label, /* recent= */ 1);
    }

    /** Counts a request that a manual ban rejects, which needs no operator's attention. */
    void banned(long key, Supplier<Label> label) {
        add(key, label, /* recent= */ 0);
    }

    private void add(long key, Supplier<Label> label, int recent) {
        if (!lock.tryLock()) {
            return;
        }
        try {
            Counted known = counted.get(key);
            if (known == null) {
                known = new Counted(label.get(), counted.size() < PLACES ? 0 : dropLowest());
                counted.put(key, known);
            }
            known.count++;
            known.advance(window());
            known.inWindow += recent;
        } finally {
            lock.unlock();
        }
    }

    private long window() {
        return Math.floorDiv(nanoTime.getAsLong(), WINDOW_NANOS);
    }

    /** Drops all keys, because their fingerprints have changed. */
    void clear() {
        lock.lock();
        try {
            counted.clear();
        } finally {
            lock.unlock();
        }
    }

    /** A key as operators know it; its number if it is not here. */
    String text(long key) {
        lock.lock();
        try {
            Counted known = counted.get(key);
            return known == null ? Long.toHexString(key) : known.label.text;
        } finally {
            lock.unlock();
        }
    }

    private long dropLowest() {
        Map.Entry<Long, Counted> lowest = null;
        for (Map.Entry<Long, Counted> entry : counted.entrySet()) {
            if (lowest == null || entry.getValue().count < lowest.getValue().count) {
                lowest = entry;
            }
        }
        if (lowest == null) {
            return 0;
        }
        counted.remove(lowest.getKey());
        return lowest.getValue().count;
    }

    /** Returns the {@code most} keys with the highest totals, followed by a few with the most recent rejections. */
    public List<Top> first(int most) {
        List<Top> all = new ArrayList<>();
        lock.lock();
        try {
            long window = window();
            for (Counted each : counted.values()) {
                each.advance(window);
                all.add(new Top(
                        each.label.text, each.label.fingerprint, each.count, each.inWindow + each.inPreviousWindow));
            }
        } finally {
            lock.unlock();
        }
        all.sort(Comparator.comparingLong(Top::refused).reversed().thenComparing(Top::key));
        Stream<Top> recent = all.stream()
                .skip(most)
                .filter(top -> top.recent > 0)
                .sorted(Comparator.comparingLong(Top::recent).reversed())
                .limit(MOST_RECENT);
        return Stream.concat(all.stream().limit(most), recent).toList();
    }
}
