package io.headgate.failover.postgres;

import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.postgres.HbaRule.Login;
import io.headgate.failover.postgres.PostgresConnection.Row;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The state and configuration of one server, as far as they affect a failover.
 *
 * <p>The queries run on PostgreSQL 13 and later. Columns that only newer versions have are read through {@code
 * to_jsonb}, which yields null where they are absent. A member of {@code pg_monitor} can read everything but the
 * configuration files.
 *
 * @param server the row of {@link #SERVER}
 * @param settings the readable settings by name; numbers are in each setting's base unit
 * @param slots its replication slots
 * @param receivers its WAL receiver, if it has one
 * @param replicas its WAL senders
 * @param tables its unlogged tables, as {@code database.table}
 * @param missing extensions that a database uses and whose files are not installed
 * @param versions the installed versions of the extensions and collations that databases use
 * @param clockMillis how far its clock is ahead of this machine's
 * @param clockDoubtMillis the measurement error of {@code clockMillis}
 * @param freeBytes free space on its data volume; -1 if unknown
 * @param unseen the things that could not be read, each with the reason
 */
public record PostgresFacts(
        String site,
        Row server,
        Map<String, String> settings,
        List<Row> slots,
        List<Row> receivers,
        List<Row> replicas,
        Access access,
        List<String> tables,
        List<String> missing,
        SortedMap<String, String> versions,
        long clockMillis,
        long clockDoubtMillis,
        long freeBytes,
        List<String> unseen) {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Each database takes a connection of its own. The rest are reported as not checked. */
    private static final int MOST_DATABASES = 20;

    private static final int DATABASE_COLLATION_VERSION = 150_000;

    /** The JDBC driver sets these two for its session, which hides the server's values. */
    private static final String SETTINGS =
            "SELECT name, setting, source FROM pg_settings WHERE name NOT IN ('TimeZone', 'DateStyle')";

    private static final String FILE_SETTINGS = """
            SELECT CASE lower(name) WHEN 'timezone' THEN 'TimeZone' ELSE 'DateStyle' END AS name, setting
            FROM pg_file_settings WHERE applied AND lower(name) IN ('timezone', 'datestyle')
            """;

    /** All libc collations have the library's version. It matters only if a database sorts by libc. */
    static final String SERVER = """
            SELECT pg_is_in_recovery() AS standby, current_setting('server_version_num') AS version,
              host(inet_server_addr()) AS address,
              (SELECT system_identifier FROM pg_control_system()) AS system,
              (SELECT data_page_checksum_version FROM pg_control_init()) AS checksums,
              CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - '0/0' AS lsn,
              CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() END AS paused,
              extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp()) AS age,
              (SELECT sum(pg_database_size(oid)) FROM pg_database
                WHERE pg_has_role('pg_read_all_stats', 'USAGE') OR has_database_privilege(oid, 'CONNECT')) AS bytes,
              has_function_privilege('pg_promote(boolean, integer)', 'EXECUTE') AS promotes,
              pg_has_role('pg_read_all_stats', 'USAGE') AND pg_has_role('pg_read_all_settings', 'USAGE') AS monitors,
              (SELECT count(*) FROM pg_prepared_xacts) AS prepared,
              (SELECT count(*) FROM pg_class WHERE relkind = 'S') AS sequences,
              (SELECT failed_count > 0 AND last_failed_time > coalesce(last_archived_time, '-infinity')
                FROM pg_stat_archiver) AS failing,
              (SELECT last_failed_wal FROM pg_stat_archiver) AS failed,
              (SELECT max(pg_collation_actual_version(oid)) FROM pg_collation WHERE collprovider = 'c' AND EXISTS (
                SELECT FROM pg_database d WHERE datcollate NOT IN ('C', 'POSIX')
                  AND coalesce(to_jsonb(d) ->> 'datlocprovider', 'c') = 'c')) AS collation
            """;

    private static final String SLOTS = """
            SELECT slot_name AS name, slot_type AS type, active, temporary, wal_status AS status,
              (to_jsonb(s) ->> 'failover')::boolean AS failover, (to_jsonb(s) ->> 'synced')::boolean AS synced,
              to_jsonb(s) ->> 'invalidation_reason' AS invalidation,
              CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - restart_lsn
                AS kept
            FROM pg_replication_slots s ORDER BY slot_name
            """;

    private static final String RECEIVERS =
            "SELECT status, sender_host AS host, sender_port AS port FROM pg_stat_wal_receiver";

    private static final String REPLICAS = "SELECT application_name AS name, state FROM pg_stat_replication";

    /** Not {@code pg_has_role}: for {@code pg_hba.conf} a superuser is a member of its granted roles only. */
    private static final String LOGINS = """
            WITH RECURSIVE membership(login, role) AS (
              SELECT oid, oid FROM pg_roles WHERE rolcanlogin
              UNION SELECT login, roleid FROM membership JOIN pg_auth_members ON member = role)
            SELECT l.rolname AS name, l.rolsuper OR l.rolreplication AS replicates, l.rolname = session_user AS own,
              string_agg(g.rolname, chr(10)) AS groups
            FROM membership JOIN pg_roles l ON l.oid = login JOIN pg_roles g ON g.oid = role
            GROUP BY 1, 2, 3 ORDER BY 1
            """;

    private static final String DATABASES =
            "SELECT datname AS name FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY datname";

    private static final String TABLES = """
            SELECT oid::regclass::text AS name FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r' ORDER BY 1
            """;

    private static final String MISSING = """
            SELECT extname AS name FROM pg_extension WHERE extname NOT IN (SELECT name FROM pg_available_extensions)
            """;

    /** Covers the collations of columns and indexes, from every provider. User objects have OIDs from 16384 on. */
    private static final String VERSIONS = """
            SELECT 'extension ' || name AS name, default_version AS version FROM pg_available_extensions
              WHERE installed_version IS NOT NULL
            UNION ALL SELECT 'collation ' || collname, pg_collation_actual_version(oid) FROM pg_collation
              WHERE collprovider <> 'd' AND oid IN (SELECT attcollation FROM pg_attribute WHERE attrelid >= 16384)
            """;

    /** ICU (from PostgreSQL 15 on) or the builtin provider (from 17 on) can supply a database's default collation. */
    private static final String DEFAULT_COLLATION = """
            UNION ALL SELECT 'collation default', pg_database_collation_actual_version(oid) FROM pg_database
              WHERE datname = current_database() AND datlocprovider <> 'c'
            """;

    /**
     * The inputs of client authentication.
     *
     * @param host the server's host in the plan
     * @param rules the rows of {@link HbaRule#QUERY}; empty if they could not be read
     */
    public record Access(String host, List<Row> rules, List<String> databases, List<Login> logins) {}

    /** Queries a site's server. Whatever the role may not read is listed in {@link #unseen}. */
    public static PostgresFacts read(String site, DataStoreSpec.Postgres spec) {
        var unseen = new ArrayList<String>();
        PostgresServerSpec to = spec.server(site);
        try (PostgresConnection session =
                PostgresConnection.open(site, to, spec.login(), spec.login().database(), TIMEOUT)) {
            long before = System.currentTimeMillis();
            double clock = Double.parseDouble(session.row("SELECT extract(epoch FROM clock_timestamp()) AS clock")
                    .text("clock"));
            long after = System.currentTimeMillis();
            Row server = session.row(SERVER);
            if (!server.is("monitors")) {
                unseen.add("replication state and restricted settings at " + site + " (requires pg_monitor)");
            }
            List<String> databases = names(session, DATABASES);
            var access = new Access(
                    to.host(),
                    restricted(session, HbaRule.QUERY, "pg_hba.conf at " + site, unseen),
                    databases,
                    logins(session));
            Map<String, String> settings = settings(session, site, unseen);
            var tables = new ArrayList<String>();
            var missing = new ArrayList<String>();
            var versions = new TreeMap<String, String>();
            String versionsQuery =
                    VERSIONS + (server.number("version") >= DATABASE_COLLATION_VERSION ? DEFAULT_COLLATION : "");
            if (databases.size() > MOST_DATABASES) {
                unseen.add("tables, extensions and collations of " + (databases.size() - MOST_DATABASES)
                        + " databases at " + site + " (only the first " + MOST_DATABASES + " are checked)");
            }
            for (String database : databases.subList(0, Math.min(databases.size(), MOST_DATABASES))) {
                try (PostgresConnection its = PostgresConnection.open(site, to, spec.login(), database, TIMEOUT)) {
                    names(its, TABLES).forEach(name -> tables.add(database + "." + name));
                    names(its, MISSING).forEach(name -> missing.add(database + "." + name));
                    its.rows(versionsQuery)
                            .forEach(row ->
                                    versions.put(row.text("name") + " of database " + database, row.text("version")));
                } catch (DataStoreException e) {
                    unseen.add("database " + database + " (" + e.getMessage() + ")");
                }
            }
            return new PostgresFacts(
                    site,
                    server,
                    settings,
                    session.rows(SLOTS),
                    session.rows(RECEIVERS),
                    session.rows(REPLICAS),
                    access,
                    tables,
                    missing,
                    versions,
                    Math.round(clock * 1_000) - (before + after) / 2,
                    (after - before) / 2 + 1,
                    freeBytes(site, to, unseen),
                    unseen);
        }
    }

    private static List<String> names(PostgresConnection session, String query) {
        return session.rows(query).stream().map(row -> row.text("name")).toList();
    }

    private static List<Login> logins(PostgresConnection session) {
        return session.rows(LOGINS).stream()
                .map(row -> new Login(
                        row.text("name"),
                        row.text("groups").lines().collect(Collectors.toSet()),
                        row.is("replicates"),
                        !row.is("replicates") && !row.is("own")))
                .toList();
    }

    private static Map<String, String> settings(PostgresConnection session, String site, List<String> unseen) {
        var settings = new TreeMap<String, String>();
        var overridden = new ArrayList<String>();
        for (Row row : session.rows(SETTINGS)) {
            // A value from ALTER ROLE ... SET is not the one that applications get.
            if (row.text("source").equals("user") || row.text("source").equals("database user")) {
                overridden.add(row.text("name"));
            } else {
                settings.put(row.text("name"), row.text("setting"));
            }
        }
        if (!overridden.isEmpty()) {
            unseen.add(String.join(" and ", overridden) + " at " + site + " (overridden for Headgate's role)");
        }
        restricted(session, FILE_SETTINGS, "TimeZone and DateStyle at " + site, unseen)
                .forEach(row -> settings.put(row.text("name"), row.text("setting")));
        return settings;
    }

    /** Runs a query that by default only superusers may run. */
    private static List<Row> restricted(PostgresConnection session, String query, String what, List<String> unseen) {
        try {
            return session.rows(query);
        } catch (DataStoreException e) {
            unseen.add(what + " (" + e.getMessage() + ")");
            return List.of();
        }
    }

    private static long freeBytes(String site, PostgresServerSpec server, List<String> unseen) {
        try {
            return server.hasShell() ? new PostgresNode(site, server).freeBytes() : -1;
        } catch (DataStoreException e) {
            unseen.add("free disk space (" + e.getMessage() + ")");
            return -1;
        }
    }

    /** Returns the address on which the server accepted Headgate's connection. */
    HbaAddress address() {
        return HbaAddress.literal(server.text("address"));
    }

    /** Returns the current or last replayed LSN. It is an unsigned 64-bit number, which a double would round. */
    BigInteger lsn() {
        return server.text("lsn").isEmpty() ? BigInteger.ZERO : new BigInteger(server.text("lsn"));
    }

    /** Returns a setting, or an empty string if it is unreadable or this version lacks it. */
    String setting(String name) {
        return settings.getOrDefault(name, "");
    }

    boolean isOn(String name) {
        return setting(name).equals("on");
    }

    long number(String name) {
        String value = setting(name);
        return value.isEmpty() ? 0 : Long.parseLong(value);
    }

    /** Returns the elements of a comma-separated setting, without quotes. */
    List<String> list(String name) {
        return Arrays.stream(setting(name).split(",", -1))
                .map(element -> element.strip().replace("\"", ""))
                .filter(element -> !element.isEmpty())
                .toList();
    }
}
