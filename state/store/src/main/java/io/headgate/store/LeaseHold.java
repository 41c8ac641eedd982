package io.headgate.store;

/** A handle to a lease that is being kept alive. Thread-safe. */
public interface LeaseHold extends AutoCloseable {

    /** Its id, to attach keys to. */
    long id();

    /**
     * Greater than that of every lease granted before: whoever is handed a smaller one is being talked to by the past.
     */
    long fencingToken();

    /**
     * Whether it surely has not expired yet, by this machine's monotonic clock: counted from before the last renewal
     * was sent, so that it is given up here not later than the store lets others have it.
     */
    boolean isHeld();

    /**
     * How long {@link #isHeld} stays true if no renewal succeeds any more, in nanoseconds; 0 if it is not, or if this
     * cannot say. Whoever acts by a lease where no thread of his looks has to know beforehand when it ends.
     */
    default long leftNanos() {
        return 0;
    }

    /**
     * Renews it no more: it ends when its time is over, and its keys with it. For who cannot say whether that has ended
     * which only the holder may do, and so must not give it back early. One that cannot do this goes on as before.
     */
    default void letEnd() {}

    /** Revokes it, if that is still possible, and deletes its keys. */
    @Override
    void close();
}
