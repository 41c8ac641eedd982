package io.headgate.datastore;

import io.headgate.datastore.DataStoreException.Kind;
import io.headgate.datastore.Machine.Script;
import io.headgate.datastore.PostgresSession.Row;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;

/**
 * Has a server follow another one, by the cheapest way that works: it simply follows if the primary's history has all
 * that it has; {@code pg_rewind} takes it back to where the two parted; a new copy replaces it. Each step may be the
 * last that this process takes: whoever calls again goes on, and whoever starts the server finds a standby, except
 * while PostgreSQL's own programs work on its folder.
 */
final class PostgresRejoin {
    private static final Duration ANSWER = Duration.ofSeconds(30);
    private static final Duration CHECKPOINT = Duration.ofMinutes(10);

    /** A standby that has not found its primary by then lacks something. */
    private static final Duration STREAMING = Duration.ofSeconds(20);

    private static final Duration REWIND = Duration.ofHours(2);
    private static final Duration COPY = Duration.ofHours(24);
    private static final double ROOM = 1.2;

    /** {@code pg_rewind} and copies bring the primary's own settings along: its port, for one. */
    private static final String KEEP_SETTINGS = """
            data=$1 kept=$1.headgate-settings
            if [ ! -d "$kept" ] && [ -d "$data" ]; then
              umask 077
              rm -rf "$kept.new" && mkdir "$kept.new" || exit 1
              for file in "$data"/*.conf "$data"/*.crt "$data"/*.key "$data"/*.pem "$data"/conf.d; do
                [ ! -e "$file" ] || cp -Rp "$file" "$kept.new/" || exit 1
              done
              mv "$kept.new" "$kept" || exit 1
            fi
            """;

    private static final String RESTORE_SETTINGS = """
            if [ -d "$1.headgate-settings" ]; then
              cp -Rp "$1.headgate-settings/." "$1/" && rm -rf "$1.headgate-settings" || exit 1
            fi
            """;

    private static final String FOLLOW = """
            umask 077
            file=$1/postgresql.auto.conf
            { grep -v '^[[:space:]]*primary_conninfo' "$file" 2>/dev/null; cat; } > "$file.new" || exit 1
            mv "$file.new" "$file" && : > "$1/standby.signal"
            """;

    private static final String REWINDING = KEEP_SETTINGS + """
            "$2/pg_rewind" -D "$1" --source-server="$3" --no-ensure-shutdown --write-recovery-conf || exit 1
            """ + RESTORE_SETTINGS + FOLLOW;

    /** The old folder stays until the new one is whole. */
    private static final String COPYING = KEEP_SETTINGS + """
            rm -rf "$1.headgate-copy" || exit 1
            "$2/pg_basebackup" -D "$1.headgate-copy" -d "$3" -X stream -c fast -R </dev/null || exit 1
            [ ! -d "$1" ] || { rm -rf "$1.headgate-old" && mv "$1" "$1.headgate-old"; } || exit 1
            mv "$1.headgate-copy" "$1" || exit 1
            """ + RESTORE_SETTINGS + FOLLOW + """
            rm -rf "$1.headgate-old"
            """;

    /** Whoever copied before may have ended between two names. */
    private static final String RESUME = """
            [ -d "$1" ] || [ ! -d "$1.headgate-old" ] || mv "$1.headgate-old" "$1"
            """;

    /** The slot by which the server reads, as its configuration says. */
    private static final String SLOT = """
            exec "$2/postgres" -C primary_slot_name -D "$3"
            """;

    private static final String HISTORY = """
            SELECT pg_walfile_name(pg_current_wal_lsn()) AS file, pg_current_wal_lsn() AS lsn,
              pg_read_file('pg_wal/' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) || '.history',
                0, 1000000, true) AS history
            """;

    private static final String SIZE = "SELECT sum(pg_database_size(oid)) AS bytes FROM pg_database";

    private static final int HEXADECIMAL = 16;
    private static final int TIMELINE_DIGITS = 8;

    private final PostgresNode node;
    private final StoreSpec.Postgres spec;
    private final String primary;
    private final PostgresConninfo source;

    PostgresRejoin(PostgresNode node, StoreSpec.Postgres spec, String primary) {
        this.node = node;
        this.spec = spec;
        this.primary = primary;
        source = new PostgresConninfo(primary, spec.server(primary), spec.replication());
    }

    Done run() {
        if (node.site().equals(primary)) {
            throw new DataStoreException(Kind.REFUSED, primary + " cannot follow itself (expected: another site)");
        }
        TimelineHistory history;
        long now;
        try (PostgresSession session = open(primary, CHECKPOINT)) {
            if (session.row("SELECT pg_is_in_recovery() AS standby").is("standby")) {
                throw new DataStoreException(
                        Kind.REFUSED, primary + " is a standby (expected: the site that takes writes)");
            }
            // pg_rewind goes by the control file, which knows of a promotion only after the next checkpoint.
            session.run("CHECKPOINT");
            Row row = session.row(HISTORY);
            long timeline = Long.parseLong(row.text("file").substring(0, TIMELINE_DIGITS), HEXADECIMAL);
            history = TimelineHistory.parse(timeline, row.text("history"));
            now = PostgresPosition.lsn(row.text("lsn"));
        }
        node.run("looking for its folder", new Script(RESUME, data()), ANSWER);
        PostgresControl control = node.look();
        if (control.isRunning() && !control.isStandby()) {
            throw new DataStoreException(
                    Kind.REFUSED, node.site() + " takes writes (expected: that it is fenced before it follows)");
        }
        if (control.isRunning() && follows()) {
            return done(true, "it follows " + primary);
        }
        return comeBack(control, history, now);
    }

    private Done comeBack(PostgresControl before, TimelineHistory history, long now) {
        PostgresControl control = before;
        if (control.isRunning()) {
            node.stop();
            control = node.look();
        }
        if (!control.isThere()) {
            return copy("it had no data");
        }
        if (!control.isStandby() && !control.isClean()) {
            node.recover();
            control = node.look();
        }
        PostgresPosition end = control.end();
        if (control.isUnstartedCopy() || history.contains(end.timeline(), end.lsn(), now)) {
            follow();
            if (starts()) {
                return done(false, "it follows " + primary + ", which has all that it had");
            }
            stopIfRunning();
        }
        return rewind();
    }

    private Done rewind() {
        try {
            node.run("going back to where it parted from " + primary, script(REWINDING), REWIND);
        } catch (DataStoreException e) {
            if (e.kind() != Kind.FAILED) {
                throw e;
            }
            return copy("pg_rewind could not: " + e.getMessage());
        }
        if (starts()) {
            return done(false, "it went back to where it parted from " + primary + ", and follows");
        }
        stopIfRunning();
        return copy(primary + " has no longer all of its log since they parted");
    }

    private Done copy(String why) {
        try (PostgresSession session = open(primary, ANSWER)) {
            long bytes = session.row(SIZE).number("bytes");
            long free = node.freeBytes();
            if (bytes * ROOM > free) {
                throw new DataStoreException(
                        Kind.REFUSED,
                        node.site() + " needs a new copy, as " + why + "; " + mebibytes(free)
                                + " are free (expected: " + mebibytes((long) (bytes * ROOM))
                                + ", as its old data stay until"
                                + " the copy is whole)");
            }
            if (!session.rows("SELECT 1 FROM pg_tablespace WHERE pg_tablespace_location(oid) <> ''")
                    .isEmpty()) {
                throw new DataStoreException(
                        Kind.REFUSED,
                        node.site() + " needs a new copy, as " + why
                                + " (expected: one made by hand, as there are tablespaces outside of the data folder)");
            }
        }
        node.run("copying " + primary, script(COPYING), COPY);
        if (!starts()) {
            throw new DataStoreException(
                    Kind.FAILED,
                    node.site() + " does not follow " + primary + " after a new copy (expected: a reason in " + data()
                            + ".log there)");
        }
        return done(false, "it has a new copy of " + primary + ", and follows; " + why);
    }

    static String mebibytes(long bytes) {
        return String.format(Locale.ROOT, "%,d MiB", bytes >> 20);
    }

    private Script script(String text) {
        return new Script(text, data(), node.server().programs().toString(), source.text())
                .with(source.variables())
                .reading(source.setting());
    }

    private String data() {
        return node.server().data().toString();
    }

    private void follow() {
        node.run("having it follow " + primary, script(RESTORE_SETTINGS + FOLLOW), ANSWER);
    }

    /** Whether it starts, and finds its primary. */
    private boolean starts() {
        makeSlot();
        try {
            node.start();
        } catch (DataStoreException e) {
            if (e.kind() != Kind.FAILED) {
                throw e;
            }
            return false;
        }
        if (!Patience.until(STREAMING, this::follows)) {
            return false;
        }
        dropSlot();
        return true;
    }

    /** Slots are not copied: the one that it reads by has to be made at each new primary. */
    private void makeSlot() {
        var asking = new Script(
                SLOT,
                data(),
                node.server().programs().toString(),
                node.server().configuration().toString());
        String slot = node.run("asking for its slot", asking, ANSWER).output().strip();
        if (!slot.isEmpty()) {
            try (PostgresSession session = open(primary, ANSWER)) {
                session.rows("SELECT pg_create_physical_replication_slot(name, true) FROM (SELECT " + literal(slot)
                        + "::name AS name) AS wanted WHERE name NOT IN (SELECT slot_name FROM pg_replication_slots)");
            }
        }
    }

    /** The one by which the primary has read here would keep all of the log for a reader that has gone. */
    private void dropSlot() {
        String slot;
        try (PostgresSession session = open(primary, ANSWER)) {
            slot = session.row("SELECT current_setting('primary_slot_name') AS slot")
                    .text("slot");
        }
        if (!slot.isEmpty()) {
            try (PostgresSession session = open(node.site(), ANSWER)) {
                session.rows("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active"
                        + " AND slot_type = 'physical' AND slot_name = " + literal(slot));
            }
        }
    }

    private static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    private void stopIfRunning() {
        if (node.look().isRunning()) {
            node.stop();
        }
    }

    /** Whether it receives what the primary writes. */
    private boolean follows() {
        try (PostgresSession session = open(node.site(), ANSWER)) {
            PostgresServer to = spec.server(primary);
            return session.rows("SELECT status, sender_host, sender_port FROM pg_stat_wal_receiver").stream()
                    .anyMatch(row -> row.text("status").equals("streaming")
                            && row.text("sender_host").equals(to.host())
                            && row.number("sender_port") == to.port());
        } catch (DataStoreException _) {
            return false;
        }
    }

    private PostgresSession open(String site, Duration answer) {
        return PostgresSession.open(
                site, spec.server(site), spec.login(), spec.login().database(), answer);
    }

    private Done done(boolean wasDone, String said) {
        var evidence = new LinkedHashMap<String, String>();
        evidence.put("primary", primary);
        return new Done(wasDone, /* position= */ null, node.site() + ": " + said, evidence);
    }
}
