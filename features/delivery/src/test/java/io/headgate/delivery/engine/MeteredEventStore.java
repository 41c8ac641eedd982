package io.headgate.delivery.engine;

import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStore;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.codec.EventStoreCodec;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Counts the requests to an event store, and the encoded bytes of requests and results. Confined to one thread. */
final class MeteredEventStore implements EventStore {
    long writes;
    long reads;
    long bytes;

    /** Selects the requests to reject, as a member of an earlier release does. */
    Predicate<Object> isUnknown = _ -> false;

    private final EventStore store;

    MeteredEventStore(EventStore store) {
        this.store = store;
    }

    @Override
    public <R> CompletableFuture<R> submit(EventCommand<R> command) {
        writes++;
        bytes += EventStoreCodec.encodeCommand(command).length;
        return isUnknown.test(command)
                ? unknown()
                : store.submit(command).thenApply(result -> {
                    bytes += EventStoreCodec.encodeResult(command, result).length;
                    return result;
                });
    }

    @Override
    public <R> CompletableFuture<R> query(EventQuery<R> query) {
        reads++;
        bytes += EventStoreCodec.encodeQuery(query).length;
        return isUnknown.test(query)
                ? unknown()
                : store.query(query).thenApply(result -> {
                    bytes += EventStoreCodec.encodeResult(query, result).length;
                    return result;
                });
    }

    private static <R> CompletableFuture<R> unknown() {
        return CompletableFuture.failedFuture(new EventStoreRejection(
                EventStoreRejection.Reason.INVALID, "malformed request: byte 2: tag 18 (expected: 0..13)"));
    }
}
