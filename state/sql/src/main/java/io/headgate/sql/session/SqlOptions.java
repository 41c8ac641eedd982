package io.headgate.sql.session;

import io.headgate.sql.session.settings.SessionSettings;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.value.SqlLocale;

/**
 * The configuration that a session takes from its engine when it starts.
 *
 * @param defaultIsolation the value of {@code default_transaction_isolation}, such as {@code read committed}
 * @param isReadCommittedSnapshot whether {@code READ COMMITTED} runs as {@code REPEATABLE READ}
 * @param locale the locale of a database in which nothing has been created
 */
public record SqlOptions(String defaultIsolation, boolean isReadCommittedSnapshot, SqlLocale locale) {
    public static final SqlOptions DEFAULT = new SqlOptions(
            SettingTable.DEFAULT_ISOLATION.initial(), SettingTable.READ_COMMITTED_AS_SNAPSHOT.initial(), SqlLocale.C);

    public SqlOptions {
        defaultIsolation = SettingTable.DEFAULT_ISOLATION.parser().apply(defaultIsolation, defaultIsolation);
    }

    public SqlOptions withDefaultIsolation(String level) {
        return new SqlOptions(level, isReadCommittedSnapshot, locale);
    }

    public SqlOptions withReadCommittedSnapshot(boolean isSnapshot) {
        return new SqlOptions(defaultIsolation, isSnapshot, locale);
    }

    public SqlOptions withLocale(SqlLocale other) {
        return new SqlOptions(defaultIsolation, isReadCommittedSnapshot, other);
    }

    /** Gives a new session these values, as {@code postgresql.conf} would. */
    void applyTo(SessionSettings settings) {
        settings.configure(SettingTable.DEFAULT_ISOLATION, defaultIsolation);
        settings.configure(SettingTable.ISOLATION, defaultIsolation);
        settings.configure(SettingTable.READ_COMMITTED_AS_SNAPSHOT, isReadCommittedSnapshot);
    }
}
