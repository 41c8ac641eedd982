package io.headgate.server.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.QuickJava;
import io.headgate.server.testing.RunningStore;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Shares SQL tables between a current node and one of the real older release that {@link PreviousReleaseTest} uses. */
@Tag("system-sql")
@Tag("exhaustive")
@EnabledIfSystemProperty(named = PreviousReleaseTest.PROPERTY, matches = ".+")
final class PreviousReleaseSqlTest {
    private static final String FRONT = """
            listeners: { web: { bind: "127.0.0.1:1" } }
            hosts: { "*": { routes: [{ respond: { body: ok } }] } }
            """;
    private static final String TOKEN = "ada-token";
    private static final String TOKEN_SHA256 = "54a976f1f7ea57f6add41516b340083a827ac641daefa7ce4e5f13cc1f9351d8";
    private static final String NEW_DEFINITION = "create table tagged (tags text[])";

    @TempDir
    private Path directory = Path.of("");

    /** Closed in reverse order. */
    private final List<AutoCloseable> running = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : running.reversed()) {
            each.close();
        }
    }

    @Test
    void bothReleasesShareTablesUntilTheOlderNodeIsRemoved() throws Exception {
        RunningStore store = RunningStore.in(directory.resolve("store"));
        running.add(store);
        String front = Files.writeString(directory.resolve("front.yaml"), FRONT).toString();
        assertThat(RunningStore.headgate("apply", front, "--wait", "0s", "--endpoints", store.endpoint))
                .returns(0, RunningStore.Run::exitCode);
        StoreLoopback ports = StoreLoopback.of(6);
        Process olderNode = startOlder(arguments("older", store, ports, 0));
        running.add(LiveCommand.start(arguments("current", store, ports, 3)));
        Connection older = connect(ports, 0);
        Connection current = connect(ports, 3);

        run(older, "create table words (word text primary key, price numeric unique, at timestamptz default now())");
        run(older, "create table empty ()");
        run(older, "create view fleet as select * from nodes");
        run(older, "insert into words values ('😀', 1.5, '2020-01-01 00:00:00.123456789Z')");
        run(current, "insert into words values ('é', 2.50)");
        run(current, "create table uses (id serial primary key, word text references words on delete cascade)");
        run(older, "alter table uses add note text default 'none'");
        run(older, "insert into uses (word) select word from words where price = 2.5");
        run(current, "insert into uses (word) select word from words where at < '2021-01-01'");
        boolean holdsFormat = olderReadsOnlyFormatOne(store);
        if (holdsFormat) {
            assertUnsupported(current, NEW_DEFINITION);
            assertUnsupported(current, "update words set at = 'infinity'");
        } else {
            run(current, NEW_DEFINITION);
            run(current, "insert into tagged values ('{a,b}')");
            assertThat(run(older, "select tags[2] from tagged")).containsExactly("b");
            run(older, "drop table tagged");
        }
        for (Connection each : List.of(older, current)) {
            assertThat(run(each, "select word || note from uses order by id")).containsExactly("énone", "😀none");
            assertThat(run(each, "select node from fleet")).isNotEmpty();
        }

        olderNode.destroy();
        olderNode.waitFor();
        if (holdsFormat) {
            assertUnsupported(current, NEW_DEFINITION);
        }
        Await.until(
                "the older node is removed",
                () -> RunningStore.headgate("nodes", "remove", "older", "--endpoints", store.endpoint)
                                .exitCode()
                        == 0);
        run(current, NEW_DEFINITION);
        run(current, "delete from words where price = 1.5");
        assertThat(run(current, "select word from uses")).containsExactly("é");
    }

    /** Releases before 0.3.0 report no SQL format. */
    private static boolean olderReadsOnlyFormatOne(RunningStore store) {
        return !store.ok("get", "/headgate/node/older", "--value-only").contains("sqlFormat");
    }

    /** Writes the file of a node that listens on three of the ports, and returns the arguments that run it. */
    private String[] arguments(String name, RunningStore store, StoreLoopback ports, int first) throws IOException {
        Path file = Files.writeString(directory.resolve(name + ".yaml"), """
                node: { name: %s }
                store: { endpoints: ["%s"] }
                admin: { bind: "127.0.0.1:%d", tokens: { ada: { role: admin, sha256: "%s" } } }
                sql: { bind: "127.0.0.1:%d" }
                listeners: { web: { bind: "127.0.0.1:%d" } }
                """.formatted(
                        name,
                        store.endpoint,
                        ports.client(first + 2).getPort(),
                        TOKEN_SHA256,
                        ports.client(first).getPort(),
                        ports.client(first + 1).getPort()));
        return new String[] {
            "run",
            file.toString(),
            "--workers",
            "1",
            "--data",
            directory.resolve(name).toString()
        };
    }

    private Process startOlder(String[] arguments) throws IOException {
        String classPath = StoreUpgrade.classPath(Path.of(System.getProperty(PreviousReleaseTest.PROPERTY)));
        Process process = new ProcessBuilder(QuickJava.uncached(List.of("-cp", classPath), arguments))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("older.log").toFile())
                .start();
        running.add(() -> process.destroyForcibly().waitFor());
        return process;
    }

    private Connection connect(StoreLoopback ports, int first) throws Exception {
        String url = "jdbc:postgresql://127.0.0.1:" + ports.client(first).getPort() + "/headgate";
        Await.until("the SQL port", () -> accepts(url));
        Connection connection = DriverManager.getConnection(url, "ada", TOKEN);
        running.add(connection);
        return connection;
    }

    private static boolean accepts(String url) {
        try (Connection _ = DriverManager.getConnection(url, "ada", TOKEN)) {
            return true;
        } catch (SQLException _) {
            return false;
        }
    }

    private static void assertUnsupported(Connection connection, String sql) {
        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> run(connection, sql))
                .returns("0A000", SQLException::getSQLState)
                .withMessageContaining("older release");
    }

    /** Returns the first column of the result, if there is one. */
    private static List<String> run(Connection connection, String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet result = statement.getResultSet();
                while (result.next()) {
                    values.add(result.getString(1));
                }
            }
        }
        return values;
    }
}
