package io.headgate.sql.storage.lock;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

    /** Publishes the kind of lock that the session waits for, or with null that the wait has ended. */
    void setAwaitedLock(@Nullable LockType type);

    List<AdvisoryLockName> advisoryLocks();
}
