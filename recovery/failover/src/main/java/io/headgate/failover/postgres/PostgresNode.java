package io.headgate.failover.postgres;

import io.headgate.failover.CommandHost.Script;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.ExternalProgram;
import io.headgate.failover.PostgresServerSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A server's files and processes, handled with PostgreSQL's own programs on its machine. Each method is one idempotent
 * command there. Thread-safe.
 *
 * @param name the site for a site's main server, otherwise the standby's own name
 */
public record PostgresNode(String name, String site, PostgresServerSpec server) {
    /** For commands that read or write a few small files. */
    public static final Duration SHORT = Duration.ofSeconds(20);

    /** A primary that shuts down waits for its standbys, by default for up to a minute. */
    static final Duration STOP = Duration.ofMinutes(2);

    private static final Duration START = Duration.ofMinutes(2);
    private static final Duration RECOVER = Duration.ofMinutes(30);

    /** {@code pg_ctl} times out a little earlier than its caller, so that its message is reported. */
    private static final int SPARE_SECONDS = 5;

    /** Exit code of a script that finds the plan and the machine at odds. */
    private static final int SETUP_ERROR = 9;

    /**
     * Precedes each script.
     *
     * <p>{@code options} are those of the server's last start, which a restart must repeat. {@code work} is the prefix
     * of the files that Headgate creates for the server. They must be outside the data directory, where {@code
     * pg_rewind} would delete them, and the parent of a mount point usually belongs to root. It is empty if there is no
     * such place.
     */
    private static final String PRELUDE = """
            data=$1 bin=$2 config=$3
            shift 3
            cd / || exit 1
            options=$(sed -e 's/^[^"]*//' -e 's/"-D" "[^"]*"//' "$data/postmaster.opts" 2>/dev/null)
            setting() { eval '"$bin/postgres" -C "$1" -D "$config"' "$options" </dev/null; }
            work=
            [ ! -w "$HOME" ] || work=$HOME/$(printf %s "${data#/}" | tr / -)
            [ ! -w "${data%/*}/" ] || work=$data
            log=$work.log
            [ -n "$work" ] && { [ ! -e "$log" ] || [ -w "$log" ]; } || log=$data/headgate.log
            """;

    /** Exits unless the plan's programs exist and have the data directory's major version. */
    static final String CHECK_PROGRAMS = """
            [ -x "$bin/pg_controldata" ] || { echo "$bin/pg_controldata cannot be run" >&2; exit 9; }
            if [ -e "$data/PG_VERSION" ]; then
              read -r version < "$data/PG_VERSION"
              set -- $("$bin/postgres" -V)
              [ "${3%%[!0-9]*}" = "$version" ] || {
                echo "$data is from PostgreSQL $version, but $bin has ${3:-none}. Check programs in the plan." >&2
                exit 9
              }
            fi
            """;

    /**
     * Unreadable is not the same as absent, and only exit code 3 of {@code pg_ctl status} means "not running". The
     * process is checked before the control file, which a server updates before it serves and before it exits. In
     * {@code postmaster.pid}, the first line is negative in single-user mode and the eighth has the start-up phase.
     */
    private static final String CONTROL = CHECK_PROGRAMS + """
            if [ ! -e "$data/PG_VERSION" ]; then
              [ ! -e "$data" ] || ls "$data" >/dev/null || exit 1
              exit 0
            fi
            "$bin/pg_ctl" status -D "$data" >/dev/null
            case $? in
              0) set -- $(sed -n '1p;8p' "$data/postmaster.pid" 2>/dev/null)
                 case $1 in -*) phase=alone ;; '') phase=unknown ;; *) phase=${2:-starting} ;; esac
                 echo "Headgate running: $phase" ;;
              3) ;;
              *) exit 1 ;;
            esac
            "$bin/pg_controldata" -D "$data" || exit 1
            [ ! -e "$data/backup_label" ] || echo 'Headgate backup label: yes'
            [ ! -e "$data/standby.signal" ] || echo "Headgate standby signal: $(head -n 1 "$data/standby.signal")"
            """;

    private static final String STARTING = """
            exec "$bin/pg_ctl" start -D "$config" -o "$options" -l "$log" -w -t "$1" </dev/null
            """;

    private static final String STOPPING = """
            exec "$bin/pg_ctl" stop -D "$data" -m fast -w -t "$1"
            """;

    /**
     * Finds the server's processes by their working directory, because its files may be unreadable. They are suspended
     * before anything is written, since a write to a dead disk never returns; the second pass catches processes that
     * were forked during the first. The server will start as a standby.
     */
    public static final String KILLING = """
            kill_server() {
              for _ in 1 2; do
                servers=
                for process in /proc/[0-9]*; do
                  if [ "$process/cwd" -ef "$1" ] && read -r name < "$process/comm"; then
                    case $name in post*) servers="$servers ${process#/proc/}" ;; esac
                  fi
                done
                [ -z "$servers" ] || kill -STOP $servers
              done
              touch "$1/standby.signal"
              [ -z "$servers" ] || kill -KILL $servers
              for process in $servers; do
                while [ "/proc/$process/cwd" -ef "$1" ]; do sleep 0.01; done
              done
              rm -f "$1/postmaster.pid"
              return 0
            } 2>/dev/null
            """;

    /**
     * Single-user mode rejects a standby signal. Its checkpoints must not recycle WAL that {@code pg_rewind} needs or
     * that was never archived.
     */
    private static final String RECOVERING = """
            rm -f "$data/standby.signal" "$data/recovery.signal"
            eval '"$bin/postgres" --single -D "$config"' "$options" \\
              '-c archive_mode=off -c wal_keep_size=1024TB template1' </dev/null
            status=$?
            : > "$data/standby.signal"
            exit "$status"
            """;

    private static final String FREE = """
            directory=${1:-$data}
            while [ ! -d "$directory" ]; do directory=$(dirname "$directory"); done
            set -- $(df -Pk "$directory" | tail -n 1)
            echo "$4"
            """;

    /** A site's main server. */
    public PostgresNode(String site, PostgresServerSpec server) {
        this(site, site, server);
    }

    boolean isMain() {
        return name.equals(site);
    }

    /** A script that has the variables and functions of {@link #PRELUDE}; its own arguments begin at {@code $1}. */
    Script script(String text, String... arguments) {
        List<String> all = new ArrayList<>(List.of(
                server.data().toString(),
                server.programs().toString(),
                server.configuration().toString()));
        all.addAll(List.of(arguments));
        return new Script(PRELUDE + text, all, Map.of(), "");
    }

    /** Runs a script on the server's machine and leaves its exit code to the caller. */
    ExternalProgram.Ended attempt(String action, Script script, Duration timeout) {
        return server.machine().program(name + ": " + action, script, timeout).run();
    }

    /** Runs a script that must succeed, and returns its output. */
    public String run(String action, Script script, Duration timeout) {
        ExternalProgram.Ended ended = attempt(action, script, timeout);
        if (ended.exitCode() == SETUP_ERROR) {
            throw new DataStoreException(Kind.SETUP, name + ": " + ended.said());
        }
        if (ended.exitCode() != 0) {
            throw new DataStoreException(
                    Kind.FAILED,
                    name + ": " + action + " failed with exit code " + ended.exitCode() + ": " + ended.said());
        }
        return ended.output();
    }

    public PostgresControl look() {
        return PostgresControl.parse(run("reading the control file", script(CONTROL), SHORT));
    }

    public void start() {
        if (server.start().isEmpty()) {
            run("starting the server", script(STARTING, String.valueOf(START.toSeconds() - SPARE_SECONDS)), START);
        } else {
            runLocally("starting the server", server.start(), START);
        }
    }

    /** A fast shutdown. A primary exits when its standbys have all WAL or have disconnected. */
    public void stop() {
        if (server.stop().isEmpty()) {
            run("stopping the server", script(STOPPING, String.valueOf(STOP.toSeconds() - SPARE_SECONDS)), STOP);
        } else {
            runLocally("stopping the server", server.stop(), STOP);
        }
    }

    /** Stops the server if it is running, and returns its state afterwards. */
    PostgresControl stopIfRunning() {
        PostgresControl control = look();
        if (control.isRunning()) {
            stop();
            control = look();
        }
        if (control.isRunning()) {
            throw new DataStoreException(
                    Kind.FAILED,
                    name + " is running again after it was stopped. Disable what restarts it, such as Restart=always.");
        }
        return control;
    }

    private void runLocally(String action, List<String> command, Duration timeout) {
        new ExternalProgram(name + ": " + action, command, Map.of("HEADGATE_SITE", site), "", timeout, _ -> {})
                .succeed();
    }

    /** Kills the server's processes. It will start as a standby. */
    public void kill() {
        var script = new Script(KILLING + "kill_server \"$1\"", server.data().toString());
        run("killing the server", script, SHORT);
    }

    /** Makes the server start as a standby, or as a primary. */
    public void setSignal(boolean isStandby) {
        String text = isStandby ? ": >> \"$data/standby.signal\"" : "rm -f \"$data/standby.signal\"";
        run("changing standby.signal", script(text), SHORT);
    }

    /** Makes a stopped primary start as a standby, and records that Headgate fenced it. */
    void markFenced() {
        String text =
                "printf '%s\\n' \"$1\" > \"$data/standby.signal\" && { sync \"$data/standby.signal\" \"$data\"; :; }";
        run("writing standby.signal", script(text, PostgresControl.FENCE_MARK), SHORT);
    }

    /** Performs crash recovery, which leaves the server cleanly shut down. */
    void recover() {
        run("crash recovery", script(RECOVERING), RECOVER);
    }

    /** Returns the free space of the data directory's file system. */
    long freeBytes() {
        return Long.parseLong(run("checking free space", script(FREE), SHORT).strip()) << 10;
    }
}
