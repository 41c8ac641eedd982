package io.headgate.sql.execute.runtime;

import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.function.SessionRandom;
import io.headgate.sql.value.ObjectNames;
import io.headgate.sql.value.SessionSetting;
import io.headgate.sql.value.SqlLocale;

/**
 * The memory that one operator holds, which it releases all at once. It is also the context of aggregate functions, so
 * that their state is released with the operator.
 */
public final class MemoryAccount implements FunctionContext {
    /** Reserving ahead keeps the statement's shared counter out of the loop over rows. */
    private static final long CHUNK_BYTES = 4096;

    private final Execution execution;
    private long reservedBytes;
    private long usedBytes;

    public MemoryAccount(Execution execution) {
        this.execution = execution;
    }

    @Override
    public void reserve(long bytes) {
        usedBytes += bytes;
        if (usedBytes > reservedBytes) {
            long more = usedBytes - reservedBytes + Math.min(usedBytes, CHUNK_BYTES);
            execution.reserve(more);
            reservedBytes += more;
        }
    }

    public void releaseAll() {
        execution.release(reservedBytes);
        reservedBytes = 0;
        usedBytes = 0;
    }

    @Override
    public long statementMicros() {
        return execution.context().statementMicros();
    }

    @Override
    public long clockMicros() {
        return execution.context().clockMicros();
    }

    @Override
    public SessionRandom random() {
        return execution.context().random();
    }

    @Override
    public void notice(SqlNotice notice) {
        execution.context().notice(notice);
    }

    @Override
    public <T> T setting(SessionSetting<T> setting) {
        return execution.context().setting(setting);
    }

    @Override
    public long transactionMicros() {
        return execution.context().transactionMicros();
    }

    @Override
    public void checkCancelled() {
        execution.checkCancelled();
    }

    @Override
    public SqlLocale locale() {
        return execution.context().locale();
    }

    @Override
    public ObjectNames objectNames() {
        return execution.context().objectNames();
    }
}
