package io.headgate.etcd;

import io.headgate.store.Event;
import io.headgate.store.KeyRange;
import io.headgate.store.Keyspace;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One watch of an etcd client; converts its events to watch responses. Confined to its stream's event loop. */
final class ClientWatch {
    /** What there is to send. */
    sealed interface Next {
        /**
         * Events.
         *
         * @param revision of the answer's header: every event before it has been given
         * @param fragment whether this is not the end of the last event's revision, and the client asked to be told so
         * @param more whether to ask again at once; otherwise the watch signals
         */
        record Events(List<KvProto.Event> events, long revision, boolean fragment, boolean more) implements Next {}

        record Compacted(long revision) implements Next {}

        /** The events are being read from the disk. The watch signals when they are there. */
        record Loading() implements Next {}
    }

    private final long id;
    private final KeyRange range;
    private final long startRevision;
    private final boolean fragments;
    private final boolean progress;
    private final WatchEventEncoder encoder;
    private final Watch watch;

    /** Whether it stands in its stream's queue. The stream's. */
    boolean due;

    /** Every event up to this revision has been returned. */
    private long through;

    private boolean closed;

    /** The start of a revision whose rest is being loaded. */
    private List<KvProto.Event> events = new ArrayList<>();

    private long bytes;
    private boolean eventsSinceTick;
    private boolean progressDue;

    /**
     * @param startRevision as the client requested it; 0 for the next revision
     * @param fragments whether the client takes a revision in parts
     * @param progress whether it is told how far the watch is when there are no events
     * @param signal called by the applying thread when a watch that had nothing has something
     */
    ClientWatch(
            long id,
            Keyspace keyspace,
            WatchRequest request,
            long startRevision,
            boolean fragments,
            boolean progress,
            WatchEventEncoder encoder,
            Consumer<ClientWatch> signal) {
        this.id = id;
        this.range = request.range();
        this.startRevision = startRevision;
        this.fragments = fragments;
        this.progress = progress;
        this.encoder = encoder;
        this.watch = keyspace.watch(request, () -> signal.accept(this));
    }

    long id() {
        return id;
    }

    KeyRange range() {
        return range;
    }

    /**
     * The next answer. A revision is whole unless the client takes fragments, or it is larger than
     * {@code maxBytes}.
     *
     * @param lastRevision later events are held back
     */
    Next next(long lastRevision, int maxBytes) {
        while (true) {
            switch (watch.pollCached(EtcdLimits.EVENTS_PER_ANSWER, EtcdLimits.FRAGMENT_BYTES, lastRevision)) {
                case null -> {
                    return new Next.Loading();
                }
                case Watch.Polled.Compacted(var revision) -> {
                    return new Next.Compacted(revision);
                }
                case Watch.Polled.Events polled -> {
                    for (Event event : polled.events()) {
                        KvProto.Event encoded = encoder.encode(event);
                        bytes += encoded.getSerializedSize();
                        events.add(encoded);
                    }
                    boolean whole = !polled.fragment();
                    if (whole || fragments || bytes >= maxBytes) {
                        eventsSinceTick |= !events.isEmpty();
                        through = polled.through();
                        var next = new Next.Events(events, revision(polled), !whole && fragments, polled.more());
                        events = new ArrayList<>();
                        bytes = 0;
                        return next;
                    }
                }
            }
        }
    }

    /** Returns whether {@link #next} has returned every event up to this revision. */
    boolean hasReached(long revision) {
        return through >= revision;
    }

    /**
     * Returns whether the watch is open and starts after this revision. It must not get a progress notification then:
     * the client would resume from there after a reconnect, and receive events that it did not request.
     */
    boolean startsAfter(long revision) {
        return !closed && startRevision > revision;
    }

    /** Of a revision that is not yet complete {@code through} is still the one before. */
    private static long revision(Watch.Polled.Events polled) {
        return polled.events().isEmpty()
                ? polled.through()
                : Math.max(polled.through(), polled.events().getLast().current().modRevision());
    }

    /**
     * At regular times: whether the client is to be told how far the watch is, because it has heard nothing since the
     * last.
     */
    boolean tick() {
        progressDue = progress && !eventsSinceTick;
        eventsSinceTick = false;
        return progressDue;
    }

    /** Whether {@link #tick} said so and this was not asked since. */
    boolean takeProgressDue() {
        boolean taken = progressDue;
        progressDue = false;
        return taken;
    }

    boolean closed() {
        return closed;
    }

    void close() {
        closed = true;
        watch.close();
    }
}
