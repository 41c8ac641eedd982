package io.headgate.sql.session;

import io.headgate.sql.activity.SessionRegistry;
import io.headgate.sql.session.locks.LockDirectory;
import io.headgate.sql.session.resources.CpuScheduler;
import io.headgate.sql.session.resources.QueryMemoryPool;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.spi.SystemTable;
import io.headgate.sql.storage.SqlStorage;
import io.headgate.sql.storage.lock.NodeLocks;
import io.headgate.sql.value.SqlLocale;
import io.headgate.sql.value.datetime.JavaTime;
import io.headgate.store.Store;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The SQL engine of one node. Thread-safe. */
public final class SqlEngine implements AutoCloseable {
    private final NodeResources resources;

    private final AtomicInteger lastProcessId = new AtomicInteger();

    /** Written by the configuring thread, read by each thread that opens a session. */
    private volatile SqlOptions options = SqlOptions.DEFAULT;

    /** Creates an engine in the real environment, for a fleet without older nodes. */
    public SqlEngine(@Nullable Store store, Supplier<List<SystemTable>> tables) {
        this(store, tables, SqlEnvironment.REAL, _ -> true);
    }

    /**
     * Creates an engine.
     *
     * @param store holds the user's tables; null if there is none. The engine does not close it.
     * @param tables the system tables, requested once, for the first session
     * @param mayWriteFormat whether all nodes that share the store can read a format of SQL tables
     */
    public SqlEngine(
            @Nullable Store store,
            Supplier<List<SystemTable>> tables,
            SqlEnvironment environment,
            IntPredicate mayWriteFormat) {
        resources = new NodeResources(
                store,
                new SqlStorage(store, environment, mayWriteFormat),
                new VirtualTables(tables),
                new SessionRegistry(),
                LockDirectory.factory(store),
                new CpuScheduler(environment, environment.processors()),
                new QueryMemoryPool(environment.heapBytes()),
                environment,
                JavaTime.timestampOfEpochMillis(environment.wallMillis()));
    }

    /** Sets the options of the sessions that are opened from now on. */
    public void configure(SqlOptions next) {
        options = next;
        resources.storage().locale().configure(next.locale());
    }

    /** Returns the locale of the database, if it has objects and a session has read their definitions. */
    public Optional<SqlLocale> recordedLocale() {
        return resources.storage().locale().recorded();
    }

    /** Opens a session that discards notices. The caller must close it. */
    public SqlSession open(SqlUser user) {
        return open(user, new SessionClient(lastProcessId.incrementAndGet(), /* address= */ null, _ -> {}, () -> {}));
    }

    /** Opens a session, which the caller must close. */
    public SqlSession open(SqlUser user, SessionClient client) {
        resources.storage().startJobs();
        return new ClientSession(resources, options, user, client);
    }

    public SessionRegistry sessions() {
        return resources.sessions();
    }

    public NodeLocks.Counts lockCounts() {
        return resources.storage().locks().counts();
    }

    /** Returns the heap that statements, cursors and prepared statements have reserved. */
    public long reservedBytes() {
        return resources.memory().usedBytes();
    }

    /** Stops the background jobs. Another node, or the next start, continues them. */
    @Override
    public void close() {
        resources.storage().close();
    }
}
