package io.headgate.failover.postgres;

import io.headgate.failover.CommandHost;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.PostgresCopySettings;
import io.headgate.failover.PostgresLogin;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.Waits;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Two real PostgreSQL servers for tests: a primary, {@code east}, and its streaming standby, {@code west}, run from
 * Debian's binaries on free loopback ports. Both require the password {@link #PASSWORD} of the superuser {@link #USER},
 * retain the data that {@code pg_rewind} needs, and archive into {@link #archive}. East keeps its configuration in its
 * data directory; west uses Debian's layout, with a separate configuration directory and commands that start and stop
 * it.
 *
 * {@snippet lang=java :
 * try (PostgresPair pair = PostgresPair.start()) {
 *     pair.run("east", "CREATE TABLE orders (id int)");
 *     DataStore store = DataStores.open("orders", pair.spec(), epochs);
 * }
 * }
 */
public final class PostgresPair implements AutoCloseable {
    /** A superuser, who may also replicate. */
    public static final String USER = "keeper";

    /** With what has to be quoted nearly everywhere. */
    public static final String PASSWORD = "it's a \\ \"secret\" $HOME";

    /** Where the programs of Debian's packages are. */
    private static final Path DEBIAN = Path.of("/usr/lib/postgresql");

    /** In {@code verify}: whose package brings the servers' programs. */
    private static final String PROGRAM = "pg_ctlcluster";

    public static final Duration LIMIT = Duration.ofMinutes(2);

    private static final String SETTINGS = """
            listen_addresses = '127.0.0.1'
            unix_socket_directories = ''
            fsync = off
            shared_buffers = 8MB
            max_connections = 30
            autovacuum = off
            wal_level = logical
            wal_log_hints = on
            wal_keep_size = 64MB
            min_wal_size = 32MB
            wal_receiver_status_interval = 1s
            wal_retrieve_retry_interval = 100ms
            """;

    /**
     * The variable parts of a set-up.
     *
     * @param programs the directory with {@code initdb}; null for Debian's newest
     * @param isSynchronous whether each server has the other in {@code synchronous_standby_names}
     * @param hasTls whether the servers accept only TLS, with a certificate that {@link #login} verifies
     */
    public record Setup(@Nullable Path programs, boolean isSynchronous, boolean hasArchive, boolean hasTls) {
        public static final Setup DEFAULT =
                new Setup(null, /* isSynchronous= */ false, /* hasArchive= */ true, /* hasTls= */ false);
    }

    private final Path folder;
    private final Path programs;
    private final CommandHost machine;
    private final Setup setup;
    private final LinkedHashMap<String, PostgresServerSpec> servers = new LinkedHashMap<>();

    private PostgresPair(Path folder, CommandHost machine, Setup setup) throws IOException {
        this.folder = folder;
        this.programs = setup.programs() == null ? newest() : setup.programs();
        this.machine = machine;
        this.setup = setup;
    }

    /** Starts both, in about three seconds; skips the test where {@code verify} could not install PostgreSQL. */
    public static PostgresPair start() throws IOException {
        return start(Setup.DEFAULT);
    }

    /** As {@link #start()}, with another set-up. */
    public static PostgresPair start(Setup setup) throws IOException {
        PostgresPair pair = empty(setup);
        try {
            pair.makePrimary();
            pair.makeStandby("west");
            if (setup.isSynchronous()) {
                pair.configure("east", "synchronous_standby_names = 'west'");
                pair.configure("west", "synchronous_standby_names = 'east'");
            }
            return pair;
        } catch (IOException | RuntimeException e) {
            pair.close();
            throw e;
        }
    }

    /** A directory, a password file and a user for servers that another program, such as Patroni, creates. */
    public static PostgresPair empty(Setup setup) throws IOException {
        Counterparts.require(PROGRAM);
        // Another user than this one has to reach it, so it is in no folder of JUnit's.
        Path folder = Files.createTempDirectory("headgate-postgres");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.writeString(folder.resolve("password"), PASSWORD + "\n");
        boolean isRoot = "root".equals(System.getProperty("user.name"));
        return new PostgresPair(folder, isRoot ? CommandHost.as("nobody") : CommandHost.here(), setup);
    }

    private static Path newest() throws IOException {
        try (Stream<Path> versions = Files.list(DEBIAN)) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
                    .max(Path::compareTo)
                    .orElseThrow(
                            () -> new IOException(DEBIAN + " has no server (expected: Debian package postgresql)"));
        }
    }

    private void makePrimary() throws IOException {
        Files.setPosixFilePermissions(Files.createDirectory(archive()), PosixFilePermissions.fromString("rwxrwxrwx"));
        PostgresServerSpec east = server("east");
        String settings = SETTINGS + "port = " + east.port() + "\n";
        if (setup.hasArchive()) {
            // As in PostgreSQL's manual, a file that is already in the archive is an error.
            settings += "archive_mode = on\narchive_command = 'test ! -f " + archive() + "/%f && cp %p " + archive()
                    + "/tmp.$$ && mv " + archive() + "/tmp.$$ " + archive() + "/%f'\n";
        }
        if (setup.hasTls()) {
            make("""
                    cd "$1" && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes \\
                      -subj /CN=127.0.0.1 -addext subjectAltName=IP:127.0.0.1 -keyout server.key -out server.pem
                    """, "", folder.toString());
            settings += "ssl = on\nssl_cert_file = '" + folder + "/server.pem'\nssl_key_file = '" + folder
                    + "/server.key'\n";
        }
        make(
                """
                "$2/initdb" -D "$1" -U "$4" --pwfile="$3/password" -A scram-sha-256 --no-sync --locale=C.UTF-8 \\
                  --wal-segsize=1 || exit 1
                cat >> "$1/postgresql.conf"
                printf '%s\\n' "$5 all all 127.0.0.1/32 scram-sha-256" \\
                  "$5 replication all 127.0.0.1/32 scram-sha-256" > "$1/pg_hba.conf"
                """,
                settings,
                east.data().toString(),
                programs.toString(),
                folder.toString(),
                USER,
                setup.hasTls() ? "hostssl" : "host");
        new PostgresNode("east", east).start();
    }

    private Conninfo toEast() throws IOException {
        Conninfo conninfo =
                Conninfo.of("east", login()).to("127.0.0.1", server("east").port());
        return setup.hasTls() ? conninfo.verifiedBy(folder.resolve("server.pem")) : conninfo;
    }

    /** Adds a standby of east, which has its name as {@code application_name}. */
    public PostgresServerSpec makeStandby(String name) throws IOException {
        PostgresServerSpec standby = server(name);
        backUp(standby.data());
        make(
                """
                if [ "$1" != "$2" ]; then
                  mkdir "$2" && mv "$1/postgresql.conf" "$1/pg_hba.conf" "$1/pg_ident.conf" "$2/" || exit 1
                  printf '%s\\n' "data_directory = '$1'" "hba_file = '$2/pg_hba.conf'" \\
                    "ident_file = '$2/pg_ident.conf'" >> "$2/postgresql.conf"
                fi
                cat >> "$2/postgresql.conf"
                : > "$1/standby.signal"
                """,
                "port = " + standby.port() + "\n"
                        + PostgresConnection.configurationLine(
                                "primary_conninfo",
                                toEast().with("application_name", name).text()),
                standby.data().toString(),
                standby.configuration().toString());
        var node = new PostgresNode(name, standby);
        node.start();
        var cluster = new PostgresCluster(List.of(node), login());
        var east = new PostgresNode("east", server("east"));
        Waits.require(LIMIT, () -> cluster.isStreaming(node, east), () -> name + " does not stream");
        return standby;
    }

    /** Takes a base backup of east. */
    public void backUp(Path directory) throws IOException {
        make(
                "PGPASSWORD=$4 \"$2/pg_basebackup\" -D \"$1\" -d \"$3\" -X stream -c fast --no-sync --no-manifest",
                "",
                directory.toString(),
                programs.toString(),
                toEast().argument(),
                PASSWORD);
    }

    /**
     * Restores the base backup in {@code directory()/name} from the archive, with PostgreSQL's defaults, and returns
     * when it is a primary. The caller has had the last WAL archived.
     */
    public void restore(String name) throws IOException {
        PostgresServerSpec restored = server(name);
        make(
                "cat >> \"$1/postgresql.conf\" && : > \"$1/recovery.signal\"",
                "port = " + restored.port()
                        + "\narchive_mode = off\nsynchronous_standby_names = ''\nrestore_command = 'cp " + archive()
                        + "/%f %p'\n",
                restored.data().toString());
        var node = new PostgresNode(name, restored);
        node.start();
        var cluster = new PostgresCluster(List.of(node), login());
        Waits.require(LIMIT, () -> cluster.isPrimary(node), () -> "the restore does not end");
    }

    /** Has a primary archive all its WAL. */
    public void archiveAll(String site) throws SQLException, IOException {
        try (Connection connection = connect(site)) {
            String segment = column(connection, "SELECT pg_walfile_name(pg_switch_wal())")
                    .getFirst();
            Waits.require(LIMIT, () -> Files.exists(archive().resolve(segment)), () -> segment + " is not archived");
        }
    }

    /** Appends a line to a server's {@code postgresql.conf}, and reloads it. */
    public void configure(String name, String line) throws IOException {
        PostgresServerSpec server = server(name);
        make(
                "cat >> \"$1/postgresql.conf\" && \"$2/pg_ctl\" reload -D \"$3\"",
                line + "\n",
                server.configuration().toString(),
                programs.toString(),
                server.data().toString());
    }

    /** Suspends a standby's WAL sender on east, so that the standby falls behind as it does across a cut link. */
    public void stallReplication(String standby) throws SQLException, IOException {
        try (Connection connection = connect("east")) {
            String pid = column(
                            connection,
                            "SELECT pid FROM pg_stat_replication WHERE application_name = '" + standby + "'")
                    .getFirst();
            make("kill -STOP \"$1\"", "", pid);
        }
    }

    /** The directory of all files, which the servers' user can write. */
    public Path directory() {
        return folder;
    }

    public Path programs() {
        return programs;
    }

    /** Runs programs as the servers' user. */
    public CommandHost machine() {
        return machine;
    }

    private void make(String script, String input, String... arguments) {
        machine.program("making a server", new CommandHost.Script(script, arguments).reading(input), LIMIT)
                .succeed();
    }

    /** A site's server. */
    public PostgresServerSpec server(String site) throws IOException {
        PostgresServerSpec known = servers.get(site);
        if (known != null) {
            return known;
        }
        Path data = folder.resolve(site);
        PostgresServerSpec server = site.equals("west")
                ? new PostgresServerSpec(
                        "127.0.0.1",
                        FreePorts.next(),
                        data,
                        folder.resolve("west-etc"),
                        programs,
                        machine,
                        control("start", "-D", folder.resolve("west-etc").toString(), "-l", data + ".log"),
                        control("stop", "-D", data.toString(), "-m", "fast"))
                : PostgresServerSpec.of("127.0.0.1", FreePorts.next(), data, programs, machine);
        servers.put(site, server);
        return server;
    }

    private List<String> control(String... words) {
        var command = new ArrayList<>(machine.by());
        command.add(programs.resolve("pg_ctl").toString());
        command.addAll(List.of(words));
        return command;
    }

    /** Where both archive their logs. */
    public Path archive() {
        return folder.resolve("archive");
    }

    /** A folder for copies, which the servers' user can reach. */
    public Path copies() {
        return folder.resolve("copies");
    }

    /** By which Headgate asks them, and they one another. */
    public PostgresLogin login() {
        return new PostgresLogin(
                USER, "postgres", folder.resolve("password"), setup.hasTls() ? folder.resolve("server.pem") : null);
    }

    /** Both sites, without guards. */
    public DataStoreSpec.Postgres spec() {
        return spec(/* guardLease= */ null);
    }

    /** Both sites, with guards that the test starts. */
    public DataStoreSpec.Postgres spec(@Nullable Duration guardLease) {
        var sites = new LinkedHashMap<>(servers);
        sites.keySet().retainAll(Set.of("east", "west"));
        return new DataStoreSpec.Postgres(
                sites, login(), login(), PostgresCopySettings.of(programs, machine), guardLease);
    }

    /** Connects to a site. */
    public Connection connect(String site) throws SQLException, IOException {
        return connectTo("127.0.0.1:" + server(site).port());
    }

    /** Connects to a copy. */
    public static Connection connectTo(String address) throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://" + address + "/postgres", USER, PASSWORD);
    }

    /** Runs commands at a site. */
    public void run(String site, String... commands) throws SQLException, IOException {
        try (Connection connection = connect(site);
                Statement statement = connection.createStatement()) {
            for (String command : commands) {
                statement.execute(command);
            }
        }
    }

    /** The first column of an answer. */
    public static List<String> column(Connection connection, String question) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet answer = statement.executeQuery(question)) {
            var values = new ArrayList<String>();
            while (answer.next()) {
                values.add(answer.getString(1));
            }
            return values;
        }
    }

    /** Ends a site's server as a loss of its machine does. */
    public void crash(String site) throws IOException {
        new PostgresNode(site, server(site)).kill();
        new PostgresNode(site, server(site)).setSignal(/* isStandby= */ false);
    }

    /** Starts a stopped server as a primary, as the boot of a machine does on which it could not be fenced. */
    public void restartAsPrimary(String site) throws IOException {
        var node = new PostgresNode(site, server(site));
        node.setSignal(/* isStandby= */ false);
        node.start();
    }

    /** Ends both, and removes their files. */
    @Override
    public void close() throws IOException {
        for (String site : List.copyOf(servers.keySet())) {
            if (Files.exists(folder.resolve(site))) {
                crash(site);
            }
        }
        machine.program(
                        "removing it",
                        new CommandHost.Script("find \"$1\" -mindepth 1 -delete", folder.toString()),
                        LIMIT)
                .run();
        try (Stream<Path> left = Files.walk(folder)) {
            for (Path path : left.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }
}
