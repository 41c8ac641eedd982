package io.headgate.pgwire;

import io.headgate.pgwire.PgClientMessage.Target;
import io.headgate.pgwire.PgMessageWriter.Severity;
import io.headgate.pgwire.SqlScript.Piece;
import io.headgate.sql.CopyFormat;
import io.headgate.sql.CopyIn;
import io.headgate.sql.Deallocation;
import io.headgate.sql.SqlAnswer;
import io.headgate.sql.SqlColumn;
import io.headgate.sql.SqlRefused;
import io.headgate.sql.SqlSession;
import io.headgate.sql.SqlSession.Standing;
import io.headgate.sql.SqlState;
import io.headgate.sql.SqlStatement;
import io.headgate.sql.SqlType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs PostgreSQL's simple and extended query protocols for an authenticated client: turns its messages into engine
 * calls and responses. It uses no socket, thread or clock. Confined to the connection's thread.
 *
 * <p>A simple query is answered at once, and its answer ends with {@code ready}. An extended one takes several messages
 * up to {@code Sync}; after an error in one of them the others are skipped, as the client has sent them without
 * waiting. What a client sends in one simple query, or up to one {@code Sync}, is an {@link ImplicitTransaction}.
 */
final class PgQueryProtocol implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PgQueryProtocol.class);

    /** Named statements per connection. Drivers keep some hundreds. */
    static final int MOST_STATEMENTS = 1_024;

    /** Each holds what its query holds. */
    static final int MOST_PORTALS = 64;

    private static final List<Boolean> AS_TEXT = List.of();

    private final CursorSession session;
    private final PgMessageWriter out;
    private final PgServerCounters traffic;
    private final PgSessionParameters settings;
    private final ImplicitTransaction transaction;
    private final Map<String, Prepared> statements = new HashMap<>();
    private final Map<String, Portal> portals = new HashMap<>();

    /** What is left of a simple query. */
    private Iterator<Piece> script = List.<Piece>of().iterator();

    /** Rows on their way in; null: the client sends none. */
    private @Nullable Copy copy;

    /** Whether an extended query has failed, whose other messages are still to come. */
    private boolean isSkipping;

    /**
     * Runs with the next message, which says whether it is alone. There always is one: without {@code Sync} or {@code
     * Flush} no client may wait for an answer.
     */
    private PgClientMessage.@Nullable Execute waiting;

    /** Characters before the statement that is under way, in the text that the client knows. */
    private int offset;

    /**
     * Understood.
     *
     * @param statement null: an empty one, which is answered as such
     * @param isBegin whether it begins a transaction
     */
    private record Prepared(
            @Nullable SqlStatement statement, boolean isBegin, List<@Nullable SqlType> declared, int offset) {}

    /** A statement with its parameters. */
    private static final class Portal {
        private final Prepared prepared;
        private final List<@Nullable Object> parameters;
        private final List<Boolean> wantBinary;
        private @Nullable SqlAnswer answer;

        Portal(Prepared prepared, List<@Nullable Object> parameters, List<Boolean> wantBinary) {
            this.prepared = prepared;
            this.parameters = parameters;
            this.wantBinary = wantBinary;
        }

        void close() {
            if (answer != null) {
                answer.close();
            }
        }
    }

    private record Copy(CopyIn rows, CopyReader reader, boolean isSimple) {}

    /** Something that may be refused. */
    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    /** @param user as they were admitted */
    PgQueryProtocol(SqlSession engine, String user, PgMessageWriter out, PgServerCounters traffic) {
        session = new CursorSession(engine);
        this.out = out;
        this.traffic = traffic;
        settings = new PgSessionParameters(session, user, out);
        transaction = new ImplicitTransaction(session);
    }

    /**
     * Tells the client all that it needs to begin.
     *
     * @param wanted settings that it has named
     */
    void begin(Map<String, String> wanted, CancelKey key) throws IOException {
        settings.begin(wanted);
        out.key(key);
        ready();
    }

    /**
     * Answers a message.
     *
     * @return whether the client goes on
     * @throws IOException if it cannot be told
     */
    boolean take(PgClientMessage message) throws IOException {
        PgClientMessage.Execute before = waiting;
        if (before != null) {
            waiting = null;
            attempt(false, () -> execute(before, /* isLast= */ message instanceof PgClientMessage.Sync));
        }
        if (isSkipping && !(message instanceof PgClientMessage.Sync || message instanceof PgClientMessage.Terminate)) {
            return true;
        }
        switch (message) {
            case PgClientMessage.Query(var sql) -> attempt(true, () -> query(sql));
            case PgClientMessage.Parse(var name, var sql, var types) -> attempt(false, () -> parse(name, sql, types));
            case PgClientMessage.Bind bind -> attempt(false, () -> bind(bind));
            case PgClientMessage.Describe(var target, var name) -> attempt(false, () -> describe(target, name));
            case PgClientMessage.Execute execute -> waiting = execute;
            case PgClientMessage.Close(var target, var name) -> attempt(false, () -> close(target, name));
            case PgClientMessage.Flush _ -> out.flush();
            case PgClientMessage.Sync _ -> sync();
            case PgClientMessage.CopyData(var data) -> copying(its -> its.reader.feed(data));
            case PgClientMessage.CopyDone _ -> copying(this::endCopy);
            case PgClientMessage.CopyFail(var reason) ->
                copying(_ -> {
                    throw new SqlRefused(SqlState.QUERY_CANCELED, "COPY from stdin failed: " + reason);
                });
            case PgClientMessage.Garbled(var type, var state, var why) -> garbled(type, new SqlRefused(state, why));
            case PgClientMessage.Terminate _ -> {
                return false;
            }
            case PgClientMessage.StartUp _,
                    PgClientMessage.TlsWanted _,
                    PgClientMessage.GssWanted _,
                    PgClientMessage.Cancel _,
                    PgClientMessage.Password _ ->
                throw new PgProtocolViolation("unexpected startup or password message after authentication");
        }
        return true;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // What goes wrong.

    private void attempt(boolean isSimple, Step step) throws IOException {
        if (copy != null) {
            fail(
                    new SqlRefused(SqlState.PROTOCOL_VIOLATION, "unexpected message type during COPY from stdin"),
                    isSimple || copy.isSimple);
            return;
        }
        try {
            step.run();
        } catch (SqlRefused refused) {
            fail(refused, isSimple);
        } catch (StackOverflowError _) {
            fail(new SqlRefused(SqlState.PROGRAM_LIMIT, "the statement is nested too deeply"), isSimple);
        } catch (RuntimeException e) {
            LOG.warn("a statement failed", e);
            fail(new SqlRefused(SqlState.INTERNAL, "internal error, see the server's log: " + e), isSimple);
        }
    }

    private void fail(SqlRefused refused, boolean isSimple) throws IOException {
        traffic.refused.increment();
        if (copy != null) {
            copy.rows.close();
            copy = null;
        }
        session.fail();
        transaction.rollback();
        int position = refused.position() == 0 ? 0 : refused.position() + offset;
        out.say(Severity.ERROR, refused.state(), String.valueOf(refused.getMessage()), position, refused.hint());
        script = List.<Piece>of().iterator();
        if (isSimple) {
            ready();
        } else {
            isSkipping = true;
            out.flush();
        }
    }

    private void garbled(char type, SqlRefused why) throws IOException {
        offset = 0;
        switch (type) {
            case 'd', 'c', 'f' ->
                copying(_ -> {
                    throw why;
                });
            case 'Q' -> fail(why, /* isSimple= */ true);
            case 'S' -> {
                fail(why, /* isSimple= */ false);
                sync();
            }
            default -> fail(why, /* isSimple= */ false);
        }
    }

    private void ready() throws IOException {
        Standing standing = session.standing();
        if (standing == Standing.IDLE) {
            portals.values().forEach(Portal::close);
            portals.clear();
            session.endTransaction();
        }
        settings.tell();
        out.ready(standing);
        out.flush();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Simple queries.

    private void query(String text) throws IOException {
        offset = 0;
        List<Piece> pieces = SqlScript.of(session, text).pieces();
        if (pieces.isEmpty()) {
            out.empty();
        }
        script = pieces.iterator();
        goOn();
    }

    /** Up to the end of the text, or to rows that the client has to send first. */
    private void goOn() throws IOException {
        while (copy == null && script.hasNext()) {
            Piece piece = script.next();
            offset = piece.offset();
            SqlStatement statement = session.prepare(piece.sql(), List.of());
            if (!statement.parameters().isEmpty()) {
                throw new SqlRefused(SqlState.SYNTAX_ERROR, "there is no parameter $1");
            }
            traffic.statements.increment();
            transaction.join(ImplicitTransaction.isBegin(piece.sql()), /* isLast= */ !script.hasNext());
            if (beginsCopy(statement, /* isSimple= */ true)) {
                continue;
            }
            try (SqlAnswer answer = run(statement, List.of())) {
                if (statement.copy() == null && !statement.columns().isEmpty()) {
                    out.columns(statement.columns(), AS_TEXT);
                }
                answer(statement, answer, AS_TEXT, /* mostRows= */ 0);
                complete(answer.tag());
            }
        }
        if (copy == null) {
            ready();
        }
    }

    /** Whoever is told that the last statement is done may rely on all of them. */
    private void complete(String tag) throws IOException {
        if (!script.hasNext()) {
            transaction.commit();
        }
        out.complete(tag);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Extended queries.

    private void parse(String name, String sql, List<Integer> types) throws IOException {
        offset = 0;
        if (!name.isEmpty() && statements.containsKey(name)) {
            throw new SqlRefused(SqlState.DUPLICATE_STATEMENT, "prepared statement \"" + name + "\" already exists");
        }
        int named = statements.size() - (statements.containsKey("") ? 1 : 0);
        if (!name.isEmpty() && named >= MOST_STATEMENTS) {
            throw new SqlRefused(
                    SqlState.PROGRAM_LIMIT,
                    "more than " + MOST_STATEMENTS + " prepared statements",
                    0,
                    "Free some with DEALLOCATE, or reduce the driver's statement cache.");
        }
        List<Piece> pieces = SqlScript.of(session, sql).pieces();
        if (pieces.size() > 1) {
            throw new SqlRefused(SqlState.SYNTAX_ERROR, "cannot insert multiple commands into a prepared statement");
        }
        List<@Nullable SqlType> declared = new ArrayList<>();
        types.forEach(type -> declared.add(PgTypeOids.of(type)));
        if (pieces.isEmpty()) {
            statements.put(name, new Prepared(null, /* isBegin= */ false, declared, 0));
        } else {
            String only = pieces.getFirst().sql();
            offset = pieces.getFirst().offset();
            SqlStatement statement = session.prepare(only, declared);
            statements.put(name, new Prepared(statement, ImplicitTransaction.isBegin(only), declared, offset));
        }
        out.parsed();
    }

    private void bind(PgClientMessage.Bind bind) throws IOException {
        Prepared prepared = statement(bind.statement());
        if (!bind.portal().isEmpty() && portals.containsKey(bind.portal())) {
            throw new SqlRefused(SqlState.DUPLICATE_CURSOR, "cursor \"" + bind.portal() + "\" already exists");
        }
        if (portals.size() >= MOST_PORTALS) {
            throw new SqlRefused(SqlState.PROGRAM_LIMIT, "more than " + MOST_PORTALS + " portals");
        }
        List<SqlType> types = prepared.statement == null ? List.of() : prepared.statement.parameters();
        List<SqlColumn> columns = prepared.statement == null ? List.of() : prepared.statement.columns();
        int values = bind.values().size();
        if (values != types.size()) {
            throw new SqlRefused(SqlState.PROTOCOL_VIOLATION, values + " parameters (expected: " + types.size() + ")");
        }
        checkFormats(bind.areBinary(), values);
        checkFormats(bind.wantBinary(), columns.size());
        List<@Nullable Object> parameters = new ArrayList<>();
        for (int i = 0; i < values; i++) {
            ByteBuffer value = bind.values().get(i);
            SqlType declared = i < prepared.declared.size() ? prepared.declared.get(i) : null;
            parameters.add(
                    value == null
                            ? null
                            : parameter(value, PgMessageWriter.isBinary(bind.areBinary(), i), declared, types.get(i)));
        }
        Portal before = portals.put(bind.portal(), new Portal(prepared, parameters, bind.wantBinary()));
        if (before != null) {
            before.close();
        }
        out.bound();
    }

    private static void checkFormats(List<Boolean> formats, int values) {
        if (formats.size() > 1 && formats.size() != values) {
            throw new SqlRefused(
                    SqlState.PROTOCOL_VIOLATION, formats.size() + " formats (expected: 0, 1 or " + values + ")");
        }
    }

    /** @param declared by the client, which writes the value by it; null: it goes by what the statement has */
    private Object parameter(ByteBuffer value, boolean isBinary, @Nullable SqlType declared, SqlType type) {
        ZoneId zone = settings.zone();
        if (!isBinary) {
            return PgTextFormat.parse(type, PgBinaryFormat.text(type, value), zone);
        }
        SqlType written = declared == null ? type : declared;
        Object its = PgBinaryFormat.parse(written, value);
        return written == type ? its : PgTextFormat.parse(type, PgTextFormat.format(written, its, zone), zone);
    }

    private void describe(Target target, String name) throws IOException {
        if (target == Target.STATEMENT) {
            SqlStatement statement = statement(name).statement;
            out.parameters(statement == null ? List.of() : statement.parameters());
            out.columns(statement == null ? List.of() : statement.columns(), AS_TEXT);
        } else {
            Portal portal = portal(name);
            SqlStatement statement = portal.prepared.statement;
            out.columns(statement == null ? List.of() : statement.columns(), portal.wantBinary);
        }
    }

    private void execute(PgClientMessage.Execute its, boolean isLast) throws IOException {
        Portal portal = portal(its.portal());
        SqlStatement statement = portal.prepared.statement;
        if (statement == null) {
            out.empty();
            return;
        }
        offset = portal.prepared.offset;
        if (portal.answer == null) {
            traffic.statements.increment();
            // DISCARD ALL cannot run in a transaction, so it does not begin one for the messages that follow it.
            boolean isDiscard = statement.deallocation() instanceof Deallocation.Everything;
            transaction.join(portal.prepared.isBegin, isLast || isDiscard);
            if (beginsCopy(statement, /* isSimple= */ false)) {
                return;
            }
            portal.answer = run(statement, portal.parameters);
        }
        if (answer(statement, portal.answer, portal.wantBinary, its.mostRows())) {
            out.complete(portal.answer.tag());
        } else {
            out.suspended();
        }
    }

    /** Runs a statement, and frees the prepared statements and cursors that it deallocates. */
    private SqlAnswer run(SqlStatement statement, List<@Nullable Object> parameters) throws IOException {
        SqlAnswer answer = statement.run(parameters);
        switch (statement.deallocation()) {
            case null -> {}
            case Deallocation.Statement(var name) -> statements.remove(name, statement(name));
            case Deallocation.AllStatements _ -> deallocateAll();
            case Deallocation.Everything _ -> {
                deallocateAll();
                session.closeAll();
                settings.restore();
            }
        }
        return answer;
    }

    /** Keeps the unnamed statement, as PostgreSQL does. */
    private void deallocateAll() {
        statements.keySet().removeIf(name -> !name.isEmpty());
    }

    private void close(Target target, String name) throws IOException {
        if (target == Target.STATEMENT) {
            statements.remove(name);
        } else {
            Portal portal = portals.remove(name);
            if (portal != null) {
                portal.close();
            }
        }
        out.closed();
    }

    private void sync() throws IOException {
        if (copy == null) {
            isSkipping = false;
            attempt(true, () -> {
                transaction.commit();
                ready();
            });
        }
    }

    private Prepared statement(String name) {
        Prepared prepared = statements.get(name);
        if (prepared == null) {
            throw new SqlRefused(SqlState.UNDEFINED_STATEMENT, "prepared statement \"" + name + "\" does not exist");
        }
        return prepared;
    }

    private Portal portal(String name) {
        Portal portal = portals.get(name);
        if (portal == null) {
            throw new SqlRefused(SqlState.UNDEFINED_CURSOR, "portal \"" + name + "\" does not exist");
        }
        return portal;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Answers.

    /**
     * Sends rows.
     *
     * @param mostRows after which the rest waits; 0: all
     * @return whether there are no more
     */
    private boolean answer(SqlStatement statement, SqlAnswer answer, List<Boolean> areBinary, int mostRows)
            throws IOException {
        CopyFormat format = statement.copy();
        if (format != null) {
            copyOut(statement.columns(), answer, format);
            return true;
        }
        List<SqlColumn> columns = statement.columns();
        ZoneId zone = columns.isEmpty() ? ZoneOffset.UTC : settings.zone();
        for (int rows = 1; answer.next(); rows++) {
            row(columns, answer, areBinary, zone);
            traffic.rows.increment();
            if (rows == mostRows) {
                return false;
            }
        }
        return true;
    }

    private void row(List<SqlColumn> columns, SqlAnswer answer, List<Boolean> areBinary, ZoneId zone)
            throws IOException {
        out.row(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            SqlType type = columns.get(i).type();
            Object value = answer.value(i);
            if (value == null) {
                out.value(null);
            } else if (PgMessageWriter.isBinary(areBinary, i)) {
                out.value(PgBinaryFormat.format(type, value));
            } else {
                out.value(PgTextFormat.format(type, value, zone).getBytes(StandardCharsets.UTF_8));
            }
        }
        out.end();
    }

    private void copyOut(List<SqlColumn> columns, SqlAnswer answer, CopyFormat format) throws IOException {
        var writer = new CopyWriter(format);
        ZoneId zone = settings.zone();
        out.copyOut(columns.size());
        if (format.hasHeader()) {
            List<@Nullable String> names = new ArrayList<>();
            columns.forEach(column -> names.add(column.name()));
            out.copyData(writer.line(names));
        }
        while (answer.next()) {
            List<@Nullable String> values = new ArrayList<>();
            for (int i = 0; i < columns.size(); i++) {
                Object value = answer.value(i);
                values.add(
                        value == null
                                ? null
                                : PgTextFormat.format(columns.get(i).type(), value, zone));
            }
            out.copyData(writer.line(values));
            traffic.rows.increment();
        }
        out.copyDone();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Rows that come in.

    private boolean beginsCopy(SqlStatement statement, boolean isSimple) throws IOException {
        CopyFormat format = statement.copy();
        if (format == null || !format.isIn()) {
            return false;
        }
        CopyIn rows = statement.copyIn();
        copy = new Copy(rows, new CopyReader(format, rows), isSimple);
        out.copyIn(rows.columns().size());
        out.flush();
        return true;
    }

    /** What to do with the copy. */
    @FunctionalInterface
    private interface CopyStep {
        void run(Copy its) throws IOException;
    }

    /** Rows may still arrive after their copy has failed: they belong to nothing. */
    private void copying(CopyStep step) throws IOException {
        Copy its = copy;
        if (its == null) {
            return;
        }
        try {
            step.run(its);
        } catch (SqlRefused refused) {
            fail(refused, its.isSimple);
        } catch (RuntimeException e) {
            LOG.warn("COPY failed", e);
            fail(new SqlRefused(SqlState.INTERNAL, "internal error, see the server's log: " + e), its.isSimple);
        }
    }

    private void endCopy(Copy its) throws IOException {
        its.reader.end();
        String tag = its.rows.finish();
        its.rows.close();
        copy = null;
        if (its.isSimple) {
            complete(tag);
            attempt(true, this::goOn);
        } else {
            out.complete(tag);
        }
    }

    /** Gives up what is open, transactions included. */
    @Override
    public void close() {
        if (copy != null) {
            copy.rows.close();
        }
        portals.values().forEach(Portal::close);
        session.close();
    }
}
