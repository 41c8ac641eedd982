package io.headgate.sql.storage;

import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.CatalogCodec;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.sql.value.SqlLocale;
import io.headgate.store.IsolationLevel;
import java.util.Optional;

/**
 * Decides the locale of the database for one node. Thread-safe.
 *
 * <p>The first commit of the catalog records the locale that the committing node is configured with. It never changes
 * afterwards, because indexes, checks and generated columns depend on it. Until then each node uses its configuration.
 */
public final class DatabaseLocale {
    private final SqlStorage storage;

    /** The catalog of a new database, with the configured locale. Written by the configuring thread. */
    private volatile StoredCatalog initial = StoredCatalog.INITIAL;

    DatabaseLocale(SqlStorage storage) {
        this.storage = storage;
    }

    /** Sets the locale of a database in which nothing has been created. */
    public void configure(SqlLocale locale) {
        if (locale != initial.locale()) {
            initial = StoredCatalog.INITIAL.withLocale(locale);
        }
    }

    /** Returns the locale in the catalog, if this node has seen one. Does not read the store. */
    public Optional<SqlLocale> recorded() {
        SqlStorage.CatalogVersion newest = storage.newestCatalog();
        return newest.modRevision() == 0
                ? Optional.empty()
                : Optional.of(newest.catalog().locale());
    }

    /**
     * Returns the locale for a statement. Unless it is recorded, this begins the transaction, so that a plan with
     * folded constants is valid only for the present catalog.
     */
    public SqlLocale of(QueryContext context) {
        return recorded().orElseGet(() -> {
            SqlLocale locale = context.catalog().stored().locale();
            if (storage.hasStore() && storage.newestCatalog().readAt() == 0) {
                throw new SqlException(
                        SqlState.CANNOT_CONNECT_NOW, "the locale of the database is unknown: the store cannot be read");
            }
            return locale;
        });
    }

    /** Returns the locale for {@code SHOW}, which neither takes a snapshot nor fails without the store. */
    public SqlLocale shown() {
        return recorded().or(this::read).orElse(initial.locale());
    }

    private Optional<SqlLocale> read() {
        try {
            return StoreErrors.translating(
                            () -> storage.begin(IsolationLevel.STRICT).get(StoreKeys.CATALOG))
                    .map(stored -> CatalogCodec.decode(stored.value()).locale());
        } catch (SqlException _) {
            return Optional.empty();
        }
    }

    /** Gives the configured locale to a catalog that has never been stored. */
    SqlStorage.CatalogVersion applyTo(SqlStorage.CatalogVersion version) {
        return version.modRevision() == 0
                ? new SqlStorage.CatalogVersion(initial, version.encoded(), version.overlays(), 0, version.readAt())
                : version;
    }

    /** Throws if a change of this catalog would record a locale that some node cannot read. */
    void checkMayChange(SqlStorage.CatalogVersion version) {
        SqlLocale locale = version.catalog().locale();
        if (version.modRevision() == 0
                && locale != SqlLocale.C
                && !storage.mayWriteFormat(CatalogCodec.LOCALE_FORMAT)) {
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot create a database with the locale " + locale.label()
                                    + " while an older node is registered or the store's format is held")
                    .withHint("Finish the upgrade and release the format, or set sql.locale to C.");
        }
    }
}
