package io.headgate.proxy.l4;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A map from client to UDP session, in the order of their last activity. Constant time per datagram;
 * confined to its owner's event loop. Times are monotonic nanoseconds. If a time is earlier than one before it,
 * that session's expiry may be late by the difference.
 */
final class UdpSessionTable<K, S> {
    private static final class Entry<S> {
        final S session;
        long lastActivityNanos;

        Entry(S session, long lastActivityNanos) {
            this.session = session;
            this.lastActivityNanos = lastActivityNanos;
        }
    }

    /** In LRU order, least recently active first. */
    private final LinkedHashMap<K, Entry<S>> entries = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    /** Marks the session of {@code client} as active and returns it, or returns null if there is none. */
    @Nullable
    S touch(K client, long nowNanos) {
        Entry<S> entry = entries.get(client);
        if (entry == null) {
            return null;
        }
        if (nowNanos - entry.lastActivityNanos > 0) {
            entry.lastActivityNanos = nowNanos;
        }
        return entry.session;
    }

    /** Adds the session of a client that has none. */
    void add(K client, S session, long nowNanos) {
        entries.put(client, new Entry<>(session, nowNanos));
    }

    /** Removes the session of {@code client}, if it has one. */
    void remove(K client) {
        entries.remove(client);
    }

    /** Removes the sessions that have been idle for at least {@code idleNanos}, and passes them to {@code ended}. */
    void expire(long nowNanos, long idleNanos, Consumer<S> ended) {
        while (!entries.isEmpty() && nowNanos - eldest().getValue().lastActivityNanos >= idleNanos) {
            ended.accept(takeEldest());
        }
    }

    /** Visits each session with the time of its last activity, longest idle first. */
    void forEach(ObjLongConsumer<S> visitor) {
        entries.values().forEach(entry -> visitor.accept(entry.session, entry.lastActivityNanos));
    }

    /** Returns a copy of the sessions, longest idle first. */
    List<S> all() {
        return entries.values().stream().map(entry -> entry.session).toList();
    }

    int size() {
        return entries.size();
    }

    /** Returns the time of the last activity of the longest idle session. The table must not be empty. */
    long eldestNanos() {
        return eldest().getValue().lastActivityNanos;
    }

    private Map.Entry<K, Entry<S>> eldest() {
        return entries.firstEntry();
    }

    /** Removes the longest idle session. The table must not be empty. */
    S takeEldest() {
        return entries.pollFirstEntry().getValue().session;
    }
}
