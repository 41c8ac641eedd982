package io.headgate.sql.session;

import io.headgate.sql.syntax.tree.ParsedStatement;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.type.DataType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A statement as the client sees it: an {@link ExecutableCommand} with its text. */
final class ClientStatement implements SqlStatement {
    /** The ways in which a statement reaches the session. */
    enum Origin {
        /** From a simple query, so it has no parameters. */
        SCRIPT,
        /** From {@code Parse} or {@code PREPARE}. */
        PREPARED
    }

    private final StatementRunner runner;
    private final ExecutableCommand command;
    private final @Nullable ParsedStatement tree;
    private final String text;
    private final Origin origin;
    private boolean isAnalyzed;

    /** @param tree null for an empty statement */
    ClientStatement(
            StatementRunner runner,
            ExecutableCommand command,
            @Nullable ParsedStatement tree,
            String text,
            Origin origin) {
        this.runner = runner;
        this.command = command;
        this.tree = tree;
        this.text = text;
        this.origin = origin;
    }

    ExecutableCommand command() {
        return command;
    }

    String text() {
        return text;
    }

    void analyze() {
        if (!isAnalyzed) {
            isAnalyzed = runner.inspect(() -> {
                if (!command.endsFailure()) {
                    runner.context().transactions().checkNotFailed();
                }
                command.analyze();
                return true;
            });
        }
    }

    @Override
    public Kind kind() {
        return command.kind();
    }

    @Override
    public boolean needsOwnTransaction() {
        return switch (tree) {
            case SessionStatement.Discard(var target) -> target == SessionStatement.DiscardTarget.ALL;
            case SchemaStatement.Analyze analyze -> analyze.vacuum();
            case SchemaStatement.Reindex reindex -> reindex.needsOwnTransaction();
            case SchemaStatement.CreateIndex index -> index.concurrently();
            case SchemaStatement.Drop drop -> drop.concurrently();
            case null, default -> false;
        };
    }

    @Override
    public List<DataType> parameters() {
        analyze();
        return command.parameters();
    }

    @Override
    public List<DataType.Field> columns() {
        analyze();
        return command.columns();
    }

    @Override
    public @Nullable Object[] decode(List<@Nullable ByteBuffer> values, IntPredicate isBinary) {
        List<DataType> types = parameters();
        if (ParameterDecoder.needsCatalog(types)) {
            clearCancellation();
            return runner.inspect(() -> {
                SessionContext context = runner.context();
                List<DataType> current = ParameterDecoder.currentTypes(types, context.catalog());
                return ParameterDecoder.decode(current, values, isBinary, context);
            });
        }
        return ParameterDecoder.decode(types, values, isBinary, runner.context());
    }

    @Override
    public SqlResult execute(List<@Nullable Object> parameters) {
        clearCancellation();
        return runner.execute(command, text, parameters.toArray());
    }

    @Override
    public boolean declareCursor(String name, List<@Nullable Object> parameters) {
        SessionContext context = runner.context();
        if (!(command instanceof QueryCommand query
                && query.onlyReads()
                && context.transactions().isInBlock())) {
            return false;
        }
        var declaration = new SessionStatement.DeclareCursor(
                name,
                /* binary= */ false,
                /* scroll= */ false,
                /* hold= */ false,
                (SqlQuery) Objects.requireNonNull(tree));
        clearCancellation();
        runner.execute(new DeclareCommand(context, declaration, query), text, parameters.toArray())
                .close();
        return true;
    }

    @Override
    public CopyFromClient copyIn() {
        clearCancellation();
        return CopyLoad.start(runner, (SessionStatement.CopyFrom) Objects.requireNonNull(tree), text);
    }

    @Override
    public CopyToClient copyOut() {
        SqlResult rows = execute(List.of());
        return ((CopyToCommand) command).encode(rows);
    }

    /** A cancellation between two statements of a script is meant for the script. */
    private void clearCancellation() {
        if (origin == Origin.PREPARED) {
            runner.context().guard().clearCancellation();
        }
    }
}
