package io.headgate.sql.storage;

import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.function.FunctionContext;

/** The parts of a running statement that reading and writing tables needs. Confined to the session's thread. */
public interface QueryContext extends FunctionContext {
    /** Returns the catalog as the transaction sees it, including changes that the running statement has made. */
    SchemaCatalog catalog();

    SessionTransaction transaction();

    /** Returns the compiler for the current {@link #catalog}. */
    StoredExpressions expressions();

    /** Returns heap that was {@linkplain #reserve reserved}. */
    void release(long bytes);
}
