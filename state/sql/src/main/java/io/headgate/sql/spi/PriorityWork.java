package io.headgate.sql.spi;

/** Work of the process that has priority over SQL statements, such as serving requests. Thread-safe. */
public interface PriorityWork {
    PriorityWork NONE = () -> 0;

    /** Returns the CPU time that the work has used since an arbitrary moment. Polled ten times a second. */
    long usedNanos();

    /**
     * Lowers the priority of the calling thread. Called after each pause of a statement, because a virtual thread may
     * resume on another carrier thread.
     */
    default void lowerPriority() {}

    /** Yields the processor to waiting threads, if there are any. */
    default void yieldProcessor() {}
}
