package io.headgate.sql.session;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.settings.SessionSettings;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.value.SessionSetting;
import org.jspecify.annotations.Nullable;

/**
 * Changes settings for {@code SET}, {@code RESET} and {@code set_config}, with the rules that depend on the session.
 */
final class SettingChanges {
    private final SessionContext context;
    private final SessionSettings settings;
    private final TransactionControl transactions;

    SettingChanges(SessionContext context) {
        this.context = context;
        settings = context.settings();
        transactions = context.transactions();
    }

    void set(SessionStatement.SetSetting set) {
        if (set.local()) {
            warnOutsideBlock("SET LOCAL");
        }
        set(set.name(), set.values().isEmpty() ? null : SessionSettings.join(set.name(), set.values()), set.local());
    }

    /** Resets a parameter, or all if the name is null. */
    void reset(@Nullable String name) {
        if (name != null) {
            set(name, null, /* isLocal= */ false);
        } else {
            apply(SettingTable.REVISION, settings.resetValue(SettingTable.REVISION), /* isLocal= */ false);
            settings.resetAll();
        }
    }

    /** Sets a parameter, to its default if the text is null, and returns the value as {@code SHOW} does. */
    String set(String name, @Nullable String text, boolean isLocal) {
        return set(settings.changeable(name), text, isLocal);
    }

    private <T> String set(SessionSetting<T> setting, @Nullable String text, boolean isLocal) {
        apply(setting, text == null ? settings.resetValue(setting) : settings.parse(setting, text), isLocal);
        return settings.show(setting);
    }

    <T> void apply(SessionSetting<T> setting, T value, boolean isLocal) {
        boolean isMode =
                setting.name().startsWith("transaction_") && !setting.name().contains(".");
        if (!value.equals(settings.get(setting)) || setting.equals(SettingTable.DEFERRABLE)) {
            if (isMode) {
                checkMode(setting, value);
            } else {
                check(setting, value);
            }
        }
        settings.set(setting, value, isLocal || isMode);
    }

    private void checkMode(SessionSetting<?> setting, Object value) {
        boolean isRestriction = setting.equals(SettingTable.READ_ONLY) && value.equals(true);
        boolean isFixed = transactions.hasRunQuery()
                || transactions.hasSavepoints()
                || (setting.equals(SettingTable.ISOLATION)
                        && transactions.storage().isChanged());
        if (isFixed && !isRestriction) {
            throw tooLate(setting);
        }
        if (setting.equals(SettingTable.ISOLATION) && transactions.storage().isOpen()) {
            // A statement such as LOCK TABLE has begun the store's transaction at the previous level.
            transactions.storage().rollback();
        }
    }

    private void check(SessionSetting<?> setting, Object value) {
        if (setting.equals(SettingTable.REVISION) && transactions.storage().isOpen()) {
            throw tooLate(setting);
        }
        boolean isRole = setting.equals(SettingTable.ROLE) && !value.equals("none");
        if ((isRole || setting.equals(SettingTable.SESSION_AUTHORIZATION))
                && !value.equals(context.user().name())) {
            throw SqlException.unsupported("switching to another role");
        }
    }

    private static SqlException tooLate(SessionSetting<?> setting) {
        return new SqlException(
                SqlState.ACTIVE_SQL_TRANSACTION,
                setting.name() + " must be set before any query or savepoint of the transaction");
    }

    void warnOutsideBlock(String statement) {
        if (!transactions.isInBlock()) {
            context.notice(SqlNotice.warning(
                    SqlState.NO_ACTIVE_SQL_TRANSACTION, statement + " can only be used in transaction blocks"));
        }
    }
}
