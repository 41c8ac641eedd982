package io.headgate.events;

import io.headgate.store.Unavailable;
import java.util.concurrent.CompletableFuture;

/**
 * The client interface of the event store. Thread-safe, and never blocks. A future completes on a thread that must not
 * be blocked, always within a timeout. It fails with {@link EventStoreRejection} if the request has definitely had no
 * effect, or with {@link Unavailable}, which reports whether that is known.
 */
public interface EventStore {
    /** Applies a command at most once, and completes when it is durable. */
    <R> CompletableFuture<R> submit(EventCommand<R> command);

    /** Runs a query. All but {@link EventQuery.AwaitActivity} are linearizable. */
    <R> CompletableFuture<R> query(EventQuery<R> query);
}
