package io.headgate.sql.storage.transaction;

import io.headgate.store.IsolationLevel;

/** The isolation levels of SQL transactions. */
public enum SqlIsolation {
    /** Each statement reads a new snapshot. The commit depends on the rows that were locked, since they were locked. */
    READ_COMMITTED,
    /** Snapshot isolation: the commit depends on the keys that it writes. */
    REPEATABLE_READ,
    /** The commit depends on everything that was read. */
    SERIALIZABLE;

    /** Returns the level of the store's transaction. */
    public IsolationLevel inStore() {
        return this == SERIALIZABLE ? IsolationLevel.STRICT : IsolationLevel.SNAPSHOT;
    }
}
