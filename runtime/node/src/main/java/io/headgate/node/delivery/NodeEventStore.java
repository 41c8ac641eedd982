package io.headgate.node.delivery;

import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStore;
import io.headgate.node.component.NodeContext;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The event store of a node: its fleet's store, or a private one in its data directory. Thread-safe. */
public final class NodeEventStore implements EventStore, AutoCloseable {
    /** Starts nothing. Requests wait a bounded time for {@link #open}. */
    public NodeEventStore(NodeContext context) {}

    /** Opens the store unless it is open. Blocks. A successor calls it after the old process has released. */
    public void open() throws IOException {}

    /** Closes a private store after its requests in flight, so that another process can open it. Blocks. */
    public void release() {}

    /** Returns why the store cannot be used, or null. */
    public @Nullable String problem() {
        return null;
    }

    @Override
    public <R> CompletableFuture<R> submit(EventCommand<R> command) {
        throw new UnsupportedOperationException();
    }

    @Override
    public <R> CompletableFuture<R> query(EventQuery<R> query) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
