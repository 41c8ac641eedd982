package io.headgate.failover.postgres;

import io.headgate.failover.Waits;
import io.headgate.failover.postgres.PostgresConnection.Row;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Suspends {@code synchronous_standby_names} on a new primary until its standbys are back. The value is kept in a
 * custom setting on the server itself, so any later run can restore it.
 */
final class SynchronousSuspension {
    private static final String NAME = "synchronous_standby_names";
    private static final String SAVED = "headgate." + NAME;
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(10);

    private SynchronousSuspension() {}

    /** Suspends the setting if commits would block, and returns whether it is suspended now. */
    static boolean suspendIfBlocked(PostgresConnection session) {
        String names = session.row("SHOW " + NAME).text(NAME);
        if (!SynchronousStandbys.parse(names).isSatisfiedBy(standbys(session, /* streamingOnly= */ true))) {
            // Before version 17, ALTER SYSTEM accepts a custom setting only if the session knows it.
            session.run("SET " + SAVED + " = ''");
            session.run("ALTER SYSTEM SET " + SAVED + " = " + PostgresConnection.literal(names));
            session.run("ALTER SYSTEM SET " + NAME + " = ''");
            session.run("SELECT pg_reload_conf()");
        }
        return !suspended(session).isEmpty();
    }

    /** Returns the suspended value; empty if nothing is suspended. */
    static String suspended(PostgresConnection session) {
        return fileSetting(session, SAVED);
    }

    /**
     * Restores a suspended setting: on a standby at once, on a primary when the standbys that it names have caught up.
     *
     * @return whether it was restored by this call
     */
    static boolean restore(PostgresConnection session) {
        String names = suspended(session);
        if (names.isEmpty() || !(PostgresStatus.read(session).isStandby() || awaitStandbys(session, names))) {
            return false;
        }
        session.run("ALTER SYSTEM RESET " + NAME);
        if (!fileSetting(session, NAME).equals(names)) {
            session.run("ALTER SYSTEM SET " + NAME + " = " + PostgresConnection.literal(names));
        }
        session.run("SET " + SAVED + " = ''");
        session.run("ALTER SYSTEM RESET " + SAVED);
        session.run("SELECT pg_reload_conf()");
        return true;
    }

    private static boolean awaitStandbys(PostgresConnection session, String names) {
        SynchronousStandbys wanted = SynchronousStandbys.parse(names);
        BooleanSupplier haveCaughtUp = () -> wanted.isSatisfiedBy(standbys(session, /* streamingOnly= */ true));
        BooleanSupplier areConnected = () -> wanted.isSatisfiedBy(standbys(session, /* streamingOnly= */ false));
        Waits.until(CATCH_UP_TIMEOUT, () -> haveCaughtUp.getAsBoolean() || !areConnected.getAsBoolean());
        return haveCaughtUp.getAsBoolean();
    }

    private static List<String> standbys(PostgresConnection session, boolean streamingOnly) {
        String states = streamingOnly ? "'streaming'" : "'streaming', 'catchup'";
        return session.rows("SELECT application_name FROM pg_stat_replication WHERE state IN (" + states + ")").stream()
                .map(row -> row.text("application_name"))
                .toList();
    }

    /** The settings in the files are current as soon as {@code ALTER SYSTEM} returns; those of a session are not. */
    private static String fileSetting(PostgresConnection session, String name) {
        List<Row> rows = session.rows(
                "SELECT setting FROM pg_file_settings WHERE name = '" + name + "' ORDER BY seqno DESC LIMIT 1");
        return rows.isEmpty() ? "" : rows.getFirst().text("setting");
    }
}
