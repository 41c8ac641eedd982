package io.headgate.failover.postgres;

import io.headgate.failover.CopyPlacement;
import io.headgate.failover.postgres.PostgresConnection.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The {@code postgresql.conf} of a rehearsal's copy. Settings that applications notice, such as {@code
 * max_connections}, are the site's; everything that reaches other systems is off. A copy that archived would add its
 * timeline to production's archive, and the real standby would follow it.
 *
 * @param differences the ways in which the copy differs from the site, for the report
 */
record CopyPostgresqlConf(String text, List<String> differences) {
    /**
     * Returns the settings that the site configures. The files supply those that {@code pg_settings} does not show:
     * settings that the driver or the role overrides in this session, and custom ones such as {@code app.region}.
     */
    static final String QUESTION = """
            WITH configured AS (SELECT name, setting, category FROM pg_settings
              WHERE source IN ('configuration file', 'command line', 'environment variable'))
            SELECT * FROM configured
            UNION ALL SELECT coalesce(s.name, f.name), f.setting, s.category
            FROM pg_file_settings f LEFT JOIN pg_settings s ON lower(s.name) = lower(f.name)
            WHERE applied AND (s.name IS NOT NULL OR f.name LIKE '%.%')
              AND lower(f.name) NOT IN (SELECT lower(name) FROM configured)
            ORDER BY name
            """;

    /** Prefixes of the categories that hold the site's paths, listeners and peers, as PostgreSQL 13 to 18 name them. */
    private static final List<String> SITE_CATEGORIES = List.of(
            "File Locations",
            "Connections and Authentication / Connection Settings",
            "Connections and Authentication / SSL",
            "Write-Ahead Log",
            "Replication",
            "Reporting and Logging / Where to Log",
            "Reporting and Logging / Process Title",
            "Process Title",
            "Preset Options");

    /** Copied despite their category. Recovery fails if the last two leave no room for the replication origins. */
    private static final Set<String> KEPT = Set.of(
            "max_connections",
            "superuser_reserved_connections",
            "reserved_connections",
            "track_commit_timestamp",
            "max_replication_slots",
            "max_active_replication_origins");

    /**
     * Left out despite their category, because they depend on the machine. Up to PostgreSQL 14, Debian points {@code
     * stats_temp_directory} outside the data directory, where the copy would overwrite the site's statistics.
     */
    private static final Set<String> DROPPED =
            Set.of("shared_buffers", "huge_pages", "io_method", "stats_temp_directory");

    private static final String LIBRARIES = "shared_preload_libraries";

    /** Libraries whose background workers run jobs, connect to other servers or trigger a failover. */
    private static final Set<String> ACTING = Set.of(
            "pg_cron", "pglogical", "bdr", "repmgr", "pgautofailover", "pg_partman_bgw", "pg_net", "pg_failover_slots");

    /** The copy is disposable, so it needs no fsync. */
    private static final String OVERRIDES = """
            restore_command = 'exit 1'
            archive_mode = off
            hot_standby = off
            wal_level = replica
            max_wal_senders = 0
            max_logical_replication_workers = 0
            shared_buffers = '64MB'
            fsync = off
            full_page_writes = off
            synchronous_commit = on
            """;

    /**
     * Derives the copy's configuration from the site's.
     *
     * @param site the rows of {@link #QUESTION}
     * @param sockets the directory of the copy's Unix socket
     */
    static CopyPostgresqlConf of(List<Row> site, CopyPlacement place, int port, String sockets) {
        var lines = new ArrayList<String>();
        var differences = new ArrayList<>(List.of("archiving, replication and subscriptions are disabled in the copy"));
        for (Row row : site) {
            String name = row.text("name");
            if (name.equals(LIBRARIES)) {
                lines.add(line(name, libraries(row.text("setting"), differences)));
            } else if (KEPT.contains(name) || !(DROPPED.contains(name) || isSiteSpecific(row.text("category")))) {
                lines.add(line(name, row.text("setting")));
            }
        }
        lines.add(line("listen_addresses", place.address()));
        lines.add(line("port", String.valueOf(port)));
        lines.add(line("unix_socket_directories", "\"" + sockets + "\""));
        return new CopyPostgresqlConf(String.join("\n", lines) + "\n" + OVERRIDES, differences);
    }

    private static boolean isSiteSpecific(String category) {
        return SITE_CATEGORIES.stream().anyMatch(category::startsWith);
    }

    /** Returns {@code pg_cron} for any spelling of that library, such as {@code "$libdir/pg_cron.so"}. */
    static String libraryName(String library) {
        return library.substring(library.lastIndexOf('/') + 1).replace("\"", "").replaceFirst("\\.so$", "");
    }

    private static String libraries(String all, List<String> differences) {
        return Arrays.stream(all.split(",", -1))
                .map(String::strip)
                .filter(library -> {
                    boolean isActing = ACTING.contains(libraryName(library));
                    if (isActing) {
                        differences.add("the copy does not load " + library + ", which starts background workers");
                    }
                    return !isActing;
                })
                .collect(Collectors.joining(","));
    }

    private static String line(String name, String value) {
        return PostgresConnection.configurationLine(name, value).stripTrailing();
    }
}
