package io.headgate.sql.storage;

import io.headgate.store.Store;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The state that the sessions of a node share. */
@SuppressWarnings({"DoNotCallSuggester", "unused"})
public final class SqlStorage implements AutoCloseable {
    public SqlStorage(
            @Nullable Store store, io.headgate.sql.spi.SqlEnvironment environment, BooleanSupplier mayWriteFormat2) {}

    /** Starts the background schema jobs, unless they run already. */
    public void startJobs() {}

    /** {@code checkMayWrite} throws if the session must not change stored objects. */
    public SessionTransaction newSession(Runnable checkCancelled, Runnable checkMayWrite) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
