package io.headgate.sql.value;

/** The parts of a session that conversions of values depend on. Confined to the session's thread. */
public interface ValueContext {
    /** Returns the session's current value of a setting. Cheap enough to call for every value. */
    <T> T setting(SessionSetting<T> setting);

    /** Returns the start of the transaction, which is {@code now()}, in microseconds since 2000-01-01 UTC. */
    long transactionMicros();

    /**
     * Throws if the statement was cancelled or has timed out, and may pause it in favour of other work. Costs a counter
     * increment on most calls, so a loop may call it in every iteration.
     */
    void checkCancelled();

    /** Returns the translation between object ids and names, for {@code regclass} and its relatives. */
    ObjectNames objectNames();

    /** Returns the locale of the database. This may need the store, so ask only for text that is not ASCII. */
    SqlLocale locale();
}
