package io.headgate.proxy.l4;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A bounded map from client to UDP session that evicts the longest idle session when full. Constant time per datagram;
 * confined to its owner's event loop. Times are monotonic nanoseconds and must not decrease between calls.
 */
final class UdpSessionTable<K, S> {
    private static final class Entry<S> {
        final S session;
        long heardNanos;

        Entry(S session, long heardNanos) {
            this.session = session;
            this.heardNanos = heardNanos;
        }
    }

    /** In the order in which they were last heard of. */
    private final LinkedHashMap<K, Entry<S>> entries = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    /** The session of {@code client}, which has just been heard of, or null. */
    @Nullable
    S heard(K client, long nowNanos) {
        Entry<S> entry = entries.get(client);
        if (entry == null) {
            return null;
        }
        entry.heardNanos = nowNanos;
        return entry.session;
    }

    /**
     * Adds the session of a client that has none.
     *
     * @param max how many there may be afterwards, {@code 1..}
     * @param evicted told of those that had to go
     */
    void add(K client, S session, long nowNanos, int max, Consumer<S> evicted) {
        entries.put(client, new Entry<>(session, nowNanos));
        while (entries.size() > max) {
            evicted.accept(takeEldest());
        }
    }

    /** Forgets the session of {@code client}, if it has one. */
    void remove(K client) {
        entries.remove(client);
    }

    /** Forgets the sessions that were not heard of since {@code idleNanos}, and tells {@code ended} of them. */
    void expire(long nowNanos, long idleNanos, Consumer<S> ended) {
        while (!entries.isEmpty() && nowNanos - eldest().getValue().heardNanos >= idleNanos) {
            ended.accept(takeEldest());
        }
    }

    /** Tells of each session when it was last heard of, the one longest silent first. */
    void forEach(ObjLongConsumer<S> told) {
        entries.values().forEach(entry -> told.accept(entry.session, entry.heardNanos));
    }

    /** A copy, the one longest silent first. */
    List<S> all() {
        return entries.values().stream().map(entry -> entry.session).toList();
    }

    int size() {
        return entries.size();
    }

    /** When the one longest silent was last heard of. There has to be one. */
    long eldestNanos() {
        return eldest().getValue().heardNanos;
    }

    private Map.Entry<K, Entry<S>> eldest() {
        return entries.firstEntry();
    }

    private S takeEldest() {
        return entries.pollFirstEntry().getValue().session;
    }
}
