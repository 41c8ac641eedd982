package io.headgate.sql.storage;

import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.storage.format.CatalogCodec;
import io.headgate.sql.storage.format.Overlay;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.sql.storage.lock.LockSession;
import io.headgate.sql.storage.lock.NodeLocks;
import io.headgate.sql.storage.lock.TransactionLocks;
import io.headgate.sql.storage.transaction.SessionHooks;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.sql.storage.transaction.TemporarySpace;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import java.util.Map;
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
    private final NodeLocks locks;
    private final DatabaseLocale locale = new DatabaseLocale(this);
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final AtomicReference<CatalogVersion> newestCatalog = new AtomicReference<>(CatalogVersion.ABSENT);
    private volatile @Nullable Outage outage;

    /** The parts that exist only with a store. */
    record Services(Store store, SharedSequences sequences, SchemaJobs jobs, StorageMaintenance maintenance) {}

    /**
     * A decoded catalog.
     *
     * @param encoded its stored form, which a commit may write back unchanged
     * @param overlays by the storage id of their target; every change of them writes the catalog too
     * @param modRevision the revision that wrote it
     * @param readAt a revision at which it was current
     */
    record CatalogVersion(
            StoredCatalog catalog, Bytes encoded, Map<Integer, Overlay> overlays, long modRevision, long readAt) {
        static final CatalogVersion ABSENT = new CatalogVersion(StoredCatalog.INITIAL, Bytes.EMPTY, Map.of(), 0, 0);

        int format() {
            return encoded.isEmpty() ? 1 : CatalogCodec.format(encoded);
        }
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
        locks = new NodeLocks(store, environment);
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

    public SessionTransaction newSession(SessionHooks hooks, LockSession session) {
        return new SessionTransaction(this, hooks, new TransactionLocks(locks, session));
    }

    public NodeLocks locks() {
        return locks;
    }

    TemporarySpace temporarySpace() {
        return temporarySpace;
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

    /** Returns the catalog at a revision. Each version is decoded once. */
    CatalogVersion catalog(long revision) {
        CatalogVersion known = newestCatalog();
        if (known.modRevision() > 0 && known.modRevision() <= revision && revision <= known.readAt()) {
            return known;
        }
        Store store = services().store();
        long modRevision = store.modRevisionAt(revision, StoreKeys.CATALOG);
        CatalogVersion found;
        if (modRevision == known.modRevision()) {
            found = new CatalogVersion(known.catalog(), known.encoded(), known.overlays(), modRevision, revision);
        } else if (modRevision == 0) {
            found = new CatalogVersion(StoredCatalog.INITIAL, Bytes.EMPTY, Map.of(), 0, revision);
        } else {
            Bytes encoded =
                    store.getAt(revision, StoreKeys.CATALOG).orElseThrow().value();
            found = new CatalogVersion(
                    encoded.equals(known.encoded()) ? known.catalog() : CatalogCodec.decode(encoded),
                    encoded,
                    services().jobs().overlaysAt(revision),
                    modRevision,
                    revision);
            if (!found.overlays().isEmpty()) {
                // The node that merges them may die.
                services().maintenance().wake();
            }
        }
        if (revision > known.readAt()) {
            newestCatalog.compareAndSet(known, found);
        }
        return found;
    }

    @Override
    public void close() {
        locks.close();
        if (services != null) {
            services.maintenance().close();
        }
    }
}
