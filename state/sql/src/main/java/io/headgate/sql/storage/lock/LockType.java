package io.headgate.sql.storage.lock;

import java.util.Locale;

/** The kinds of locked objects, with PostgreSQL's names. */
public enum LockType {
    RELATION,
    /** A row, a unique key, or the rows of a table together. */
    TUPLE,
    /** The catalog. */
    OBJECT,
    ADVISORY;

    /** Returns the value of {@code pg_locks.locktype} and {@code pg_stat_activity.wait_event}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
