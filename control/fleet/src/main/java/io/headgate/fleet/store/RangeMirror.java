package io.headgate.fleet.store;

import io.headgate.store.Bytes;
import io.headgate.store.Event;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import io.headgate.store.WatchRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A parsed copy of a key range that is polled and has a key for each node. While the keys do not change, the traffic
 * of a poll does not depend on their number. Blocks; confined to one thread.
 *
 * <p>A range of a few keys is read at every poll. A larger one is read once and then watched, so the copy lags by the
 * watch's latency. It is read again in these cases:
 *
 * <ul>
 *   <li>The watch has ended, for example at a compaction.
 *   <li>Many keys were written since the last poll. Every node rewrites its report for each revision, and one response
 *       costs the store much less than a message for each key. However fast the keys change, a poll costs at most one
 *       read of the range and the events that were sent before the watch was closed.
 *   <li>A check at every few polls finds that the store's revision has gone back, or that one key, taken in turn,
 *       differs. A watch reports neither a restored store nor its own silence.
 * </ul>
 *
 * @param <T> the parsed form of a key
 */
public final class RangeMirror<T> implements AutoCloseable {
    /** Reading this many keys is cheap, and unlike a watch it never lags. */
    static final int MAX_UNWATCHED_KEYS = 8;

    static final int MAX_PUTS_PER_POLL = 32;
    static final int POLLS_PER_CHECK = 5;

    private final Store store;
    private final KeyRange range;
    private final Function<KeyValue, T> parser;

    private NavigableMap<Bytes, Parsed<T>> entries = new TreeMap<>();
    private @Nullable BufferedWatch watch;

    /** The store revision that {@link #entries} has reached while it is watched. */
    private long revision;

    private long watchedPolls;
    private boolean mayLag;

    /** The next check samples the first key from here on. */
    private Bytes sampleFrom;

    private record Parsed<T>(KeyValue stored, T value) {}

    private record Snapshot(long revision, List<KeyValue> keys) {}

    /** @param parser called by {@link #poll}, once for each version of a key; must accept any value */
    public RangeMirror(Store store, KeyRange range, Function<KeyValue, T> parser) {
        this.store = store;
        this.range = range;
        this.parser = parser;
        sampleFrom = range.from();
    }

    /** Returns the values in the order of their keys. Success is no proof that the store is reachable. */
    public List<T> poll() {
        mayLag = watch != null && catchUp(watch);
        if (!mayLag) {
            reload();
        }
        return entries.values().stream().map(Parsed::value).toList();
    }

    /** Returns whether the latest poll relied on the watch, and may therefore have missed a completed write. */
    public boolean mayLag() {
        return mayLag;
    }

    /** Makes the next poll a linearizable read, for a decision that must not miss a completed write. */
    public void invalidate() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }

    /** Applies the watch's events, and returns false if the range has to be read again. */
    private boolean catchUp(BufferedWatch current) {
        if (++watchedPolls % POLLS_PER_CHECK != 0) {
            return applyEvents(current);
        }
        // The sample comes first, so that the events are likely to include its version.
        Snapshot sample = read(new KeyRange(sampleFrom, range.to()), 1);
        return sample.revision() >= revision && applyEvents(current) && agreesWith(sample);
    }

    private boolean applyEvents(BufferedWatch current) {
        List<Event> events = current.take();
        if (events != null) {
            events.forEach(this::apply);
        }
        return events != null;
    }

    private boolean agreesWith(Snapshot sample) {
        Map.Entry<Bytes, Parsed<T>> expected = entries.ceilingEntry(sampleFrom);
        if (expected == null) {
            sampleFrom = range.from();
            return sample.keys().isEmpty();
        }
        Bytes key = expected.getKey();
        sampleFrom = Bytes.wrap(Arrays.copyOf(key.toArray(), key.size() + 1));
        return sample.keys().contains(expected.getValue().stored());
    }

    private void apply(Event event) {
        KeyValue stored = event.current();
        switch (event) {
            case Event.Put _ -> entries.put(stored.key(), parse(stored));
            case Event.Delete _ -> entries.remove(stored.key());
        }
        revision = stored.modRevision();
    }

    private void reload() {
        invalidate();
        if (entries.size() <= MAX_UNWATCHED_KEYS) {
            List<KeyValue> first = store.range(range, MAX_UNWATCHED_KEYS + 1);
            if (first.size() <= MAX_UNWATCHED_KEYS) {
                replace(first);
                return;
            }
        }
        Snapshot all = read(range, /* limit= */ 0);
        replace(all.keys());
        revision = all.revision();
        watch = new BufferedWatch(store.watch(WatchRequest.of(range, revision + 1)), MAX_PUTS_PER_POLL);
    }

    private Snapshot read(KeyRange keys, int limit) {
        return store.run(
                IsolationLevel.STRICT,
                transaction -> new Snapshot(transaction.startedAt(), transaction.range(keys, limit)));
    }

    private void replace(List<KeyValue> keys) {
        NavigableMap<Bytes, Parsed<T>> next = new TreeMap<>();
        keys.forEach(stored -> next.put(stored.key(), parse(stored)));
        entries = next;
    }

    private Parsed<T> parse(KeyValue stored) {
        Parsed<T> known = entries.get(stored.key());
        return known != null && known.stored().equals(stored) ? known : new Parsed<>(stored, parser.apply(stored));
    }

    @Override
    public void close() {
        invalidate();
    }
}
