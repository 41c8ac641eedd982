package io.headgate.failover.postgres;

import io.headgate.failover.CommandHost.Script;
import io.headgate.failover.PostgresServerSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The two operations that replace a stopped server's data: {@code pg_rewind} and a new base backup. Neither deletes
 * what it replaces, and both keep the server's own configuration files. The caller has verified the directory.
 *
 * <p>A base backup is installed by moving the directory's contents, not the directory, because that may be a mount
 * point or a symbolic link. The name of the staging directory records the progress, so that {@link #resume} can finish:
 *
 * <pre>
 *   copy      pg_basebackup is writing it; a new attempt starts over
 *   complete  the old contents are moving to pgsql_tmp.headgate-old
 *   install   its contents are moving into the data directory
 * </pre>
 *
 * <p>Base backups and {@code pg_checksums} skip names that begin with {@code pgsql_tmp}.
 */
record PostgresDirectory(PostgresNode node, PostgresFiles files) {
    private static final Duration REWIND_TIMEOUT = Duration.ofHours(2);
    private static final Duration COPY_TIMEOUT = Duration.ofHours(24);
    private static final Duration MOVE_TIMEOUT = Duration.ofMinutes(30);

    /** The first version in which {@code pg_rewind} accepts a configuration file outside the data directory. */
    private static final int REWIND_CONFIG_FILE_VERSION = 15;

    /** Copies everything from $1 to $2 that PostgreSQL does not manage itself, except logs. */
    private static final String COPY_SETTINGS = """
            copy_settings() {
              for file in "$1"/* "$1"/.[!.]*; do
                case ${file##*/} in
                  *.conf | *.crt | *.key | *.pem | postmaster.opts) ;;
                  base | global | pg_* | pgsql_tmp* | PG_VERSION | postmaster.* | backup_*) continue ;;
                  tablespace_map* | *.signal | promote | log | *.log | current_logfiles | lost+found) continue ;;
                esac
                [ -e "$file" ] || [ -L "$file" ] || continue
                rm -rf "$2/${file##*/}" && cp -RPp "$file" "$2/" || return 1
              done
            }
            """;

    /** $1 is the number of the first diverged segment. */
    private static final String SAVE_WAL = """
            umask 077
            set -- $(ls "$data/pg_wal" | awk -v first="$1" \\
              '/[.]history$/ || (length($0) == 24 && substr($0, 9) "" >= first "")')
            cd "$data/pg_wal" || exit 1
            needed=$(du -ck "$@" | tail -n 1 | cut -f 1)
            free=$(df -Pk "${work%/*}/" | awk 'END { print $4 }')
            [ "$free" -gt $((needed + needed / 5)) ] || {
              echo "saving the WAL needs $needed KiB, and ${work%/*} has $free KiB free" >&2; exit 1; }
            saved=$work.headgate-wal.$(date -u +%Y%m%dT%H%M%SZ)
            mkdir -p "$saved" && cp -p "$@" "$saved/" || exit 1
            sync "$saved"/* "$saved" 2>/dev/null
            echo "$saved"
            """;

    /**
     * {@code pg_rewind} replaces the configuration files with the source's. It also copies the source's list of files
     * to archive, which a later promotion would archive a second time.
     */
    private static final String REWIND = COPY_SETTINGS + LibpqConnection.WITH_CA + """
            source=$1 kept=$work.headgate-settings
            shift
            if [ ! -d "$kept" ]; then
              rm -rf "$kept.new" && mkdir -m 700 "$kept.new" && copy_settings "$data" "$kept.new" || exit 1
              mv "$kept.new" "$kept" || exit 1
            fi
            "$bin/pg_rewind" -D "$data" --source-server="$source" --no-ensure-shutdown --write-recovery-conf "$@"
            status=$?
            copy_settings "$kept" "$data" && rm -rf "$kept" && : >> "$data/standby.signal" || exit 1
            [ "$status" = 0 ] || exit 1
            for file in "$data"/pg_wal/archive_status/*.ready; do
              [ ! -e "$file" ] || mv "$file" "${file%.ready}.done"
            done
            """;

    /**
     * Finishes an interrupted operation, and prints where the old data is. The first line also covers the directory
     * swap of earlier releases. Without {@code PG_VERSION}, a half-moved directory cannot be started.
     */
    private static final String RESUME = COPY_SETTINGS + """
            [ -d "$data" ] || [ ! -d "$data.headgate-old" ] || mv "$data.headgate-old" "$data" || exit 1
            stage=$data/pgsql_tmp.headgate
            move_contents() {
              for file in "$1"/* "$1"/.[!.]*; do
                case ${file##*/} in PG_VERSION | lost+found | pgsql_tmp.headgate*) continue ;; esac
                if [ -e "$file" ] || [ -L "$file" ]; then mv "$file" "$2/" || return 1; fi
              done
            }
            if [ -d "$stage-complete" ]; then
              mkdir -p -m 700 "$stage-old" || exit 1
              [ ! -e "$data/PG_VERSION" ] || mv "$data/PG_VERSION" "$stage-old/" || exit 1
              move_contents "$data" "$stage-old" && mv "$stage-complete" "$stage-install" || exit 1
            fi
            if [ -d "$stage-install" ]; then
              move_contents "$stage-install" "$data" || exit 1
              [ ! -e "$stage-install/PG_VERSION" ] || mv "$stage-install/PG_VERSION" "$data/" || exit 1
              rmdir "$stage-install" || exit 1
            fi
            if [ -d "$stage-old" ] && ! rmdir "$stage-old" 2>/dev/null; then
              time=$(date -u +%Y%m%dT%H%M%SZ).$$
              old=$stage-old.$time
              device() { df -P "$1" | awk 'END { print $NF }'; }
              if [ "$work" = "$data" ] && [ "$(device "$data/")" = "$(device "${data%/*}/")" ]; then
                old=$data.headgate-old.$time
              fi
              mv "$stage-old" "$old" && echo "$old" || exit 1
            fi
            """;

    /** Settings that a killed {@code pg_rewind} has overwritten. */
    private static final String RESTORE_SETTINGS = COPY_SETTINGS + """
            kept=$work.headgate-settings
            if [ -n "$work" ] && [ -d "$kept" ] && [ -d "$data" ]; then
              copy_settings "$kept" "$data" && rm -rf "$kept" && : >> "$data/standby.signal" || exit 1
            fi
            """;

    /** If the WAL is on its own file system, the new WAL directory is created beside the old one. */
    private static final String COPY = COPY_SETTINGS + LibpqConnection.WITH_CA + """
            source=$1 stage=$data/pgsql_tmp.headgate
            shift
            mkdir -p -m 700 "$data" && rm -rf "$stage-copy" || exit 1
            if [ -L "$data/pg_wal" ] && wal=$(readlink -f "$data/pg_wal") && [ -w "${wal%/*}/" ]; then
              set -- --waldir="${wal%%.headgate.*}.headgate.$(date -u +%Y%m%dT%H%M%SZ)"
            fi
            "$bin/pg_basebackup" -D "$stage-copy" -d "$source" -X stream -c fast -w "$@" </dev/null || exit 1
            copy_settings "$data" "$stage-copy" && : > "$stage-copy/standby.signal" || exit 1
            mv "$stage-copy" "$stage-complete"
            """;

    private static final String OLD_DATA_INSIDE = """
            for old in "$data"/pgsql_tmp.headgate-old.*; do [ ! -e "$old" ] || echo "$old"; done
            """;

    /**
     * Finishes an installation that was interrupted. It needs no verification: it acts only on files that an earlier
     * call created in a verified directory.
     *
     * @return the path of the old data; empty if nothing was moved aside
     */
    static String resume(PostgresNode node) {
        return node.run("installing the base backup", node.script(RESTORE_SETTINGS + RESUME), MOVE_TIMEOUT)
                .strip();
    }

    /** Returns why {@code pg_rewind} must not run here; empty if it may. */
    Optional<String> rewindObstacle() {
        if (files.workPrefix().isEmpty()) {
            return Optional.of("neither the data directory's parent nor the user's home directory is writable, so"
                    + " the WAL cannot be saved for pg_rewind");
        }
        return node.run("looking for old data", node.script(OLD_DATA_INSIDE), PostgresNode.SHORT)
                .lines()
                .findFirst()
                .map(old -> "pg_rewind would delete the old data in " + old);
    }

    /** Copies the WAL from a position on, after checking the free space, and returns the directory of the copy. */
    String saveWal(long lsn) {
        String first = WalFiles.number(WalFiles.segment(0, lsn, files.segmentBytes()));
        return node.run("saving the diverged WAL", node.script(SAVE_WAL, first), MOVE_TIMEOUT)
                .strip();
    }

    void rewind(LibpqConnection source) {
        PostgresServerSpec server = node.server();
        List<String> arguments = new ArrayList<>(List.of(source.conninfo().argument()));
        if (!files.setting("restore_command").isEmpty()) {
            if (server.configuration().equals(server.data())) {
                arguments.add("--restore-target-wal");
            } else if (Integer.parseInt(files.setting("version")) >= REWIND_CONFIG_FILE_VERSION) {
                arguments.add("--restore-target-wal");
                arguments.add("--config-file=" + server.configuration().resolve("postgresql.conf"));
            }
        }
        node.run("pg_rewind", source.supply(node.script(REWIND, arguments.toArray(String[]::new))), REWIND_TIMEOUT);
    }

    /**
     * Takes a base backup and installs it. The caller has checked the free space.
     *
     * @return as {@link #resume}
     */
    String replace(LibpqConnection source) {
        Script script = source.supply(
                node.script(COPY, source.conninfo().without("replication").argument()));
        node.run("pg_basebackup", script, COPY_TIMEOUT);
        return resume(node);
    }
}
