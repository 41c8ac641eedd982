package io.headgate.events.machine;

import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStore;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.codec.EventStoreCodec;
import io.headgate.pages.MemoryFile;
import io.headgate.pages.PageAccess;
import io.headgate.pages.PageEditor;
import io.headgate.pages.PageFile;
import io.headgate.pages.PageSettings;
import io.headgate.pages.PageSnapshot;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * An event store on the heap, for tests and the simulator. It runs the real state machine on the calling thread, and
 * starts no thread of its own. Guarded by its monitor; futures complete outside it.
 *
 * <p>Every future is complete when it is returned, except that of an {@link EventQuery.AwaitActivity} with nothing to
 * report. That one completes with the next activity or with {@link #endWaits}, because this store has no timer.
 */
public final class MemoryEventStore implements EventStore {
    private static final PageSettings SETTINGS = PageSettings.withCache(8 << 20);

    private final LongSupplier clockMillis;
    private PageSnapshot snapshot = PageFile.create(new MemoryFile(), SETTINGS).snapshot();
    private CompletableFuture<Boolean> nextActivity = new CompletableFuture<>();

    /** Creates an empty store that takes the time of each command from a clock. */
    public MemoryEventStore(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    /**
     * Applies a command, after passing it through the codec as a replicated store does.
     *
     * @throws EventStoreRejection if it had no effect
     */
    public <R> R apply(EventCommand<R> command) {
        @SuppressWarnings("unchecked") // the same record
        var logged = (EventCommand<R>)
                EventStoreCodec.decodeCommand(ByteBuffer.wrap(EventStoreCodec.encodeCommand(command)));
        R result;
        boolean isActivity;
        synchronized (this) {
            try (PageEditor editor = snapshot.edit(PageAccess.BLOCKING)) {
                long counter = EventStateMachine.activityCounter(editor);
                result = EventStateMachine.apply(editor, logged, clockMillis.getAsLong());
                isActivity = EventStateMachine.activityCounter(editor) != counter;
                editor.spillIfFull();
                snapshot.close();
                snapshot = editor.snapshot();
            }
        }
        if (isActivity) {
            endWaits();
        }
        return result;
    }

    /**
     * Runs a query without waiting for activity.
     *
     * @throws EventStoreRejection if it is invalid
     */
    public synchronized <R> R read(EventQuery<R> query) {
        return EventStateMachine.query(snapshot.reader(PageAccess.BLOCKING), query);
    }

    /** Completes the queries that wait for activity, as the timeout of a real store does. */
    public void endWaits() {
        CompletableFuture<Boolean> waiting;
        synchronized (this) {
            waiting = nextActivity;
            nextActivity = new CompletableFuture<>();
        }
        waiting.complete(true);
    }

    @Override
    public <R> CompletableFuture<R> submit(EventCommand<R> command) {
        return completed(() -> apply(command));
    }

    @Override
    public synchronized <R> CompletableFuture<R> query(EventQuery<R> query) {
        if (query instanceof EventQuery.AwaitActivity await
                && await.after() == EventStateMachine.activityCounter(snapshot.reader(PageAccess.BLOCKING))) {
            return nextActivity.thenApply(_ -> read(query));
        }
        return completed(() -> read(query));
    }

    private static <R> CompletableFuture<R> completed(Supplier<R> request) {
        try {
            return CompletableFuture.completedFuture(request.get());
        } catch (EventStoreRejection rejection) {
            return CompletableFuture.failedFuture(rejection);
        }
    }
}
