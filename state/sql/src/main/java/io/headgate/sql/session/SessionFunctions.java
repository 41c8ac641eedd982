package io.headgate.sql.session;

import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.FLOAT8;
import static io.headgate.sql.type.Types.INTERVAL;
import static io.headgate.sql.type.Types.OID;
import static io.headgate.sql.type.Types.TIMESTAMPTZ;

import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.pgcatalog.PgCatalog;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.RowValue;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.Micros;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Registers the functions that describe the session, and {@code pg_sleep}. */
final class SessionFunctions {
    /** The PostgreSQL release whose behaviour clients may expect. */
    private static final String VERSION = "PostgreSQL 15.0 (Headgate)";

    private SessionFunctions() {}

    static void register(FunctionTableBuilder table) {
        define(table, "version", _ -> VERSION);
        define(table, "current_user", session -> session.user().name());
        define(table, "session_user", session -> session.user().name());
        define(table, "getpgusername", session -> session.user().name());
        define(table, "current_database", _ -> PgCatalog.DATABASE);
        define(table, "current_query", session -> session.scope().text);
        define(
                table,
                "current_schema",
                session -> session.catalog().searchPath().stream().findFirst().orElse(null));
        define(table, "pg_client_encoding", session -> session.setting(SettingTable.CLIENT_ENCODING));
        define(table, "pg_backend_pid", session -> session.client().processId());
        define(table, "pg_is_in_recovery", _ -> false);
        define(table, "pg_trigger_depth", _ -> 0);
        define(table, "pg_postmaster_start_time", session -> session.node().startMicros());
        define(table, "pg_conf_load_time", session -> session.node().startMicros());
        table.function("current_schemas", BOOL)
                .general(arguments -> schemas(SessionContext.of(arguments).catalog(), arguments.bool(0)));
        table.function("pg_table_is_visible", OID)
                .general(arguments -> isVisible(SessionContext.of(arguments), (int) arguments.int8(0)));
        table.function("pg_listening_channels").setReturning(_ -> Collections.emptyIterator());
        table.function("pg_prepared_statement").setReturning(SessionFunctions::preparedStatements);
        table.function("pg_cursor").setReturning(SessionFunctions::cursors);
        table.function("pg_sleep", FLOAT8).general(arguments -> sleep(arguments, arguments.get(0, Double.class)));
        table.function("pg_sleep_for", INTERVAL).general(arguments -> {
            IntervalValue interval = arguments.get(0, IntervalValue.class);
            return sleep(arguments, ((double) interval.wholeDays() * Micros.DAY + interval.remainingMicros()) / 1e6);
        });
        table.function("pg_sleep_until", TIMESTAMPTZ)
                .general(arguments -> sleep(
                        arguments,
                        ((double) arguments.int8(0) - arguments.context().clockMicros()) / 1e6));
    }

    private static void define(
            FunctionTableBuilder table, String name, Function<SessionContext, @Nullable Object> body) {
        table.function(name).general(arguments -> body.apply(SessionContext.of(arguments)));
    }

    /**
     * ORMs ask this to learn whether they have created a table, so the system tables are not visible to them. In psql
     * they are, so that its commands list and complete every name that a query accepts.
     */
    private static @Nullable Boolean isVisible(SessionContext session, int oid) {
        SchemaCatalog catalog = session.catalog();
        boolean isPsql = session.setting(SettingTable.APPLICATION_NAME).equals("psql");
        return catalog.relation(oid)
                .map(relation -> isPsql ? catalog.isVisibleToQueries(relation) : catalog.isVisible(relation))
                .orElse(null);
    }

    private static ArrayValue schemas(SchemaCatalog catalog, boolean includesImplicit) {
        var schemas = new ArrayList<>(catalog.searchPath());
        if (includesImplicit) {
            for (String implicit : List.of(SchemaCatalog.SYSTEM, SchemaCatalog.TEMPORARY)) {
                if (!schemas.contains(implicit) && catalog.schema(implicit).isPresent()) {
                    schemas.addFirst(implicit);
                }
            }
        }
        return ArrayValue.of(schemas);
    }

    private static String sleep(FunctionArguments arguments, double seconds) {
        SessionContext.of(arguments).guard().sleep((long) (seconds * 1e9));
        return "";
    }

    private static Iterator<RowValue> preparedStatements(FunctionArguments arguments) {
        return SessionContext.of(arguments).preparedStatements().all().stream()
                .map(entry -> row(
                        arguments,
                        entry.name(),
                        entry.statement().text(),
                        entry.preparedMicros(),
                        ArrayValue.of(entry.statement().parameters().stream()
                                .map(type -> (long) type.oid())
                                .toList()),
                        entry.isFromSql(),
                        0L,
                        0L))
                .iterator();
    }

    private static Iterator<RowValue> cursors(FunctionArguments arguments) {
        return SessionContext.of(arguments).cursors().all().stream()
                .map(cursor -> row(
                        arguments,
                        cursor.declaration().name(),
                        cursor.scope().text,
                        cursor.declaration().hold(),
                        cursor.declaration().binary(),
                        cursor.isScrollable(),
                        cursor.scope().startMicros))
                .iterator();
    }

    /** Returns a row of a set-returning function's result. */
    static RowValue row(FunctionArguments arguments, @Nullable Object... values) {
        return new RowValue(arguments.types().result().fields(), values);
    }
}
