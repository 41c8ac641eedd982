package io.headgate.replica;

import io.headgate.store.Event;
import io.headgate.store.KeyRange;
import io.headgate.store.Keyspace;
import io.headgate.store.Unavailable;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import java.util.ArrayList;
import java.util.List;

/** Watches a range of a member's keyspace as the APIs in front of it do: polls, then waits for a notification. */
final class Follower {
    /** Few, so that a revision does not always fit into one poll. */
    private static final int MOST_EVENTS = 2;

    private final KeyRange range;
    private final Keyspaces keyspaces;
    private final Scheduler scheduler;
    private final Sink sink;

    /** The fragments of a revision whose last one has not been polled yet. */
    private final List<Event> events = new ArrayList<>();

    private Watch watch;
    private long next;
    private boolean isAsked;
    private boolean isOver;

    /** Where the keyspace that is followed can be found at any time. */
    @FunctionalInterface
    interface Keyspaces {
        Keyspace now();
    }

    /** Runs something on the member's thread, later. */
    @FunctionalInterface
    interface Scheduler {
        void soon(Runnable task);
    }

    /** Takes what there is. */
    interface Sink {
        /** All events of {@code from..through}. */
        void events(long from, long through, List<Event> events);

        /** Events up to the compacted revision are lost; it goes on after that. */
        void compacted(long compactedRevision);
    }

    Follower(KeyRange range, long fromRevision, Keyspaces keyspaces, Scheduler scheduler, Sink sink) {
        this.range = range;
        this.keyspaces = keyspaces;
        this.scheduler = scheduler;
        this.sink = sink;
        next = fromRevision;
        watch = watch();
        ask();
    }

    private Watch watch() {
        return keyspaces.now().watch(WatchRequest.of(range, next), this::ask);
    }

    private void ask() {
        if (!isAsked && !isOver) {
            isAsked = true;
            scheduler.soon(this::poll);
        }
    }

    private void poll() {
        isAsked = false;
        if (isOver) {
            return;
        }
        Watch.Polled polled;
        try {
            polled = watch.pollCached(MOST_EVENTS, Long.MAX_VALUE, Long.MAX_VALUE);
        } catch (Unavailable _) {
            // A page is damaged. The watch is signalled when the state has been replaced.
            return;
        }
        switch (polled) {
            case null -> {}
            case Watch.Polled.Events(var more, var through, var isFragment, var hasMore) -> {
                events.addAll(more);
                if (!isFragment) {
                    give(through);
                    events.clear();
                }
                if (isFragment || hasMore) {
                    ask();
                }
            }
            case Watch.Polled.Compacted(var compacted) -> {
                events.clear();
                watch.close();
                next = compacted + 1;
                watch = watch();
                ask();
                sink.compacted(compacted);
            }
        }
    }

    /** Of the compacted revision itself only a part can be told. */
    private void give(long through) {
        long from = Math.max(next, keyspaces.now().compactedRevision() + 1);
        next = Math.max(next, through + 1);
        if (through >= from) {
            sink.events(
                    from,
                    through,
                    events.stream()
                            .filter(event -> event.current().modRevision() >= from)
                            .toList());
        }
    }

    /** Every event up to this revision has been given. */
    long through() {
        return next - 1;
    }

    void close() {
        isOver = true;
        watch.close();
    }
}
