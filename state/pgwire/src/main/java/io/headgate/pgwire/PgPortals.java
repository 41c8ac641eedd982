package io.headgate.pgwire;

import io.headgate.pgwire.PgClientMessage.Target;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.SqlSession;
import io.headgate.sql.session.SqlStatement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The portals and the unnamed statement of a connection. Named statements, and named portals on queries, belong to the
 * session, because SQL can use them too. Confined to the connection's thread.
 */
final class PgPortals {
    private final SqlSession session;
    private final Map<String, PgPortal> portals = new HashMap<>(4);

    /** The result formats of the portals that are cursors of the session. */
    private final Map<String, PgFormats> cursorFormats = new HashMap<>(4);

    private @Nullable SqlStatement unnamed;

    PgPortals(SqlSession session) {
        this.session = session;
    }

    void prepare(PgClientMessage.Parse parse) {
        var types = new ArrayList<@Nullable DataType>();
        for (int oid : parse.parameterTypes()) {
            types.add(oid == 0 || oid == Types.UNKNOWN.oid() ? null : session.type(oid));
        }
        if (parse.name().isEmpty()) {
            unnamed = null;
            unnamed = session.prepare(parse.sql(), types);
        } else {
            session.prepare(parse.name(), parse.sql(), types);
        }
    }

    SqlStatement statement(String name) {
        if (!name.isEmpty()) {
            return session.prepared(name);
        }
        if (unnamed == null) {
            throw new SqlException(SqlState.INVALID_SQL_STATEMENT_NAME, "unnamed prepared statement does not exist");
        }
        return unnamed;
    }

    void bind(PgClientMessage.Bind bind) {
        SqlStatement statement = statement(bind.statement());
        String name = bind.portal();
        if (name.isEmpty()) {
            close(Target.PORTAL, name);
        } else if (portals.containsKey(name) || session.cursor(name, 1).isPresent()) {
            throw new SqlException(SqlState.DUPLICATE_CURSOR, "cursor \"" + name + "\" already exists");
        } else if (portals.size() >= SqlLimits.MAX_CURSORS) {
            throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "more than " + SqlLimits.MAX_CURSORS + " portals");
        }
        int count = statement.parameters().size();
        if (bind.values().size() != count) {
            throw new SqlException(
                    SqlState.PROTOCOL_VIOLATION, bind.values().size() + " parameters (expected: " + count + ")");
        }
        bind.parameterFormats().check(count);
        if (statement.kind() == SqlStatement.Kind.ROWS) {
            bind.resultFormats().check(statement.columns().size());
        }
        @Nullable Object[] values = statement.decode(bind.values(), bind.parameterFormats()::isBinary);
        List<@Nullable Object> parameters = Arrays.<@Nullable Object>asList(values);
        if (!name.isEmpty() && statement.declareCursor(name, parameters)) {
            cursorFormats.keySet().removeIf(other -> session.cursor(other, 1).isEmpty());
            cursorFormats.put(name, bind.resultFormats());
        } else {
            portals.put(name, new PgPortal(statement, parameters, bind.resultFormats()));
        }
    }

    /** Returns a portal, or else one that fetches {@code maxRows} (0 for all) from the cursor with that name. */
    PgPortal portal(String name, int maxRows) {
        PgPortal portal = portals.get(name);
        if (portal != null) {
            return portal;
        }
        return session.cursor(name, maxRows > 0 ? maxRows : Long.MAX_VALUE)
                .map(fetch -> new PgPortal(fetch, List.of(), cursorFormats.getOrDefault(name, PgFormats.TEXT)))
                .orElseThrow(
                        () -> new SqlException(SqlState.INVALID_CURSOR_NAME, "portal \"" + name + "\" does not exist"));
    }

    /** Ends the use of a portal that {@link #portal} has returned. */
    void release(String name, PgPortal portal) {
        if (!portals.containsKey(name)) {
            portal.close();
        }
    }

    void close(Target target, String name) {
        if (target == Target.PORTAL) {
            PgPortal portal = portals.remove(name);
            if (portal != null) {
                portal.close();
            } else if (!name.isEmpty()) {
                cursorFormats.remove(name);
                session.closeCursor(name);
            }
        } else if (name.isEmpty()) {
            unnamed = null;
        } else {
            session.deallocate(name);
        }
    }

    /** Drops the unnamed statement and portal, as a simple query does. */
    void closeUnnamed() {
        close(Target.STATEMENT, "");
        close(Target.PORTAL, "");
    }

    void closeAll() {
        portals.values().forEach(PgPortal::close);
        portals.clear();
        cursorFormats.clear();
    }
}
