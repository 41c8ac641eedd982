package io.headgate.sql.storage;

import org.jspecify.annotations.Nullable;

/**
 * Ends a statement that has changed rows or definitions but returned nothing yet, so that the session runs it again on
 * a newer snapshot, after {@link SessionTransaction#restart}.
 */
public final class StatementRestart extends RuntimeException {
    /** Acquires the lock that the statement lacked; null if it keeps the locks that it has. */
    final transient @Nullable Runnable locking;

    StatementRestart(@Nullable Runnable locking) {
        super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.locking = locking;
    }
}
