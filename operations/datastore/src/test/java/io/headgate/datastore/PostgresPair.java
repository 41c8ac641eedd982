package io.headgate.datastore;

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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Two real PostgreSQL servers for tests: a primary, {@code east}, and its streaming standby, {@code west}, with
 * Debian's programs, on loopback at ports that were free. Both ask for the password {@link #PASSWORD} of the superuser
 * {@link #USER}, keep what {@code pg_rewind} needs, and archive into {@link #archive}. East has its configuration in
 * its data folder; west is as Debian sets servers up, with a folder of its own for that, and commands that start and
 * stop it.
 *
 * {@snippet lang=java :
 * try (PostgresPair pair = PostgresPair.start()) {
 *     pair.run("east", "CREATE TABLE orders (id int)");
 *     DataStore store = DataStore.open("orders", pair.spec(), epochs);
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

    static final Duration LIMIT = Duration.ofMinutes(2);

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
            archive_mode = on
            wal_receiver_status_interval = 1s
            wal_retrieve_retry_interval = 100ms
            """;

    private final Path folder;
    private final Path programs;
    private final Machine machine;
    private final LinkedHashMap<String, PostgresServer> servers = new LinkedHashMap<>();

    private PostgresPair(Path folder, Path programs, Machine machine) {
        this.folder = folder;
        this.programs = programs;
        this.machine = machine;
    }

    /** Starts both, in about three seconds; skips the test where {@code verify} could not install PostgreSQL. */
    public static PostgresPair start() throws IOException {
        PostgresPair pair = empty();
        try {
            pair.makePrimary();
            pair.makeStandby();
            return pair;
        } catch (IOException | RuntimeException e) {
            pair.close();
            throw e;
        }
    }

    private static PostgresPair empty() throws IOException {
        Counterparts.require(PROGRAM);
        // Another user than this one has to reach it, so it is in no folder of JUnit's.
        Path folder = Files.createTempDirectory("headgate-postgres");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
        boolean isRoot = "root".equals(System.getProperty("user.name"));
        return new PostgresPair(folder, newest(), isRoot ? Machine.as("nobody") : Machine.here());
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
        Files.writeString(folder.resolve("password"), PASSWORD + "\n");
        Files.createDirectory(
                archive(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        Files.setPosixFilePermissions(archive(), PosixFilePermissions.fromString("rwxrwxrwx"));
        PostgresServer east = server("east");
        make(
                """
                "$2/initdb" -D "$1" -U "$4" --pwfile="$3/password" -A scram-sha-256 --no-sync --locale=C.UTF-8 || exit 1
                cat >> "$1/postgresql.conf"
                printf '%s\\n' 'host all all 127.0.0.1/32 scram-sha-256' \\
                  'host replication all 127.0.0.1/32 scram-sha-256' > "$1/pg_hba.conf"
                """,
                SETTINGS + "archive_command = 'cp %p " + archive() + "/%f'\nport = " + east.port() + "\n",
                east.data().toString(),
                programs.toString(),
                folder.toString(),
                USER);
        new PostgresNode("east", east).start();
    }

    private void makeStandby() throws IOException {
        PostgresServer west = server("west");
        var source = new PostgresConninfo("east", server("east"), login());
        make(
                """
                export PGPASSWORD="$4"
                "$2/pg_basebackup" -D "$1" -d "$3" -X stream -c fast --no-sync --no-manifest || exit 1
                mkdir "$5" && mv "$1/postgresql.conf" "$1/pg_hba.conf" "$1/pg_ident.conf" "$5/" || exit 1
                printf '%s\n' "data_directory = '$1'" "hba_file = '$5/pg_hba.conf'" "ident_file = '$5/pg_ident.conf'" \
                  >> "$5/postgresql.conf"
                cat >> "$5/postgresql.conf"
                : > "$1/standby.signal"
                """,
                "port = " + west.port() + "\n" + source.setting(),
                west.data().toString(),
                programs.toString(),
                source.text(),
                PASSWORD,
                west.configuration().toString());
        new PostgresNode("west", west).start();
    }

    private void make(String script, String input, String... arguments) {
        machine.program("making a server", new Machine.Script(script, arguments).reading(input), LIMIT)
                .succeed();
    }

    /** A site's server. */
    public PostgresServer server(String site) throws IOException {
        PostgresServer known = servers.get(site);
        if (known != null) {
            return known;
        }
        Path data = folder.resolve(site);
        PostgresServer server = site.equals("west")
                ? new PostgresServer(
                        "127.0.0.1",
                        FreePorts.next(),
                        data,
                        folder.resolve("west-etc"),
                        programs,
                        machine,
                        control("start", "-D", folder.resolve("west-etc").toString(), "-l", data + ".log"),
                        control("stop", "-D", data.toString(), "-m", "fast"))
                : PostgresServer.of("127.0.0.1", FreePorts.next(), data, programs, machine);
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
        return new PostgresLogin(USER, "postgres", folder.resolve("password"), /* authority= */ null);
    }

    /** Both sites, without guards. */
    public StoreSpec.Postgres spec() {
        return spec(/* guardLease= */ null);
    }

    /** Both sites, with guards that the test starts. */
    public StoreSpec.Postgres spec(@Nullable Duration guardLease) {
        return new StoreSpec.Postgres(servers, login(), login(), PostgresCopies.of(programs, machine), guardLease);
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

    /** Ends both, and removes their files. */
    @Override
    public void close() throws IOException {
        for (String site : List.copyOf(servers.keySet())) {
            if (Files.exists(folder.resolve(site))) {
                crash(site);
            }
        }
        machine.program("removing it", new Machine.Script("find \"$1\" -mindepth 1 -delete", folder.toString()), LIMIT)
                .run();
        try (Stream<Path> left = Files.walk(folder)) {
            for (Path path : left.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }
}
