package io.headgate.sql.storage.transaction;

import java.util.function.Supplier;

/** The calls from the storage layer back to the session on whose thread it runs. */
public interface SessionHooks {
    /** Throws if the statement was cancelled or has timed out. */
    void checkCancelled();

    /** Throws if the session must not change stored data. Not called for temporary tables. */
    void checkMayWrite();

    /** Runs work that waits for the store's commits, during which other statements may have the processor. */
    <T> T whileWaiting(Supplier<T> work);

    /** Reports the progress of a statement whose changed rows have left the heap. */
    void countSpilledRows(int rows);

    /** Reports the progress of a merge, in rows and index entries. */
    void countMergedKeys(int keys);
}
