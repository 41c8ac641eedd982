package io.headgate.store;

import io.headgate.pages.PageAccess;
import io.headgate.pages.PageMiss;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the changes to a key range. Watchers poll it, so a slow watcher costs the store only its position,
 * until compaction passes that position and the watcher is notified.
 *
 * <p>Polled by one thread at a time.
 *
 * <h2>Why no wake-up is lost</h2>
 *
 * <p>The poller arms the watch and then looks at the revision once more. The applying thread publishes a revision and
 * then looks for armed watches. Whichever comes second sees the other. A watch that is still armed has had no change in
 * its range up to the revision whose watches have all been looked for, so that an idle watch is never behind, and
 * compaction cannot overtake it.
 */
public final class Watch implements AutoCloseable {
    /** {@link #signal}: it is being polled, or has to be. Otherwise the first revision with a change in the range. */
    private static final long POLLING = 0;

    /** {@link #signal}: it had nothing more, and nothing has come since. */
    private static final long ARMED = -1;

    private final Keyspace keyspace;
    private final WatchRequest request;
    private final long number;
    private final Runnable ready;
    private final long from;
    private final AtomicLong signal = new AtomicLong(POLLING);

    /** The first change that has not been returned. Confined to the poller. */
    private ChangePosition next;

    /** A poll that a reader thread has taken over after a cache miss. Confined to the poller. */
    private @Nullable CompletableFuture<Polled> loading;

    Watch(Keyspace keyspace, WatchRequest request, long number, Runnable ready) {
        this.keyspace = keyspace;
        this.request = request;
        this.number = number;
        this.ready = ready;
        this.from = request.fromRevision() == 0 ? keyspace.revision() + 1 : request.fromRevision();
        this.next = ChangePosition.startOf(from);
    }

    /** What a poll gave. */
    public sealed interface Polled {

        /**
         * Changes, in the order they were made.
         *
         * @param through every event up to this revision has been given
         * @param fragment whether the last event's revision has more than fitted: its rest comes first in the next poll
         * @param more whether the next poll may give more at once; if not, {@code ready} is called when it would
         */
        record Events(List<Event> events, long through, boolean fragment, boolean more) implements Polled {}

        /** Changes that it would have to give were compacted. It gives nothing any more. */
        record Compacted(long compactedRevision) implements Polled {}
    }

    KeyRange range() {
        return request.range();
    }

    /** Unlike that of any other watch of the store. */
    long number() {
        return number;
    }

    /**
     * Returns the next changes: whole revisions, unless one alone exceeds the limits. May block on the disk.
     *
     * @param maxEvents at least 1
     * @param maxBytes of keys and values; one event is given even if it is larger
     */
    public Polled poll(int maxEvents, long maxBytes) {
        return poll(maxEvents, maxBytes, Long.MAX_VALUE);
    }

    /**
     * Like {@link #poll(int, long)}, but stops after a revision. Later revisions are reported only as {@code more}.
     *
     * @param lastRevision not below any revision that an earlier poll has returned
     */
    public Polled poll(int maxEvents, long maxBytes, long lastRevision) {
        return poll(PageAccess.BLOCKING, maxEvents, maxBytes, lastRevision);
    }

    /**
     * Like {@link #poll(int, long, long)}, for event loops. If the changes are not cached, it returns null while a
     * reader thread loads them with these limits. {@code ready} is then called, and the next call returns them.
     *
     * @throws Unavailable if they are on a damaged page
     */
    public @Nullable Polled pollCached(int maxEvents, long maxBytes, long lastRevision) {
        if (loading != null) {
            return loading.isDone() ? takeLoaded(loading) : null;
        }
        try {
            return poll(PageAccess.CACHED, maxEvents, maxBytes, lastRevision);
        } catch (PageMiss _) {
            // The caller may pass any revision from now on as its next bound.
            long last = Math.min(lastRevision, keyspace.revision());
            loading = keyspace.offload(() -> poll(maxEvents, maxBytes, last));
            loading.whenComplete((_, _) -> ready.run());
            return null;
        }
    }

    private Polled takeLoaded(CompletableFuture<Polled> loaded) {
        loading = null;
        if (loaded.isCompletedExceptionally() && loaded.exceptionNow() instanceof RuntimeException failure) {
            throw failure;
        }
        // A signal that came during the load was spent on a call that returned null, so the caller has to poll again.
        return switch (loaded.join()) {
            case Polled.Events(var events, var through, var fragment, var _) ->
                new Polled.Events(events, through, fragment, /* more= */ true);
            case Polled.Compacted compacted -> compacted;
        };
    }

    private Polled poll(PageAccess access, int maxEvents, long maxBytes, long lastRevision) {
        if (maxEvents < 1) {
            throw new IllegalArgumentException("maxEvents: " + maxEvents + " (expected: 1 or more)");
        }
        catchUpWithSignal();
        return keyspace.run(access, view -> {
            // The history keeps the compacted revision itself, including its deletes.
            if (next.revision() < view.summary.compactedRevision) {
                return new Polled.Compacted(view.summary.compactedRevision);
            }
            long last = Math.min(view.revision(), lastRevision);
            ChangeReader.Batch batch = new ChangeReader(view, request).read(next, last, maxEvents, maxBytes);
            next = batch.next();
            boolean more = next.revision() <= view.revision() || !arm(view.revision());
            return new Polled.Events(batch.events(), Math.min(next.revision() - 1, last), batch.isFragment(), more);
        });
    }

    /** Passes over the revisions in which the applying thread has found nothing for this watch. */
    private void catchUpWithSignal() {
        long quiet = keyspace.signalledRevision();
        long before = signal.getAndSet(POLLING);
        long first = before == ARMED ? quiet + 1 : before;
        if (before != POLLING && first > next.revision()) {
            next = ChangePosition.startOf(first);
        }
    }

    /** Waits for a change after a revision. Returns false if there may be one already. */
    private boolean arm(long current) {
        signal.set(ARMED);
        if (keyspace.revision() == current) {
            return true;
        }
        // Discard any signal that has arrived: it may be for a later revision than one published before the arming,
        // and the next poll would skip to it.
        signal.set(POLLING);
        return false;
    }

    /** Tells it, on the applying thread, that a revision has changed a key of its range. */
    void changed(KeyValue change) {
        if (signal.get() == ARMED
                && change.modRevision() >= from
                && request.matches(change.key(), /* isDelete= */ change.version() == 0)
                && signal.compareAndSet(ARMED, change.modRevision())) {
            ready.run();
        }
    }

    /** Tells it, on the applying thread, to look at everything from a revision on. */
    void missed(long revision) {
        if (signal.get() == ARMED && signal.compareAndSet(ARMED, revision)) {
            ready.run();
        }
    }

    /** Ends it; {@code ready} is not called any more, but for a call that is under way. */
    @Override
    public void close() {
        keyspace.end(this);
        signal.set(POLLING);
    }
}
