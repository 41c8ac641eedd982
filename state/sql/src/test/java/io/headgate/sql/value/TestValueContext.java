package io.headgate.sql.value;

import java.util.Map;

/** The context of tests that convert values without a session. Settings that are not given have their initial value. */
public class TestValueContext implements ValueContext {
    private final Map<SessionSetting<?>, String> settings;

    public TestValueContext(Map<SessionSetting<?>, String> settings) {
        this.settings = settings;
    }

    public TestValueContext() {
        this(Map.of());
    }

    @Override
    public <T> T setting(SessionSetting<T> setting) {
        String text = settings.get(setting);
        return text == null ? setting.initial() : setting.parser().apply(text, setting.initial());
    }

    @Override
    public long transactionMicros() {
        return 0;
    }

    @Override
    public void checkCancelled() {}

    @Override
    public SqlLocale locale() {
        return SqlLocale.C;
    }

    @Override
    public ObjectNames objectNames() {
        throw new UnsupportedOperationException();
    }
}
