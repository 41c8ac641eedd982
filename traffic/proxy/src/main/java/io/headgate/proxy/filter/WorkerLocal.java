package io.headgate.proxy.filter;

import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * The key of state that a filter type keeps for each event loop, such as a cache. The state survives reloads. Keys are
 * compared by identity, so keep one in a constant. Its bounds must count for the node: see {@link SharedResources}.
 */
public final class WorkerLocal<T> {
    private final Class<T> type;
    private final BiFunction<ScheduledExecutorService, SharedResources, T> create;
    private final Consumer<T> close;

    /**
     * @param create called with the event loop, and on it, at the first use
     * @param close called on the event loop when the proxy closes
     */
    public WorkerLocal(
            Class<T> type, BiFunction<ScheduledExecutorService, SharedResources, T> create, Consumer<T> close) {
        this.type = type;
        this.create = create;
        this.close = close;
    }

    public T create(ScheduledExecutorService loop, SharedResources shared) {
        return create.apply(loop, shared);
    }

    public T cast(Object state) {
        return type.cast(state);
    }

    public void close(Object state) {
        close.accept(cast(state));
    }
}
