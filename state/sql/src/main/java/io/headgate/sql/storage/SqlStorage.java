package io.headgate.sql.storage;

import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.storage.format.CatalogCodec;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.sql.storage.transaction.SessionHooks;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.sql.storage.transaction.TemporarySpace;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The storage state that the sessions of a node share. Thread-safe. */
public final class SqlStorage implements AutoCloseable {
    /** After waiting for the store in vain, transactions do not wait for it again for this long. */
    private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final @Nullable Services services;
    private final SqlEnvironment environment;
    private final IntPredicate mayWriteFormat;
    private final TemporarySpace temporarySpace;
    private final CheckSpace checkSpace;
    private final DatabaseLocale locale = new DatabaseLocale(this);
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final AtomicReference<CatalogVersion> newestCatalog = new AtomicReference<>(CatalogVersion.ABSENT);
    private volatile @Nullable Outage outage;

    /** The parts that exist only with a store. */
    record Services(Store store, SharedSequences sequences, SchemaJobs jobs, StorageMaintenance maintenance) {}

    /**
     * A decoded catalog.
     *
     * @param modRevision the revision that wrote it
     * @param readAt a revision at which it was current
     */
    record CatalogVersion(StoredCatalog catalog, int format, long modRevision, long readAt) {
        static final CatalogVersion ABSENT = new CatalogVersion(StoredCatalog.INITIAL, 1, 0, 0);
    }

    private record Outage(Unavailable cause, long nanos) {}

    /**
     * Creates the storage of a node, without reading the store.
     *
     * @param mayWriteFormat whether all nodes can read a format of SQL tables
     */
    public SqlStorage(@Nullable Store store, SqlEnvironment environment, IntPredicate mayWriteFormat) {
        this.environment = environment;
        checkSpace = new CheckSpace(environment.heapBytes());
        this.mayWriteFormat = mayWriteFormat;
        temporarySpace = new TemporarySpace(Runtime.getRuntime().maxMemory() / SqlLimits.HEAP_PER_TEMPORARY_BYTE);
        if (store == null) {
            services = null;
        } else {
            var jobs = new SchemaJobs(store);
            services = new Services(
                    store, new SharedSequences(store), jobs, new StorageMaintenance(store, jobs, environment));
        }
    }

    /** Continues, once, the schema jobs that a stopped node may have left. */
    public void startJobs() {
        if (services != null && !isStarted.getAndSet(true)) {
            services.maintenance().wake();
        }
    }

    public SessionTransaction newSession(SessionHooks hooks) {
        return new SessionTransaction(this, hooks, new TransactionKeys(hooks, temporarySpace));
    }

    CheckSpace checkSpace() {
        return checkSpace;
    }

    public DatabaseLocale locale() {
        return locale;
    }

    boolean hasStore() {
        return services != null;
    }

    Services services() {
        if (services == null) {
            throw StoreErrors.noStore();
        }
        return services;
    }

    SqlEnvironment environment() {
        return environment;
    }

    /** Returns whether all nodes can read a format, and none is held. This reads the store. */
    boolean mayWriteFormat(int format) {
        return mayWriteFormat.test(format);
    }

    /** Begins a transaction after all acknowledged commits, and fails at once if that has just timed out. */
    Transaction begin(IsolationLevel level) {
        Outage last = outage;
        if (last != null && environment.nanoTime() - last.nanos() < OUTAGE_NANOS) {
            throw last.cause();
        }
        try {
            Store store = services().store();
            if (level != IsolationLevel.STRICT) {
                // This level begins at what the member has applied, which a read brings up to date.
                store.get(StoreKeys.NEXT_STAGED_ID);
            }
            return store.begin(level);
        } catch (Unavailable unavailable) {
            outage = new Outage(unavailable, environment.nanoTime());
            throw unavailable;
        }
    }

    CatalogVersion newestCatalog() {
        return Objects.requireNonNull(newestCatalog.get());
    }

    /** Returns the catalog at a transaction's revision. Each version is decoded once. */
    CatalogVersion catalog(TransactionKeys keys) {
        CatalogVersion known = newestCatalog();
        long revision = keys.revision();
        if (known.modRevision() <= revision && revision == known.readAt()) {
            return known;
        }
        KeyValue stored = keys.peek(StoreKeys.CATALOG);
        long modRevision = stored == null ? 0 : stored.modRevision();
        CatalogVersion found;
        if (modRevision == known.modRevision()) {
            found = new CatalogVersion(known.catalog(), known.format(), modRevision, revision);
        } else if (stored == null) {
            found = new CatalogVersion(StoredCatalog.INITIAL, 1, 0, revision);
        } else {
            found = new CatalogVersion(
                    CatalogCodec.decode(stored.value()), CatalogCodec.format(stored.value()), modRevision, revision);
        }
        if (revision > known.readAt()) {
            newestCatalog.compareAndSet(known, found);
        }
        return found;
    }

    @Override
    public void close() {
        if (services != null) {
            services.maintenance().close();
        }
    }
}
