package io.headgate.failover.pgbouncer;

import io.headgate.failover.CommandHost.Script;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.ExternalProgram;
import io.headgate.failover.PgBouncerSpec;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.Waits;
import io.headgate.failover.postgres.LibpqConnection;
import io.headgate.failover.postgres.PostgresConnection.Row;
import io.headgate.failover.postgres.PostgresNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pauses, repoints and resumes one PgBouncer through its admin console and its configuration file. Idempotent.
 *
 * <p>The console is reached with {@code psql} on PgBouncer's machine. The JDBC driver cannot connect to it: the
 * driver sends {@code SET extra_float_digits}, which PgBouncer up to 1.25 rejects.
 */
public record PgBouncerConsole(PgBouncerSpec pooler) {
    /**
     * {@code PAUSE} waits for open transactions, and in session mode for clients to disconnect. New queries are held
     * from its start, so the failover continues after this time, and the shutdown ends what is left.
     */
    private static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(15);
    private static final String FALLBACK = "*";

    private static final String READ = """
            [ -w "$1" ] && [ -w "$(dirname "$(readlink -f "$1")")" ] || {
              echo "$1 or its directory is missing or not writable by $(id -un)" >&2; exit 1; }
            cat "$1"
            """;

    /** The copy has the owner and mode of the original. */
    private static final String WRITE = """
            file=$(readlink -f "$1")
            cp -p "$file" "$file.headgate-new" && cat > "$file.headgate-new" && mv "$file.headgate-new" "$file"
            """;

    /** $1 is the timeout in seconds, $2 the connection, and the rest are commands. */
    private static final String PSQL = LibpqConnection.WITH_CA + """
            seconds=$1 conninfo=$2
            shift 2
            for command; do set -- "$@" -c "$command"; shift; done
            PGCONNECT_TIMEOUT=5 timeout "$seconds" psql -X -w -q -A -F "$(printf '\\037')" -P footer=off \\
              -v ON_ERROR_STOP=1 -d "$conninfo" "$@" </dev/null
            """;

    private static final String FIELD_SEPARATOR = "\037";

    /** Exit codes of {@code psql} without a connection, of {@code timeout}, and of {@code ssh} without a connection. */
    private static final Set<Integer> NO_ANSWER = Set.of(2, 124, 255);

    private static final Pattern REJECTED = Pattern.compile("FATAL|ERROR|password|certificate");

    /** Runs commands, of which only the last may return rows, and returns those. */
    private List<Row> console(Duration timeout, List<String> commands) {
        LibpqConnection connection = LibpqConnection.of(pooler.name(), pooler.login(), pooler.host(), pooler.port());
        List<String> arguments = new ArrayList<>(List.of(
                String.valueOf(timeout.toSeconds()),
                connection.conninfo().with("dbname", "pgbouncer").argument()));
        arguments.addAll(commands);
        List<String> lines = run("psql", connection.supply(new Script(PSQL, arguments.toArray(String[]::new))))
                .lines()
                .toList();
        return lines.stream().skip(1).map(line -> row(lines.getFirst(), line)).toList();
    }

    private List<Row> console(String... commands) {
        return console(COMMAND_TIMEOUT, List.of(commands));
    }

    private static Row row(String header, String line) {
        String[] names = header.split(FIELD_SEPARATOR, -1);
        String[] values = line.split(FIELD_SEPARATOR, -1);
        var row = new HashMap<String, @Nullable String>();
        for (int i = 0; i < Math.min(names.length, values.length); i++) {
            row.put(names[i], values[i]);
        }
        return new Row(row);
    }

    /** Returns the console's rows of the data store's databases. A fallback entry has one for each database in use. */
    private List<Row> databases() {
        Set<String> unrelated = new HashSet<>(Set.of("pgbouncer"));
        boolean hasFallback = pooler.databases().contains(FALLBACK);
        if (hasFallback) {
            unrelated.addAll(read().databases());
        }
        return console("SHOW DATABASES").stream()
                .filter(row -> pooler.databases().contains(row.text("name"))
                        || (hasFallback && !unrelated.contains(row.text("name"))))
                .toList();
    }

    private static String command(String verb, Row database) {
        return verb + " \"" + database.text("name").replace("\"", "\"\"") + "\"";
    }

    private static boolean isPaused(Row database) {
        return database.number("paused") != 0;
    }

    private static boolean leadsTo(Row database, PostgresServerSpec server) {
        return database.text("host").equals(server.internalHost()) && database.number("port") == server.internalPort();
    }

    /** Holds new queries, and gives running transactions time to finish. */
    void pause() {
        List<Row> running =
                databases().stream().filter(database -> !isPaused(database)).toList();
        Waits.concurrently(
                PostgresNode.SHORT, running, database -> console(PAUSE_TIMEOUT, List.of(command("PAUSE", database))));
        Set<String> names =
                running.stream().map(database -> database.text("name")).collect(Collectors.toSet());
        for (Row database : databases()) {
            if (!isPaused(database) && names.contains(database.text("name"))) {
                throw new DataStoreException(
                        Kind.FAILED,
                        pooler.name() + " did not pause " + database.text("name") + ". Check that "
                                + pooler.login().user() + " is in admin_users.");
            }
        }
    }

    /**
     * Sends clients to a server and resumes them. If a database was not paused, its connections are closed: they lead
     * to a primary that has been given up, and might hang or still commit there.
     *
     * @return whether anything changed
     */
    boolean resumeAt(PostgresServerSpec server) {
        List<Row> before = databases();
        PgBouncerFile file = read();
        PgBouncerFile repointed = file.pointedAt(pooler.databases(), server.internalHost(), server.internalPort());
        if (!repointed.equals(file)) {
            run("writing " + pooler.file(), new Script(WRITE, pooler.file().toString()).reading(repointed.text()));
        }
        boolean isStale = !repointed.equals(file) || !before.stream().allMatch(database -> leadsTo(database, server));
        if (isStale) {
            reload(server);
        }
        List<String> commands = new ArrayList<>();
        for (Row database : before) {
            boolean isAbandoned = !isPaused(database) && !leadsTo(database, server);
            if (isAbandoned) {
                commands.add(command("KILL", database));
            }
            if (isAbandoned || isPaused(database)) {
                commands.add(command("RESUME", database));
            }
        }
        if (!commands.isEmpty()) {
            console(COMMAND_TIMEOUT, commands);
        }
        return isStale || !commands.isEmpty();
    }

    private void reload(PostgresServerSpec server) {
        console("RELOAD");
        for (Row database : databases()) {
            if (!leadsTo(database, server)) {
                throw new DataStoreException(
                        Kind.FAILED,
                        pooler.name() + " still routes " + database.text("name") + " to " + database.text("host")
                                + " after a reload. Check that it reads " + pooler.file() + ".");
            }
        }
    }

    /** Returns why Headgate could not repoint this PgBouncer. Changes nothing. */
    List<String> problems() {
        try {
            List<String> problems = new ArrayList<>();
            Set<String> entries = read().databases();
            Set<String> loaded =
                    databases().stream().map(row -> row.text("name")).collect(Collectors.toSet());
            for (String name : pooler.databases()) {
                if (!entries.contains(name) || !(name.equals(FALLBACK) || loaded.contains(name))) {
                    problems.add(pooler.name() + " has not loaded the database " + name + " from " + pooler.file());
                }
            }
            boolean isAdmin = console("SHOW CONFIG").stream()
                    .filter(row -> row.text("key").equals("admin_users"))
                    .flatMap(row -> Stream.of(row.text("value").split(",", -1)))
                    .anyMatch(user -> user.strip().equals(pooler.login().user()));
            if (!isAdmin) {
                problems.add(pooler.name() + " does not list " + pooler.login().user() + " in admin_users");
            }
            return Collections.unmodifiableList(problems);
        } catch (DataStoreException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the databases that are paused or lead to another server. */
    List<String> notServing(PostgresServerSpec server) {
        return databases().stream()
                .filter(database -> isPaused(database) || !leadsTo(database, server))
                .map(database -> database.text("name"))
                .toList();
    }

    private PgBouncerFile read() {
        return new PgBouncerFile(
                run("reading " + pooler.file(), new Script(READ, pooler.file().toString())));
    }

    private String run(String action, Script script) {
        String what = pooler.name() + ": " + action;
        ExternalProgram.Ended ended =
                pooler.machine().program(what, script, PostgresNode.SHORT).run();
        if (ended.exitCode() != 0) {
            boolean isUnreachable = NO_ANSWER.contains(ended.exitCode())
                    && !REJECTED.matcher(ended.errors()).find();
            throw new DataStoreException(
                    isUnreachable ? Kind.UNREACHABLE : Kind.FAILED,
                    what + " failed with exit code " + ended.exitCode() + ExternalProgram.after(ended.errors()));
        }
        return ended.output();
    }
}
