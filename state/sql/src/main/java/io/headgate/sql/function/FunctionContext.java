package io.headgate.sql.function;

import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.value.ValueContext;

/** The parts of a running statement that functions may use. Confined to the session's thread. */
public interface FunctionContext extends ValueContext {
    /** Returns the start of the statement, in microseconds since 2000-01-01 UTC. */
    long statementMicros();

    /** Returns the current time, in microseconds since 2000-01-01 UTC. */
    long clockMicros();

    SessionRandom random();

    /** Counts heap that stays in use against the memory limit of the statement, and throws beyond it. */
    void reserve(long bytes);

    void notice(SqlNotice notice);
}
