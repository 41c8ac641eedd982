package io.headgate.failover.postgres;

import io.headgate.base.ErrorText;
import io.headgate.failover.CommandHost;
import io.headgate.failover.CommandHost.Script;
import io.headgate.failover.CopyDirectories;
import io.headgate.failover.CopyEstimate;
import io.headgate.failover.CopyPlacement;
import io.headgate.failover.CopyProgress;
import io.headgate.failover.DataStoreCopy;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.ExternalProgram;
import io.headgate.failover.FailoverLedger;
import io.headgate.failover.ReplicationPosition;
import io.headgate.failover.TetheredProcess;
import io.headgate.failover.Waits;
import io.headgate.failover.postgres.PostgresConnection.Row;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes an isolated copy of a site's PostgreSQL server for a rehearsal, and runs it on this machine. */
public final class PostgresCopy {
    private static final Duration ANSWER = Duration.ofSeconds(30);
    private static final Duration COPY = Duration.ofHours(12);

    /** It replays what was written while it was copied. */
    private static final Duration START = Duration.ofMinutes(10);

    private static final int USUAL_PORT = 5432;

    /** What a socket's path may have on Linux is 107; {@code /.s.PGSQL.65535} comes after the folder. */
    private static final int MOST_SOCKET_FOLDER = 92;

    /** Until there was a copy: what a disk of a few years ago and a network of 1 Gbit/s do. */
    private static final double GUESSED_BYTES_PER_MILLISECOND = 50_000;

    /** A copy brings a few segments of the log along. */
    private static final long LOG_BYTES = 64L << 20;

    private static final String SITE = """
            SELECT sum(pg_database_size(oid)) AS bytes, current_setting('server_version_num')::int / 10000 AS version,
              current_setting('ssl') AS ssl, current_setting('ssl_cert_file') AS certificate,
              current_setting('ssl_key_file') AS key
            FROM pg_database
            """;

    private static final String TABLESPACES = """
            SELECT oid, pg_tablespace_location(oid) AS place FROM pg_tablespace
            WHERE pg_tablespace_location(oid) LIKE '/%'
            """;

    private static final Pattern PROGRESS = Pattern.compile("(\\d{1,15})/\\d{1,15} kB");

    private static final String VERSION = """
            set -- $("$1/postgres" -V)
            echo "${3%%[!0-9]*}"
            """;

    private static final String COPYING = """
            folder=$1 programs=$2 source=$3
            shift 3
            exec "$programs/pg_basebackup" -D "$folder/data" -d "$source" -X stream -c fast --progress --no-sync \\
              --no-manifest "$@" </dev/null
            """;

    /** A snapshot has the site's links, and whoever writes through them writes into the site's files. */
    private static final String PREPARING = """
            own=$(readlink -f "$1")
            cd "$1/data" || { echo "there is no copy in $1/data" >&2; exit 1; }
            for link in pg_wal pg_tblspc/*; do
              [ ! -e "$link" ] || case $(readlink -f "$link") in
                "$own"/*) ;;
                *) echo "$link links to $(readlink -f "$link"), outside the copy" >&2; exit 1 ;;
              esac
            done
            chmod 700 . && rm -rf pg_replslot/* postmaster.pid postmaster.opts standby.signal recovery.signal \\
              postgresql.conf postgresql.auto.conf pg_ident.conf pg_hba.conf || exit 1
            : > recovery.signal
            : > postgresql.auto.conf
            : > pg_ident.conf
            printf '%s' "$5" > pg_hba.conf
            cat > postgresql.conf || exit 1
            if [ "$2" = on ]; then
              if [ -r "$3" ] && [ -r "$4" ]; then
                printf '%s\\n' 'ssl = on' "ssl_cert_file = '$3'" "ssl_key_file = '$4'" >> postgresql.conf
              else
                echo 'the copy has no TLS, because the certificate is not on this machine: hostssl rules act as host'
                printf '%s' "$5" | sed -e 's/^hostssl /host /' -e '/^hostnossl .* reject$/d' > pg_hba.conf
              fi
            fi
            """;

    private static final String SERVING = PostgresNode.KILLING + """
            trap '' HUP INT TERM
            { "$2/postgres" -D "$1/data" >"$1/log" 2>&1 </dev/null; echo ended; } &
            cat >/dev/null
            kill_server "$1/data"
            [ ! -d "$1/source" ] || kill_server "$1/source"
            [ "$3" = keep ] || find "$1" -mindepth 1 -delete
            """;

    /** Nobody but the copy's user can reach its socket. */
    private static final String ASKING = """
            folder=$1 programs=$2
            export PGHOST="$1" PGPORT="$3" PGUSER="$4" PGDATABASE="$5"
            export PGOPTIONS='-c default_transaction_read_only=off'
            ask() { "$programs/psql" -X -q -At -v ON_ERROR_STOP=1 -c "$1" </dev/null; }
            """;

    private static final String READY = ASKING + "ask 'SELECT 1' 2>/dev/null | grep -q 1";

    private static final String CLEANING = ASKING + """
            ask "SELECT ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int
              || ':' || pg_current_wal_lsn() || ':' || pg_snapshot_xmax(pg_current_snapshot())" || exit 1
            ask "UPDATE pg_subscription SET subenabled = false, subslotname = NULL, subconninfo = ''" || exit 1
            [ "$6" = namespace ] || ask 'SELECT datname FROM pg_database WHERE datallowconn' |
              while IFS= read -r PGDATABASE; do
                export PGDATABASE
                ask "UPDATE pg_foreign_server SET srvoptions = ARRAY['host=/nowhere'] WHERE srvoptions IS NOT NULL"
              done
            """;

    private final String name;
    private final DataStoreSpec.Postgres spec;
    private final FailoverLedger epochs;
    private final String site;
    private final CommandHost machine;

    public PostgresCopy(String name, DataStoreSpec.Postgres spec, FailoverLedger epochs, String site) {
        this.name = name;
        this.spec = spec;
        this.epochs = epochs;
        this.site = site;
        machine = spec.copies().machine();
    }

    private PostgresConnection open() {
        return PostgresConnection.open(
                site, spec.server(site), spec.login(), spec.login().database(), ANSWER);
    }

    public CopyEstimate estimate(Path folder) {
        try (PostgresConnection session = open()) {
            return estimate(epochs, session.row(SITE).number("bytes") + LOG_BYTES, folder);
        }
    }

    /** What so many bytes take, by the last copy of the data store. */
    public static CopyEstimate estimate(FailoverLedger epochs, long bytes, Path folder) {
        var measured = epochs.copySpeed();
        double speed = measured.orElse(GUESSED_BYTES_PER_MILLISECOND);
        return new CopyEstimate(
                bytes, freeBytes(folder), Duration.ofMillis((long) (bytes / speed)), measured.isPresent());
    }

    private static long freeBytes(Path folder) {
        Path there = folder.toAbsolutePath();
        while (!Files.exists(there) && there.getParent() != null) {
            there = there.getParent();
        }
        try {
            return Files.getFileStore(there).getUsableSpace();
        } catch (IOException e) {
            throw new DataStoreException(Kind.SETUP, there + ": " + ErrorText.of(there, e), e);
        }
    }

    public DataStoreCopy make(CopyPlacement place, Consumer<CopyProgress> progress) {
        Row asked;
        List<Row> settings;
        List<Row> tablespaces;
        CopyHbaConf access;
        try (PostgresConnection session = open()) {
            asked = session.row(SITE);
            settings = session.rows(CopyPostgresqlConf.QUESTION);
            tablespaces = session.rows(TABLESPACES);
            access = CopyHbaConf.read(session, spec, site, place);
        }
        CopyEstimate estimate = estimate(epochs, asked.number("bytes") + LOG_BYTES, place.folder());
        requireRoom(name, site, estimate, place.folder());
        requireVersion(asked.number("version"));
        Path folder = new CopyDirectories(name, place.folder()).make(machine);
        try {
            if (folder.toString().length() > MOST_SOCKET_FOLDER) {
                throw new DataStoreException(
                        Kind.SETUP,
                        "the path " + folder + " is too long for the copy's Unix socket (expected: at most "
                                + MOST_SOCKET_FOLDER + " characters). Choose a shorter directory with --folder.");
            }
            copy(folder, tablespaces, estimate, progress);
            return serve(folder, place, settings, access, asked);
        } catch (RuntimeException e) {
            try {
                discard(folder);
            } catch (DataStoreException left) {
                e.addSuppressed(left);
            }
            throw e;
        }
    }

    public static void requireRoom(String name, String site, CopyEstimate estimate, Path folder) {
        if (!estimate.fits()) {
            throw new DataStoreException(
                    Kind.REFUSED,
                    "not enough disk space to copy " + name + " at " + site + ": the data is "
                            + PostgresRejoin.mebibytes(estimate.bytes()) + ", and " + folder + " has "
                            + PostgresRejoin.mebibytes(estimate.freeBytes())
                            + " free. The copy needs 20% more than the size of the data.");
        }
    }

    private void requireVersion(long version) {
        String programs = spec.copies().programs().toString();
        String here = machine.program(programs, new Script(VERSION, programs), ANSWER)
                .run()
                .output()
                .strip();
        if (!here.equals(String.valueOf(version))) {
            throw new DataStoreException(
                    Kind.SETUP,
                    "the PostgreSQL version in " + programs + " is " + (here.isEmpty() ? "none" : here) + ", but "
                            + site + " runs version " + version
                            + ". Install that version on this machine, or set copies.programs.");
        }
    }

    private void copy(Path folder, List<Row> tablespaces, CopyEstimate estimate, Consumer<CopyProgress> progress) {
        long begin = System.nanoTime();
        if (!spec.copies().snapshot().isEmpty()) {
            own("taking a snapshot", spec.copies().snapshot(), folder);
            return;
        }
        Conninfo source = Conninfo.of(site, spec.replication())
                .to(spec.server(site).host(), spec.server(site).port());
        Path ca = spec.replication().authority();
        if (ca != null) {
            source = source.verifiedBy(ca);
        }
        var arguments = new ArrayList<>(
                List.of(folder.toString(), spec.copies().programs().toString(), source.argument()));
        for (Row tablespace : tablespaces) {
            String from = tablespace.text("place").replace("=", "\\=");
            arguments.add("--tablespace-mapping=" + from + "=" + folder.resolve("space-" + tablespace.text("oid")));
        }
        var script = new Script(COPYING, arguments, source.environment(), "");
        machine.program("copying " + name + " at " + site, script, COPY, heard -> {
                    Matcher figures = PROGRESS.matcher(heard);
                    if (figures.find()) {
                        progress.accept(new CopyProgress(Long.parseLong(figures.group(1)) << 10, estimate.bytes()));
                    }
                })
                .succeed();
        boolean _ = epochs.keepCopy(estimate.bytes(), Duration.ofNanos(System.nanoTime() - begin));
    }

    private void own(String what, List<String> words, Path folder) {
        var environment = Map.of(
                "HEADGATE_STORE",
                name,
                "HEADGATE_SITE",
                site,
                "HEADGATE_FOLDER",
                folder.resolve("data").toString());
        new ExternalProgram(name + ": " + what, words, environment, "", COPY, _ -> {}).succeed();
    }

    private DataStoreCopy serve(Path folder, CopyPlacement place, List<Row> site, CopyHbaConf access, Row asked) {
        int port = port(place);
        CopyPostgresqlConf settings = CopyPostgresqlConf.of(site, place, port, folder.toString());
        var preparing = new Script(
                PREPARING,
                folder.toString(),
                asked.text("ssl"),
                asked.text("certificate"),
                asked.text("key"),
                access.text());
        var differences = new ArrayList<>(settings.differences());
        differences.addAll(access.differences());
        machine.program("preparing the copy", preparing.reading(settings.text()), ANSWER)
                .succeed()
                .output()
                .lines()
                .forEach(differences::add);
        String programs = spec.copies().programs().toString();
        boolean isDiscarded = !spec.copies().discard().isEmpty();
        var serving = new Script(SERVING, folder.toString(), programs, isDiscarded ? "keep" : "remove");
        var server = new TetheredProcess(machine.within(place.within()).program("the copy of " + name, serving, START));
        try {
            String[] where = {
                folder.toString(),
                programs,
                String.valueOf(port),
                spec.login().user(),
                spec.login().database(),
                place.within().isEmpty() ? "machine" : "namespace"
            };
            Waits.require(
                    START,
                    () -> isReady(folder, server, new Script(READY, where)),
                    () -> "the copy of " + name + " is not ready after " + START.toMinutes() + " minutes");
            String position = machine.program("isolating the copy", new Script(CLEANING, where), ANSWER)
                    .succeed()
                    .output()
                    .strip();
            return new Served(folder, server, new ReplicationPosition(position), place, port, differences);
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private boolean isReady(Path folder, TetheredProcess server, Script ready) {
        if (server.hasSaid("ended")) {
            String log = machine.program(
                            "reading the copy's log", new Script("tail -n 5 \"$1/log\"", folder.toString()), ANSWER)
                    .run()
                    .said();
            throw new DataStoreException(Kind.FAILED, "the copy of " + name + " exited: " + log);
        }
        return machine.program("querying the copy", ready, ANSWER).run().exitCode() == 0;
    }

    private static int port(CopyPlacement place) {
        if (place.port() != 0) {
            return place.port();
        }
        if (!place.within().isEmpty()) {
            return USUAL_PORT;
        }
        try (var socket = new ServerSocket(0, 1, InetAddress.ofLiteral(place.address()))) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new DataStoreException(Kind.SETUP, place.address() + ": " + ErrorText.of(e), e);
        }
    }

    /** Removes a copy whose server has ended, or ends it. */
    void discard(Path folder) {
        var ending =
                new Script(PostgresNode.KILLING + "[ ! -d \"$1/data\" ] || kill_server \"$1/data\"", folder.toString());
        Waits.regardless(() -> {
            machine.program("stopping the copy", ending, ANSWER).succeed();
            if (!spec.copies().discard().isEmpty()) {
                own("discarding a snapshot", spec.copies().discard(), folder);
            }
        });
        CopyDirectories.remove(folder, machine);
    }

    /** A copy that is served. */
    private final class Served implements DataStoreCopy {
        private final Path folder;
        private final TetheredProcess server;
        private final ReplicationPosition position;
        private final String host;
        private final CommandHost inSandbox;
        private final int port;
        private final List<String> differences;

        Served(
                Path folder,
                TetheredProcess server,
                ReplicationPosition position,
                CopyPlacement place,
                int port,
                List<String> differences) {
            this.folder = folder;
            this.server = server;
            this.position = position;
            this.host = place.address();
            this.inSandbox = machine.within(place.within());
            this.port = port;
            this.differences = List.copyOf(differences);
        }

        @Override
        public ReplicationPosition position() {
            return position;
        }

        @Override
        public String address() {
            return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
        }

        @Override
        public SequencedMap<String, String> environment() {
            var variables = new LinkedHashMap<String, String>();
            variables.put("PGHOST", host);
            variables.put("PGPORT", String.valueOf(port));
            variables.put("PGDATABASE", spec.login().database());
            return variables;
        }

        @Override
        public List<String> differences() {
            return differences;
        }

        @Override
        public Optional<DataStoreSpec> replicate(
                String from, String to, int sourcePort, UnaryOperator<InetSocketAddress> entrance) {
            requireRoom(name, site, estimate(folder), folder);
            var pair = new PostgresCopyPair(folder, spec.copies().programs(), inSandbox, host, port, spec.login());
            return Optional.of(pair.build(from, to, sourcePort, entrance));
        }

        @Override
        public void close() {
            server.close();
            if (Files.exists(folder)) {
                discard(folder);
            }
        }
    }
}
