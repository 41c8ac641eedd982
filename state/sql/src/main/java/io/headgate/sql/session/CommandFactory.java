package io.headgate.sql.session;

import io.headgate.sql.bind.Binder;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.ClientStatement.Origin;
import io.headgate.sql.storage.SessionTransaction;
import io.headgate.sql.syntax.tree.ParsedStatement;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.syntax.tree.SessionStatement.Begin;
import io.headgate.sql.syntax.tree.SessionStatement.CloseCursor;
import io.headgate.sql.syntax.tree.SessionStatement.Commit;
import io.headgate.sql.syntax.tree.SessionStatement.CopyFrom;
import io.headgate.sql.syntax.tree.SessionStatement.CopyTo;
import io.headgate.sql.syntax.tree.SessionStatement.Deallocate;
import io.headgate.sql.syntax.tree.SessionStatement.DeclareCursor;
import io.headgate.sql.syntax.tree.SessionStatement.Discard;
import io.headgate.sql.syntax.tree.SessionStatement.DiscardTarget;
import io.headgate.sql.syntax.tree.SessionStatement.Execute;
import io.headgate.sql.syntax.tree.SessionStatement.Explain;
import io.headgate.sql.syntax.tree.SessionStatement.Fetch;
import io.headgate.sql.syntax.tree.SessionStatement.LockTables;
import io.headgate.sql.syntax.tree.SessionStatement.Prepare;
import io.headgate.sql.syntax.tree.SessionStatement.Release;
import io.headgate.sql.syntax.tree.SessionStatement.Reset;
import io.headgate.sql.syntax.tree.SessionStatement.Rollback;
import io.headgate.sql.syntax.tree.SessionStatement.RollbackTo;
import io.headgate.sql.syntax.tree.SessionStatement.SetConstraints;
import io.headgate.sql.syntax.tree.SessionStatement.SetSetting;
import io.headgate.sql.syntax.tree.SessionStatement.SetTransaction;
import io.headgate.sql.syntax.tree.SessionStatement.Show;
import io.headgate.sql.syntax.tree.SessionStatement.Unlisten;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.TypeName;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the {@link ExecutableCommand} for a parsed statement, and implements those that need no class of their own.
 */
final class CommandFactory {
    /** The command for text without a statement. */
    static final ExecutableCommand EMPTY = new ExecutableCommand() {
        @Override
        public SqlStatement.Kind kind() {
            return SqlStatement.Kind.EMPTY;
        }

        @Override
        public boolean endsFailure() {
            return true;
        }

        @Override
        public CommandOutput start(@Nullable Object[] parameters) {
            return CommandOutput.done("");
        }
    };

    private static final ExecutableCommand COPY_FROM = new ExecutableCommand() {
        @Override
        public SqlStatement.Kind kind() {
            return SqlStatement.Kind.COPY_IN;
        }

        @Override
        public CommandOutput start(@Nullable Object[] parameters) {
            throw SqlException.unsupported("COPY FROM STDIN without a client that sends rows");
        }
    };

    private final StatementRunner runner;
    private final SessionContext context;
    private final TransactionCommands transactions;
    private final SettingChanges settings;

    CommandFactory(StatementRunner runner) {
        this.runner = runner;
        context = runner.context();
        transactions = new TransactionCommands(context);
        settings = new SettingChanges(context);
    }

    /**
     * Returns the command for a statement.
     *
     * @param text the text that the positions in the statement refer to
     * @param parameterTypes null if the statement cannot have parameters
     */
    ExecutableCommand of(ParsedStatement statement, String text, @Nullable List<@Nullable DataType> parameterTypes) {
        return switch (statement) {
            case SqlQuery query -> new QueryCommand(context, query, parameterTypes);
            case SchemaStatement schema -> new SchemaCommand(context, schema, parameterTypes);
            case SessionStatement.CreateTableAsExecute create ->
                _ -> new ExecuteCommand(context, create.source()).createTable(create);
            case Begin begin -> _ -> transactions.begin(begin);
            case Commit(var chain) -> new Recovery(() -> transactions.commit(chain));
            case Rollback(var chain) -> new Recovery(() -> transactions.rollback(chain));
            case RollbackTo(var name) -> new Recovery(() -> transactions.rollBackTo(name));
            case SessionStatement.Savepoint(var name) ->
                action("SAVEPOINT", () -> context.transactions().savepoint(name));
            case Release(var name) ->
                action("RELEASE", () -> context.transactions().release(name));
            case SetTransaction set -> action("SET", () -> transactions.setModes(set));
            case SetConstraints set -> action("SET CONSTRAINTS", () -> transactions.setConstraints(set));
            case LockTables lock -> action("LOCK TABLE", () -> transactions.lock(lock));
            case SetSetting set -> action("SET", () -> settings.set(set));
            case Reset(var name) -> action("RESET", () -> settings.reset(name));
            case Show(var name) -> new ShowCommand(context.settings(), name);
            case Prepare prepare -> action("PREPARE", () -> prepare(prepare, text));
            case Execute execute -> new ExecuteCommand(context, execute);
            case Deallocate(var name) -> action(name == null ? "DEALLOCATE ALL" : "DEALLOCATE", () -> deallocate(name));
            case DeclareCursor declare -> new DeclareCommand(context, declare, parameterTypes);
            case Fetch fetch -> new FetchCommand(context, fetch, "FETCH");
            case CloseCursor(var name) -> action(name == null ? "CLOSE CURSOR ALL" : "CLOSE CURSOR", () -> close(name));
            case Discard(var target) -> action("DISCARD " + target, () -> discard(target));
            case Unlisten _ -> action("UNLISTEN", () -> {});
            case Explain explain ->
                new ExplainCommand(context, of(explain.statement(), text, parameterTypes), explain.options());
            case CopyFrom _ -> COPY_FROM;
            case CopyTo copy -> new CopyToCommand(context, copy);
        };
    }

    private static ExecutableCommand action(String tag, Runnable action) {
        return _ -> {
            action.run();
            return CommandOutput.done(tag);
        };
    }

    /** A command that is allowed in a failed transaction block. */
    private record Recovery(Supplier<CommandOutput> action) implements ExecutableCommand {
        @Override
        public boolean endsFailure() {
            return true;
        }

        @Override
        public CommandOutput start(@Nullable Object[] parameters) {
            return action.get();
        }
    }

    private void prepare(Prepare prepare, String text) {
        var types = new ArrayList<@Nullable DataType>();
        for (TypeName name : prepare.parameterTypes()) {
            DataType type =
                    Binder.type(name, context.bindContext(context.catalog())).type();
            types.add(type == Types.UNKNOWN ? null : type);
        }
        ExecutableCommand query = of(prepare.query(), text, types);
        var statement = new ClientStatement(runner, query, prepare.query(), text, Origin.PREPARED);
        statement.analyze();
        context.preparedStatements()
                .add(prepare.name(), statement, prepare.text().length(), context, /* isFromSql= */ true);
    }

    private void deallocate(@Nullable String name) {
        PreparedStatements statements = context.preparedStatements();
        if (name == null) {
            statements.clear();
        } else if (!statements.remove(name)) {
            throw PreparedStatements.undefined(name);
        }
    }

    private void close(@Nullable String name) {
        if (name == null) {
            context.cursors().closeAll();
        } else {
            context.cursors().close(name);
        }
    }

    private void discard(DiscardTarget target) {
        switch (target) {
            case ALL -> discardAll();
            case TEMP -> context.transaction().discardTemporary();
            case SEQUENCES -> context.transactions().storage().discardSequences();
            case PLANS -> {
                // Plans are rebuilt whenever the catalog or its statistics change.
            }
        }
    }

    private void discardAll() {
        if (context.transactions().isInBlock()) {
            throw new SqlException(
                    SqlState.ACTIVE_SQL_TRANSACTION, "DISCARD ALL cannot run inside a transaction block");
        }
        context.cursors().closeAll();
        context.settings().resetAll();
        context.preparedStatements().clear();
        context.locks().unlockAll();
        SessionTransaction storage = context.transactions().storage();
        storage.discardSequences();

        storage.discardTemporary();
    }
}
