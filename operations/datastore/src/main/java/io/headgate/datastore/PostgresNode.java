package io.headgate.datastore;

import io.headgate.datastore.DataStoreException.Kind;
import io.headgate.datastore.Machine.Script;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A server's files and processes, on its machine, by its own programs. Each method is one command there, and may be
 * repeated. May be used from any thread.
 */
record PostgresNode(String site, PostgresServer server) {
    private static final Duration LOOK = Duration.ofSeconds(20);

    /** A primary that shuts down waits for its standbys, for a minute unless configured otherwise. */
    static final Duration STOP = Duration.ofMinutes(2);

    private static final Duration START = Duration.ofMinutes(2);

    /** After a crash a server replays what it had not written, which takes as long as it takes. */
    private static final Duration RECOVER = Duration.ofMinutes(30);

    /** {@code pg_ctl} gives up a little earlier than whoever waits for it. */
    private static final int SPARE_SECONDS = 5;

    private static final int NO_SETUP = 9;

    /**
     * What cannot be read is not the same as what is not there. The process is looked at before the control file, which
     * a server brings up to date before it serves and before it ends. In {@code postmaster.pid} the first line is below
     * zero for a server without clients, and the eighth, once it is there, says how far a server has come.
     */
    private static final String LOOKING = """
            data=$1 bin=$2
            [ -x "$bin/pg_controldata" ] || { echo "$bin/pg_controldata cannot be run" >&2; exit 9; }
            if [ ! -e "$data/PG_VERSION" ]; then
              [ ! -e "$data" ] || ls "$data" >/dev/null || exit 1
              exit 0
            fi
            read -r version < "$data/PG_VERSION"
            set -- $("$bin/postgres" -V)
            [ "${3%%[!0-9]*}" = "$version" ] || {
              echo "$data is of PostgreSQL $version, and $bin of ${3:-none} (expected: the same version)" >&2; exit 9; }
            if "$bin/pg_ctl" status -D "$data" >/dev/null; then
              set -- $(sed -n '1p;8p' "$data/postmaster.pid" 2>/dev/null)
              case $1 in -*) phase=alone ;; '') phase=unknown ;; *) phase=${2:-starting} ;; esac
              echo "Headgate running: $phase"
            fi
            "$bin/pg_controldata" -D "$data" || exit 1
            [ ! -e "$data/backup_label" ] || echo 'Headgate backup label: yes'
            [ ! -e "$data/standby.signal" ] || echo 'Headgate standby signal: yes'
            """;

    /** Its log goes beside the data folder, where copies of that do not take it along. */
    private static final String STARTING = """
            exec "$2/pg_ctl" start -D "$3" -l "$1.log" -w -t "$4" </dev/null
            """;

    private static final String STOPPING = """
            exec "$2/pg_ctl" stop -D "$1" -m fast -w -t "$3"
            """;

    /**
     * The server's processes are known by their folder, as its files may not be readable any more. They are halted
     * before anything is written, which a dead disk never lets end; the second time catches those that the first ones
     * have started meanwhile. Whoever starts the server again finds a standby.
     */
    static final String KILLING = """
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

    /** What has crashed is repaired by a server without clients; a standby's signal would not let it. */
    private static final String RECOVERING = """
            rm -f "$1/standby.signal" "$1/recovery.signal"
            "$2/postgres" --single -D "$3" -c archive_mode=off template1 </dev/null
            ended=$?
            : > "$1/standby.signal"
            exit "$ended"
            """;

    private static final String FREE = """
            folder=$1
            while [ ! -d "$folder" ]; do folder=$(dirname "$folder"); done
            set -- $(df -Pk "$folder" | tail -n 1)
            echo "$4"
            """;

    private String data() {
        return server.data().toString();
    }

    private String programs() {
        return server.programs().toString();
    }

    private String configuration() {
        return server.configuration().toString();
    }

    /** Runs a script on the server's machine. */
    Program.Ended run(String what, Script script, Duration limit) {
        Program.Ended ended =
                server.machine().program(site + ": " + what, script, limit).run();
        if (ended.exitCode() == NO_SETUP) {
            throw new DataStoreException(Kind.SETUP, site + ": " + ended.said());
        }
        if (ended.exitCode() != 0) {
            throw new DataStoreException(
                    Kind.FAILED,
                    site + ": " + what + " ended with exit code " + ended.exitCode() + ": " + ended.said());
        }
        return ended;
    }

    PostgresControl look() {
        return PostgresControl.parse(run("looking at its files", new Script(LOOKING, data(), programs()), LOOK)
                .output());
    }

    void start() {
        if (server.start().isEmpty()) {
            String seconds = String.valueOf(START.toSeconds() - SPARE_SECONDS);
            run("starting it", new Script(STARTING, data(), programs(), configuration(), seconds), START);
        } else {
            own("starting it", server.start(), START);
        }
    }

    /** Shuts it down; a primary ends when its standbys have everything, or are gone. */
    void stop() {
        if (server.stop().isEmpty()) {
            String seconds = String.valueOf(STOP.toSeconds() - SPARE_SECONDS);
            run("stopping it", new Script(STOPPING, data(), programs(), seconds), STOP);
        } else {
            own("stopping it", server.stop(), STOP);
        }
    }

    private void own(String what, List<String> words, Duration limit) {
        new Program(site + ": " + what, words, Map.of("HEADGATE_SITE", site), "", limit, _ -> {}).succeed();
    }

    /** Ends its processes at once, and has it a standby when it is started. */
    void kill() {
        run("ending its processes", new Script(KILLING + "kill_server \"$1\"", data()), LOOK);
    }

    /** Has it a standby, or a primary, when it is started. */
    void setSignal(boolean isStandby) {
        String text = isStandby ? ": > \"$1/standby.signal\"" : "rm -f \"$1/standby.signal\"";
        run("marking it", new Script(text, data()), LOOK);
    }

    /** After a crash: writes down all that the log has, as a clean shutdown does. */
    void recover() {
        run("recovering it", new Script(RECOVERING, data(), programs(), configuration()), RECOVER);
    }

    /** Room beside its data folder, in bytes. */
    long freeBytes() {
        String kibibytes =
                run("looking for room", new Script(FREE, data()), LOOK).output();
        return Long.parseLong(kibibytes.strip()) << 10;
    }
}
