package io.headgate.sql.storage.lock;

import java.util.List;
import java.util.function.Supplier;

/** The calls from a transaction's locks back to the session on whose thread they are taken. */
public interface LockSession {
    /** Returns the session's {@code pg_backend_pid()}. */
    int processId();

    /** Returns the value of {@code lock_timeout}, which is 0 for none. */
    long lockTimeoutMillis();

    /** Reads the clock, and throws if the statement was cancelled or has timed out. */
    void checkDeadline();

    /** Runs work that waits for the store, during which other statements may have the processor. */
    <T> T whileWaiting(Supplier<T> work);

    /** Publishes whether the session waits for a lock. */
    void setWaitingForLock(boolean isWaiting);

    List<AdvisoryLockName> advisoryLocks();
}
