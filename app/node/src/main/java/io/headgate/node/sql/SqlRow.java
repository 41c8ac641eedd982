package io.headgate.node.sql;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.items;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.telemetry.Relation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The status row of a node's SQL listener: its address and counters. */
public record SqlRow(
        String bind,
        boolean isTls,
        long clients,
        long statements,
        long refused,
        long rows,
        long running,
        long memoryBytes,
        long waiting,
        long lockWaits,
        long deadlocks,
        long lostLocks,
        long pidPrefix,
        String defaultIsolation,
        String readCommitted,
        @Nullable String locale,
        List<String> problems) {
    public static final Relation<SqlRow> RELATION = Relation.<SqlRow>of("sql")
            .titled("SQL")
            .with(
                    text("bind", "Address that PostgreSQL clients connect to.", SqlRow::bind, shown("BIND")),
                    flag("tls", "Whether clients can request TLS.", SqlRow::isTls),
                    count(
                            "clients",
                            "Connected PostgreSQL clients.",
                            SqlRow::clients,
                            gauge("headgate_sql_clients"),
                            shown("CLIENTS")),
                    count(
                            "statements",
                            "Statements run by PostgreSQL clients.",
                            SqlRow::statements,
                            counter("headgate_sql_statements_total")),
                    count(
                            "refused",
                            "SQL statements that were rejected or failed.",
                            SqlRow::refused,
                            counter("headgate_sql_refused_total")),
                    count("rows", "Rows sent to PostgreSQL clients.", SqlRow::rows, counter("headgate_sql_rows_total")),
                    count(
                            "running",
                            "SQL statements that are running.",
                            SqlRow::running,
                            gauge("headgate_sql_running_statements"),
                            shown("RUNNING")),
                    count(
                            "memoryBytes",
                            "Heap reserved by SQL statements and cursors.",
                            SqlRow::memoryBytes,
                            gauge("headgate_sql_memory_bytes")),
                    count(
                            "waiting",
                            "SQL sessions that are waiting for a lock.",
                            SqlRow::waiting,
                            gauge("headgate_sql_waiting_sessions"),
                            shown("WAITING")),
                    count(
                            "lockWaits",
                            "Waits of SQL statements for a lock.",
                            SqlRow::lockWaits,
                            counter("headgate_sql_lock_waits_total"),
                            shown("LOCK WAITS")),
                    count(
                            "deadlocks",
                            "SQL statements that failed in a deadlock.",
                            SqlRow::deadlocks,
                            counter("headgate_sql_deadlocks_total"),
                            shown("DEADLOCKS")),
                    count(
                            "lostLocks",
                            "SQL transactions that found their locks lost.",
                            SqlRow::lostLocks,
                            counter("headgate_sql_lost_locks_total"),
                            shown("LOST LOCKS")),
                    count("pidPrefix", "Value of pid >> 16 for the node's SQL connections.", SqlRow::pidPrefix),
                    text(
                            "defaultIsolation",
                            "Isolation level of SQL transactions that request none.",
                            SqlRow::defaultIsolation),
                    text(
                            "readCommitted",
                            "Meaning of READ COMMITTED: statement-snapshots or repeatable-read.",
                            SqlRow::readCommitted),
                    optionalText(
                            "locale",
                            "Locale of the SQL database; null until a session has seen an object in it.",
                            SqlRow::locale),
                    items("problems", "Settings that do not suit the SQL database.", String.class, SqlRow::problems));
}
