package io.headgate.bench.store;

import io.headgate.bench.load.LoadResult;
import java.io.IOException;

/** A set of connected store clients, ready to generate load. Confined to one thread. */
interface StoreLoadSession extends AutoCloseable {

    /**
     * Lets them work for that long and then waits until every call is answered.
     *
     * @throws IOException when a connection breaks
     */
    LoadResult run(long durationNanos) throws IOException;

    @Override
    void close() throws IOException;
}
