package io.headgate.sql.session;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.ClientStatement.Origin;
import io.headgate.sql.session.TransactionControl.Block;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.syntax.ScriptStatement;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.tree.ParsedStatement;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The implementation of a session, which hands its work to the other classes of this package. */
final class ClientSession implements SqlSession {
    private final SessionContext context;
    private final TransactionControl transactions;
    private final StatementRunner runner;
    private final CommandFactory commands;

    private boolean isClosed;

    ClientSession(NodeResources node, SqlOptions options, SqlUser user, SessionClient client) {
        context = new SessionContext(node, user, client);
        options.applyTo(context.settings());
        transactions = context.transactions();
        runner = new StatementRunner(context);
        commands = new CommandFactory(runner);
        node.sessions().add(context.activity());
    }

    @Override
    public Status status() {
        return switch (transactions.block()) {
            case NONE -> Status.IDLE;
            case IMPLICIT, EXPLICIT -> Status.IN_TRANSACTION;
            case FAILED -> Status.FAILED;
        };
    }

    @Override
    public List<SqlStatement> parse(String text) {
        context.guard().clearCancellation();
        return runner.inspect(() -> {
            var statements = new ArrayList<SqlStatement>();
            for (ScriptStatement each : SqlParser.statements(text)) {
                ExecutableCommand command = commands.of(each.statement(), text, /* parameterTypes= */ null);
                statements.add(new ClientStatement(runner, command, each.statement(), text, Origin.SCRIPT));
            }
            return statements;
        });
    }

    @Override
    public ClientStatement prepare(String sql, List<@Nullable DataType> parameterTypes) {
        context.guard().clearCancellation();
        return runner.inspect(() -> {
            List<ScriptStatement> parsed = SqlParser.statements(sql);
            if (parsed.size() > 1) {
                throw new SqlException(
                        SqlState.SYNTAX_ERROR, "cannot insert multiple commands into a prepared statement");
            }
            ParsedStatement tree = parsed.isEmpty() ? null : parsed.getFirst().statement();
            ExecutableCommand command = tree == null ? CommandFactory.EMPTY : commands.of(tree, sql, parameterTypes);
            var statement = new ClientStatement(runner, command, tree, sql, Origin.PREPARED);
            statement.analyze();
            return statement;
        });
    }

    @Override
    public void prepare(String name, String sql, List<@Nullable DataType> parameterTypes) {
        context.preparedStatements()
                .add(name, prepare(sql, parameterTypes), sql.length(), context, /* isFromSql= */ false);
    }

    @Override
    public SqlStatement prepared(String name) {
        return context.preparedStatements().get(name);
    }

    @Override
    public void deallocate(String name) {
        context.preparedStatements().remove(name);
    }

    @Override
    public Optional<SqlStatement> cursor(String name, long count) {
        return context.cursors().find(name).map(_ -> {
            var fetch = new SessionStatement.Fetch(name, SessionStatement.Direction.FORWARD, count, /* move= */ false);
            return new ClientStatement(runner, new FetchCommand(context, fetch, "SELECT"), fetch, "", Origin.PREPARED);
        });
    }

    @Override
    public void closeCursor(String name) {
        context.cursors().find(name).ifPresent(DeclaredCursor::discard);
    }

    @Override
    public DataType type(int oid) {
        context.guard().clearCancellation();
        return Types.byOid(oid)
                .or(() -> runner.inspect(() -> context.catalog().type(oid)))
                .orElseThrow(() -> new SqlException(
                        SqlState.UNDEFINED_OBJECT,
                        "type with OID " + Integer.toUnsignedString(oid) + " does not exist"));
    }

    @Override
    public ValueContext values() {
        return context;
    }

    @Override
    public void configure(String name, String value) {
        new SettingChanges(context).set(name, value, /* isLocal= */ false);
        context.settings().commit();
        context.settings().keepAsStartupValues();
        context.publishIdle();
    }

    @Override
    public Map<String, String> reportedSettings() {
        return context.settings().reported();
    }

    @Override
    public long idleTimeoutMillis() {
        return context.setting(
                transactions.isInBlock() ? SettingTable.IDLE_IN_TRANSACTION_TIMEOUT : SettingTable.IDLE_TIMEOUT);
    }

    @Override
    public void beginImplicitTransaction() {
        if (!transactions.isInBlock()) {
            runner.begin("");
            transactions.enter(Block.IMPLICIT);
        }
    }

    @Override
    public void commitImplicitTransaction() {
        if (transactions.block() == Block.IMPLICIT) {
            ExecutableCommand commit = _ -> {
                transactions.commit(context);
                return CommandOutput.done("COMMIT");
            };
            runner.execute(commit, "", new Object[0]).close();
        }
    }

    @Override
    public void fail() {
        context.guard().stop();
        transactions.fail();
        context.publishIdle();
    }

    @Override
    public void cancel() {
        context.guard().cancel();
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try {
            context.guard().stop();
            context.locks().close();
            transactions.rollback();
            context.cursors().closeAll();
            context.preparedStatements().clear();
            transactions.storage().close();
        } finally {
            context.sessions().remove(context.activity());
        }
    }
}
