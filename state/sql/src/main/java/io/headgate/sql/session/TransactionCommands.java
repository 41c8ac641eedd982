package io.headgate.sql.session;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.TransactionControl.Block;
import io.headgate.sql.session.settings.SessionSettings;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.storage.lock.TableLockMode;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.syntax.tree.SessionStatement.TransactionModes;
import io.headgate.sql.value.SessionSetting;
import java.util.Locale;

/** Executes the statements that begin, configure and end transactions. */
final class TransactionCommands {
    private final SessionContext context;
    private final TransactionControl transactions;
    private final SettingChanges settings;

    TransactionCommands(SessionContext context) {
        this.context = context;
        transactions = context.transactions();
        settings = new SettingChanges(context);
    }

    CommandOutput begin(SessionStatement.Begin begin) {
        if (transactions.block() == Block.EXPLICIT) {
            warn(SqlState.ACTIVE_SQL_TRANSACTION, "there is already a transaction in progress");
        }
        setModes(begin.modes(), SettingTable.ISOLATION, SettingTable.READ_ONLY, SettingTable.DEFERRABLE);
        transactions.enter(Block.EXPLICIT);
        return CommandOutput.done(begin.start() ? "START TRANSACTION" : "BEGIN");
    }

    CommandOutput commit(boolean chain) {
        if (transactions.block() == Block.FAILED) {
            return rollback(chain);
        }
        end("COMMIT", chain, () -> transactions.commit(context));
        return CommandOutput.done("COMMIT");
    }

    CommandOutput rollback(boolean chain) {
        end("ROLLBACK", chain, transactions::rollback);
        return CommandOutput.done("ROLLBACK");
    }

    private void end(String statement, boolean chain, Runnable ending) {
        if (transactions.block() == Block.NONE || transactions.block() == Block.IMPLICIT) {
            if (chain) {
                throw TransactionControl.outsideBlock(statement + " AND CHAIN");
            }
            warn(SqlState.NO_ACTIVE_SQL_TRANSACTION, "there is no transaction in progress");
        }
        SessionSettings values = context.settings();
        String isolation = values.get(SettingTable.ISOLATION);
        boolean isReadOnly = values.get(SettingTable.READ_ONLY);
        boolean isDeferrable = values.get(SettingTable.DEFERRABLE);
        ending.run();
        if (chain) {
            transactions.start(context.statementMicros());
            transactions.enter(Block.EXPLICIT);
            values.setModes(isolation, isReadOnly, isDeferrable);
        }
    }

    CommandOutput rollBackTo(String name) {
        transactions.rollBackTo(name);
        return CommandOutput.done("ROLLBACK");
    }

    void setModes(SessionStatement.SetTransaction set) {
        if (set.sessionDefault()) {
            setModes(
                    set.modes(),
                    SettingTable.DEFAULT_ISOLATION,
                    SettingTable.DEFAULT_READ_ONLY,
                    SettingTable.DEFAULT_DEFERRABLE);
        } else {
            settings.warnOutsideBlock("SET TRANSACTION");
            setModes(set.modes(), SettingTable.ISOLATION, SettingTable.READ_ONLY, SettingTable.DEFERRABLE);
        }
    }

    private void setModes(
            TransactionModes modes,
            SessionSetting<String> isolation,
            SessionSetting<Boolean> readOnly,
            SessionSetting<Boolean> deferrable) {
        if (modes.isolation() != null) {
            String level = modes.isolation().name().toLowerCase(Locale.ROOT).replace('_', ' ');
            settings.apply(isolation, level, /* isLocal= */ false);
        }
        if (modes.readOnly() != null) {
            settings.apply(readOnly, modes.readOnly(), /* isLocal= */ false);
        }
        if (modes.deferrable() != null) {
            settings.apply(deferrable, modes.deferrable(), /* isLocal= */ false);
        }
    }

    void setConstraints(SessionStatement.SetConstraints set) {
        settings.warnOutsideBlock("SET CONSTRAINTS");
        context.transaction().setConstraints(context, set.names(), set.deferred());
    }

    void lock(SessionStatement.LockTables lock) {
        transactions.requireBlock("LOCK TABLE");
        TableLockMode mode = TableLockMode.named(lock.mode());
        if (mode != TableLockMode.ACCESS_SHARE) {
            context.checkWritePermission();
        }
        for (QualifiedName name : lock.tables()) {
            boolean isOutdated = true;
            while (isOutdated) {
                CatalogRelation relation = RelationNames.resolve(name, context);
                if (relation instanceof IndexDefinition || relation instanceof SequenceDefinition) {
                    throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "cannot lock relation \"" + name.name() + "\"");
                }
                // A user who can only read must not be able to hold up schema changes, and the writers behind them.
                isOutdated = relation instanceof TableDefinition table
                        && context.user().mayWrite()
                        && context.transaction()
                                .tables()
                                .lockExplicitly(table, mode, !lock.nowait(), !transactions.hasRunQuery());
            }
        }
    }

    private void warn(SqlState state, String message) {
        context.notice(SqlNotice.warning(state, message));
    }
}
