package io.headgate.sql.session;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.spi.SystemTable;
import io.headgate.store.Store;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The SQL engine of one node. Thread-safe. */
public final class SqlEngine implements AutoCloseable {
    /** Creates an engine in the real environment, for a fleet without older nodes. */
    public SqlEngine(@Nullable Store store, Supplier<List<SystemTable>> tables) {
        this(store, tables, SqlEnvironment.REAL, () -> true);
    }

    public SqlEngine(
            @Nullable Store store,
            Supplier<List<SystemTable>> tables,
            SqlEnvironment environment,
            BooleanSupplier isFleetUpgraded) {}

    /** Opens a session that discards notices. */
    public SqlSession open(SqlUser user) {
        return open(user, "headgate", _ -> {});
    }

    @SuppressWarnings("DoNotCallSuggester")
    public SqlSession open(SqlUser user, String database, Consumer<SqlNotice> notices) {
        throw SqlException.unsupported("a session");
    }

    @Override
    public void close() {}
}
