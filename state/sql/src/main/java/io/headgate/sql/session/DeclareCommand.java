package io.headgate.sql.session;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.logical.BoundStatement;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.type.DataType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code DECLARE}. */
record DeclareCommand(SessionContext context, SessionStatement.DeclareCursor statement, QueryCommand query)
        implements ExecutableCommand {

    DeclareCommand(
            SessionContext context,
            SessionStatement.DeclareCursor statement,
            @Nullable List<@Nullable DataType> parameterTypes) {
        this(context, statement, new QueryCommand(context, statement.query(), parameterTypes));
    }

    @Override
    public void analyze() {
        query.analyze();
    }

    @Override
    public List<DataType> parameters() {
        return query.parameters();
    }

    @Override
    public CommandOutput start(@Nullable Object[] parameters) {
        StatementScope declaring = context.scope();
        StatementScope scope = context.newScope(declaring.text);
        context.setScope(scope);
        try {
            BoundStatement bound = query.plan().bound();
            check(bound);
            var declaration = bound.locks()
                    ? new SessionStatement.DeclareCursor(
                            statement.name(),
                            statement.binary(),
                            /* scroll= */ false,
                            /* hold= */ false,
                            statement.query())
                    : statement;
            context.cursors().add(new DeclaredCursor(context, declaration, scope, query.start(parameters)));
        } catch (RuntimeException e) {
            scope.close();
            throw e;
        } finally {
            context.setScope(declaring);
        }
        return CommandOutput.done("DECLARE CURSOR");
    }

    private void check(BoundStatement bound) {
        if (bound.writes()) {
            throw SqlException.unsupported("a data-modifying statement in DECLARE CURSOR");
        }
        if (bound.locks() && (statement.hold() || Boolean.TRUE.equals(statement.scroll()))) {
            throw SqlException.unsupported("a locking clause in a cursor with SCROLL or HOLD");
        }
        if (!statement.hold()) {
            context.transactions().requireBlock("DECLARE CURSOR");
        }
        context.cursors().checkAvailable(statement.name());
    }
}
