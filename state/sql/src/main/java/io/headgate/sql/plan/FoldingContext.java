package io.headgate.sql.plan;

import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.function.SessionRandom;
import io.headgate.sql.value.ObjectNames;
import io.headgate.sql.value.SessionSetting;
import io.headgate.sql.value.SqlLocale;
import io.headgate.sql.value.ValueContext;

/** The context of immutable functions that are called while planning. They use no clock and no randomness. */
record FoldingContext(ValueContext values) implements FunctionContext {
    @Override
    public <T> T setting(SessionSetting<T> setting) {
        return values.setting(setting);
    }

    @Override
    public long transactionMicros() {
        return values.transactionMicros();
    }

    @Override
    public void checkCancelled() {
        values.checkCancelled();
    }

    @Override
    public SqlLocale locale() {
        return values.locale();
    }

    @Override
    public ObjectNames objectNames() {
        return values.objectNames();
    }

    @Override
    public long statementMicros() {
        throw notImmutable();
    }

    @Override
    public long clockMicros() {
        throw notImmutable();
    }

    @Override
    public SessionRandom random() {
        throw notImmutable();
    }

    @Override
    public void reserve(long bytes) {
        if (values instanceof FunctionContext statement) {
            statement.reserve(bytes);
        }
    }

    @Override
    public void notice(SqlNotice notice) {
        if (values instanceof FunctionContext statement) {
            statement.notice(notice);
        }
    }

    private static IllegalStateException notImmutable() {
        return new IllegalStateException("an immutable function depends on the statement");
    }
}
