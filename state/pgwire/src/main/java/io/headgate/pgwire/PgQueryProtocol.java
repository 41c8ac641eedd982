package io.headgate.pgwire;

import io.headgate.pgwire.PgClientMessage.Target;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.CopyFromClient;
import io.headgate.sql.session.SqlResult;
import io.headgate.sql.session.SqlSession;
import io.headgate.sql.session.SqlStatement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs PostgreSQL's simple and extended query protocols for an authenticated client: turns its messages into engine
 * calls and responses. It uses no socket, thread or clock. Confined to the connection's thread.
 *
 * <p>The response to a simple query ends with {@code ReadyForQuery}. An extended query takes several messages up to
 * {@code Sync}; after an error the others are skipped, because the client has sent them without waiting. The statements
 * of one simple query, or up to one {@code Sync}, form an implicit transaction. A single statement needs none, so the
 * engine can retry it after a conflict.
 */
final class PgQueryProtocol implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PgQueryProtocol.class);

    private final SqlSession session;
    private final PgMessageWriter out;
    private final PgServerCounters counters;
    private final Supplier<@Nullable SqlException> ending;

    /** Whether the last message was answered with {@code ReadyForQuery}. */
    private boolean isReady;

    private final PgSessionParameters parameters;
    private final PgResultSender results;
    private final PgPortals portals;

    /** The remaining statements of a simple query. */
    private Iterator<SqlStatement> script = Collections.emptyIterator();

    /** The text that the position of an error refers to. */
    private String sql = "";

    /** Null unless the client is sending rows. */
    private @Nullable Copy copy;

    /** Whether an extended query has failed, and its {@code Sync} is still to come. */
    private boolean isSkipping;

    /** Whether {@code ReadyForQuery} was the response to the last message. */
    private boolean isIdle;

    /**
     * Runs when the next message shows whether it is the last before {@code Sync}. There always is a next message,
     * because a client may wait for a response only after {@code Sync} or {@code Flush}.
     */
    private PgClientMessage.@Nullable Execute pending;

    private record Copy(CopyFromClient rows, boolean isSimple) {}

    /** Work that may fail with an {@link SqlException}. */
    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    /** @param ending returns the error with which the server is ending the connection, or null */
    PgQueryProtocol(
            SqlSession session,
            PgMessageWriter out,
            PgServerCounters counters,
            Supplier<@Nullable SqlException> ending) {
        this.ending = ending;
        this.session = session;
        this.out = out;
        this.counters = counters;
        parameters = new PgSessionParameters(session, out);
        results = new PgResultSender(session.values(), out, counters);
        portals = new PgPortals(session);
    }

    /** Applies the parameters of the startup message, and sends everything up to the first {@code ReadyForQuery}. */
    void begin(Map<String, String> startup, CancelKey key) throws IOException {
        parameters.apply(startup);
        parameters.report();
        out.key(key);
        ready();
    }

    /** Returns how long to wait for the next message; 0 for no limit. */
    long idleTimeoutMillis() {
        return isIdle ? session.idleTimeoutMillis() : 0;
    }

    /**
     * Handles a message, and returns false if the client has ended the connection.
     *
     * @throws SqlException if the session cannot continue
     */
    boolean handle(PgClientMessage message) throws IOException {
        isReady = false;
        isIdle = false;
        PgClientMessage.Execute previous = pending;
        if (previous != null) {
            pending = null;
            extended(() -> execute(previous, /* isLast= */ message instanceof PgClientMessage.Sync));
        }
        if (isSkipping && !(message instanceof PgClientMessage.Sync || message instanceof PgClientMessage.Terminate)) {
            return true;
        }
        switch (message) {
            case PgClientMessage.Query(var text) -> command(/* isSimple= */ true, () -> query(text));
            case PgClientMessage.Parse parse -> extended(() -> parse(parse));
            case PgClientMessage.Bind bind -> extended(() -> bind(bind));
            case PgClientMessage.Describe(var target, var name) -> extended(() -> describe(target, name));
            case PgClientMessage.Execute execute -> pending = execute;
            case PgClientMessage.Close(var target, var name) -> extended(() -> close(target, name));
            case PgClientMessage.Flush _ -> out.flush();
            case PgClientMessage.Sync _ -> sync();
            case PgClientMessage.CopyData(var data) ->
                copying(() -> Objects.requireNonNull(copy).rows.write(data));
            case PgClientMessage.CopyDone _ -> copying(this::endCopy);
            case PgClientMessage.CopyFail(var reason) ->
                failCopy(new SqlException(SqlState.QUERY_CANCELED, "COPY from stdin failed: " + reason));
            case PgClientMessage.Malformed(var type, var state, var reason) ->
                malformed(type, new SqlException(state, reason));
            case PgClientMessage.Terminate _ -> {
                return false;
            }
            case PgClientMessage.StartUp _,
                    PgClientMessage.SslRequest _,
                    PgClientMessage.GssRequest _,
                    PgClientMessage.Cancel _,
                    PgClientMessage.Password _ ->
                throw new PgProtocolViolation("unexpected startup or password message after authentication");
        }
        return true;
    }

    /** Returns whether closing the connection now would interrupt nothing. */
    boolean isBetweenTransactions() {
        return isReady && session.status() == SqlSession.Status.IDLE;
    }

    private void extended(Step step) throws IOException {
        command(/* isSimple= */ false, step);
    }

    private void command(boolean isSimple, Step step) throws IOException {
        if (copy != null) {
            fail(
                    new SqlException(SqlState.PROTOCOL_VIOLATION, "unexpected message type during COPY from stdin"),
                    isSimple || copy.isSimple);
        } else {
            attempt(isSimple, step);
        }
    }

    /** Ignores the messages of a {@code COPY} that has failed. */
    private void copying(Step step) throws IOException {
        if (copy != null) {
            attempt(copy.isSimple, step);
        }
    }

    private void failCopy(SqlException error) throws IOException {
        if (copy != null) {
            fail(error, copy.isSimple);
        }
    }

    private void attempt(boolean isSimple, Step step) throws IOException {
        try {
            step.run();
        } catch (SqlException error) {
            fail(error, isSimple);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (StackOverflowError _) {
            fail(new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded"), isSimple);
        } catch (OutOfMemoryError _) {
            fail(new SqlException(SqlState.OUT_OF_MEMORY, "out of memory"), isSimple);
        } catch (RuntimeException e) {
            LOG.warn("a statement failed", e);
            fail(new SqlException(SqlState.INTERNAL_ERROR, "internal error, see the server's log: " + e), isSimple);
        }
    }

    private void fail(SqlException error, boolean isSimple) throws IOException {
        counters.failures.increment();
        if (error.state() == SqlState.ADMIN_SHUTDOWN) {
            throw error;
        }
        SqlException cause = ending.get();
        if (cause != null && error.state() == SqlState.QUERY_CANCELED) {
            throw cause;
        }
        if (copy != null) {
            copy.rows.close();
            copy = null;
        }
        session.fail();
        out.error(error, sql);
        script = Collections.emptyIterator();
        if (isSimple) {
            ready();
        } else {
            isSkipping = true;
            out.flush();
        }
    }

    private void malformed(char type, SqlException error) throws IOException {
        switch (type) {
            case 'd', 'c', 'f' -> failCopy(error);
            case 'Q', 'S' -> fail(error, /* isSimple= */ true);
            default -> fail(error, /* isSimple= */ false);
        }
    }

    private void ready() throws IOException {
        isReady = true;
        SqlSession.Status status = session.status();
        if (status == SqlSession.Status.IDLE) {
            portals.closeAll();
        }
        sql = "";
        isIdle = true;
        parameters.report();
        out.ready(status);
        out.flush();
    }

    private void query(String text) throws IOException {
        sql = text;
        portals.closeUnnamed();
        List<SqlStatement> statements = session.parse(text);
        if (statements.isEmpty()) {
            out.empty();
        }
        script = statements.iterator();
        continueScript();
    }

    /** Runs the script to its end, or up to a statement that waits for the client's rows. */
    private void continueScript() throws IOException {
        while (copy == null && script.hasNext()) {
            SqlStatement statement = script.next();
            counters.statements.increment();
            if (script.hasNext()) {
                session.beginImplicitTransaction();
            }
            switch (statement.kind()) {
                case COPY_IN -> beginCopy(statement, /* isSimple= */ true);
                case COPY_OUT -> completeInScript(results.copyOut(statement));
                case EMPTY, COMMAND, ROWS -> completeInScript(results.run(statement));
            }
        }
        if (copy == null) {
            ready();
        }
    }

    /** Commits before the last statement is reported as complete, because clients rely on that message. */
    private void completeInScript(String tag) throws IOException {
        if (!script.hasNext()) {
            session.commitImplicitTransaction();
        }
        out.complete(tag);
    }

    private void parse(PgClientMessage.Parse parse) throws IOException {
        sql = parse.sql();
        portals.prepare(parse);
        out.parsed();
    }

    private void bind(PgClientMessage.Bind bind) throws IOException {
        portals.bind(bind);
        out.bound();
    }

    private void describe(Target target, String name) throws IOException {
        if (target == Target.STATEMENT) {
            SqlStatement statement = portals.statement(name);
            out.parameters(statement.parameters());
            results.describe(statement, PgFormats.TEXT);
        } else {
            PgPortal portal = portals.portal(name, /* maxRows= */ 0);
            results.describe(portal.statement, portal.formats);
        }
    }

    private void execute(PgClientMessage.Execute execute, boolean isLast) throws IOException {
        PgPortal portal = portals.portal(execute.portal(), execute.maxRows());
        SqlStatement statement = portal.statement;
        SqlStatement.Kind kind = statement.kind();
        if (kind == SqlStatement.Kind.EMPTY) {
            out.empty();
            return;
        }
        if (!portal.isStarted()) {
            counters.statements.increment();
            if (!isLast && !statement.needsOwnTransaction()) {
                session.beginImplicitTransaction();
            }
        }
        if (kind == SqlStatement.Kind.COPY_IN) {
            beginCopy(statement, /* isSimple= */ false);
        } else if (kind == SqlStatement.Kind.COPY_OUT) {
            out.complete(results.copyOut(statement));
        } else {
            SqlResult result = portal.run();
            if (results.rows(result, portal.formats, execute.maxRows())) {
                out.complete(result.tag());
            } else {
                out.suspended();
            }
            portals.release(execute.portal(), portal);
        }
    }

    private void close(Target target, String name) throws IOException {
        portals.close(target, name);
        out.closed();
    }

    private void sync() throws IOException {
        if (copy == null) {
            isSkipping = false;
            attempt(
                    /* isSimple= */ true, () -> {
                        session.commitImplicitTransaction();
                        ready();
                    });
        }
    }

    private void beginCopy(SqlStatement statement, boolean isSimple) throws IOException {
        CopyFromClient rows = statement.copyIn();
        copy = new Copy(rows, isSimple);
        out.copyIn(rows.columnCount(), rows.isBinary());
        out.flush();
    }

    private void endCopy() throws IOException {
        Copy ending = Objects.requireNonNull(copy);
        String tag = ending.rows.finish();
        copy = null;
        if (ending.isSimple) {
            completeInScript(tag);
            continueScript();
        } else {
            out.complete(tag);
        }
    }

    /** Closes the session, which rolls back its transaction. */
    @Override
    public void close() {
        try (session) {
            if (copy != null) {
                copy.rows.close();
            }
            portals.closeAll();
        }
    }
}
