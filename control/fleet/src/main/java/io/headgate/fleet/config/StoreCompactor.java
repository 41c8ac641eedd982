package io.headgate.fleet.config;

import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.time.Duration;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the store's history of overwritten and deleted values, which nodes never read and which would fill the
 * store. A store has one history for all its keys, so it is compacted only if it holds nothing but Headgate's keys.
 * Thread-safe; blocks.
 */
public final class StoreCompactor {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCompactor.class);
    private static final KeyRange BEFORE_OURS = new KeyRange(Bytes.EMPTY, ConfigStoreKeys.HEADGATE.from());
    private static final KeyRange AFTER_OURS =
            new KeyRange(Objects.requireNonNull(ConfigStoreKeys.HEADGATE.to()), null);

    /** Exists once SQL has created an object. */
    private static final Bytes SQL_CATALOG = Bytes.of("/headgate/sql/catalog");

    /** The retention that is recommended for SQL, and well above the five minutes that a query may take. */
    private static final Duration SQL_HISTORY = Duration.ofMinutes(30);

    private final Store store;

    public StoreCompactor(Store store) {
        this.store = store;
    }

    /** Returns the history that callers must leave for running SQL statements; zero if there are no SQL tables. */
    public Duration sqlRetention() {
        try {
            return store.get(SQL_CATALOG).isPresent() ? SQL_HISTORY : Duration.ZERO;
        } catch (Unavailable failed) {
            if (failed.reason() != Unavailable.Reason.DENIED) {
                throw failed;
            }
            // This user cannot compact either.
            return Duration.ZERO;
        }
    }

    /**
     * Discards the history before {@code revision}, if the store has no keys but Headgate's. With authentication that
     * needs the root role; without it, this logs a warning. Callers compact rarely, which bounds those warnings.
     */
    public void compact(long revision) {
        try {
            if (store.range(BEFORE_OURS, 1).isEmpty()
                    && store.range(AFTER_OURS, 1).isEmpty()) {
                store.compact(revision);
            }
        } catch (Unavailable failed) {
            if (failed.reason() != Unavailable.Reason.DENIED) {
                throw failed;
            }
            LOG.warn("The store's history was not compacted, because that needs the root role. Make sure that its"
                    + " members have auto-compaction-retention set.");
        }
    }
}
