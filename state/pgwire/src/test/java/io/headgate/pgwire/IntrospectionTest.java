package io.headgate.pgwire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.PostgresPeer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs psql, pg_dump and pgJDBC against the same schema in Headgate and in PostgreSQL, and compares their output. */
@Tag("system-sql")
final class IntrospectionTest {
    private static final Path SCHEMA = Path.of("src/test/resources/io/headgate/pgwire/harbor.sql");

    /** The dump must create these in the opposite of their alphabetical order. */
    private static final String VIEWS = """
            CREATE VIEW tugs (ship, name) AS SELECT id, "Name" FROM ships WHERE kind = 'tug';
            CREATE VIEW port.arrivals AS SELECT * FROM tugs JOIN port.calls USING (ship) WHERE weather = 'rough';
            CREATE VIEW by_key AS SELECT id, kind FROM ships GROUP BY id;
            """;

    private static final String CONTENTS = """
            TABLE ships ORDER BY id;
            TABLE port.calls ORDER BY id;
            TABLE port.arrivals;
            TABLE by_key ORDER BY id;
            SELECT sequencename, last_value FROM pg_sequences ORDER BY 1;
            """;

    private static final String DESCRIPTIONS = """
            \\d
            \\d+ ships
            \\d+ port.calls
            \\d ships_pkey
            \\d ships_lower_built_idx
            \\d port.by_stay
            \\d tickets
            \\d port.calls_id_seq
            \\dt port.*
            \\di
            \\ds
            \\dT+ port.*
            \\dp ships
            \\df
            \\dm
            \\dD
            \\dd
            \\dy
            \\dRp
            \\dX
            \\dP
            \\det
            """;

    private final ScratchDatabase inHeadgate = ScratchDatabase.inHeadgate();
    private final ScratchDatabase inPostgres = ScratchDatabase.inPostgres(PostgresPeer.port());
    private final Client headgate = new Client(inHeadgate);
    private final Client postgres = new Client(inPostgres);

    private record Client(ScratchDatabase database) {
        String run(String input, String... command) throws IOException, InterruptedException {
            var environment = new HashMap<>(database.environment());
            environment.putAll(Map.of("PGTZ", "UTC", "LC_ALL", "C.UTF-8"));
            ProgramResult result = ProgramResult.of("psql", environment, input, command);
            assertThat(result.err()).isEmpty();
            assertThat(result.exit()).isZero();
            return result.out();
        }

        String psql(String script) throws IOException, InterruptedException {
            return run(script, "psql", "-Xq");
        }

        /** Returns a dump without its header's versions and random key. */
        String dump() throws IOException, InterruptedException {
            return run("", "pg_dump").replaceAll("(?m)^(-- Dumped|\\\\(un)?restrict).*\n", "");
        }
    }

    IntrospectionTest() throws IOException, SQLException {}

    @AfterEach
    void close() throws SQLException {
        inHeadgate.close();
        inPostgres.close();
    }

    @Test
    @Tag("exhaustive")
    void psqlPgDumpAndJdbcDescribeTheSchemaAsInPostgres() throws Exception {
        headgate.psql(Files.readString(SCHEMA) + VIEWS);
        postgres.psql(Files.readString(SCHEMA) + VIEWS);

        assertSameLines(headgate.psql(DESCRIPTIONS), postgres.psql(DESCRIPTIONS));
        assertSameLines(headgate.dump(), postgres.dump());
        assertSameLines(metadata(inHeadgate), metadata(inPostgres));
    }

    @Test
    void aDumpIsRestoredInPostgresAndBack() throws Exception {
        headgate.psql(Files.readString(SCHEMA) + VIEWS);
        String contents = headgate.psql(CONTENTS);

        assertThat(headgate.psql("\\d+ tugs")).contains("View definition");

        postgres.psql(headgate.dump());
        assertThat(postgres.psql(CONTENTS)).isEqualTo(contents);

        headgate.psql(postgres.run("", "pg_dump", "--clean", "--if-exists"));
        assertThat(headgate.psql(CONTENTS)).isEqualTo(contents);
    }

    @Test
    @Tag("exhaustive")
    void pgRestoreLoadsLargeTablesInParallel(@TempDir Path directory) throws Exception {
        var script = new StringBuilder();
        var contents = new StringBuilder("SELECT indexdef FROM pg_indexes WHERE schemaname = 'public' ORDER BY 1;\n");
        for (String table : List.of("a", "b", "c", "d")) {
            script.append("""
                    CREATE TABLE # (id int PRIMARY KEY, parent int REFERENCES a, note text);
                    CREATE INDEX ON # (note);
                    INSERT INTO # SELECT i, i, md5(i::text) FROM generate_series(1, 20000) i;
                    """.replace("#", table));
            contents.append("SELECT count(*), sum(parent), max(note) FROM " + table + ";\n");
        }
        postgres.psql(script.toString());
        String dump = directory.resolve("dump").toString();
        postgres.run("", "pg_dump", "--format=custom", "--file=" + dump);

        String database = inHeadgate.environment().get("PGDATABASE");
        headgate.run("", "pg_restore", "--jobs=4", "--no-owner", "--dbname=" + database, dump);

        assertThat(headgate.psql(contents.toString())).isEqualTo(postgres.psql(contents.toString()));
    }

    /** Compares streams, for which a failure shows only the lines that differ. */
    private static void assertSameLines(String actual, String expected) {
        assertThat(new ByteArrayInputStream(actual.getBytes(UTF_8)))
                .hasSameContentAs(new ByteArrayInputStream(expected.getBytes(UTF_8)));
    }

    private static String metadata(ScratchDatabase database) throws SQLException {
        var lines = new ArrayList<String>();
        try (Connection connection = DriverManager.getConnection(database.jdbcUrl())) {
            DatabaseMetaData metadata = connection.getMetaData();
            lines.add(metadata.getSQLKeywords());
            for (ResultSet rows : List.of(
                    metadata.getTables(null, "p___", "%", null),
                    metadata.getColumns(null, "public", "ships", "%"),
                    metadata.getColumns(null, "port", "calls", "%"),
                    metadata.getPrimaryKeys(null, "port", "calls"),
                    metadata.getBestRowIdentifier(null, "port", "calls", 0, true),
                    metadata.getImportedKeys(null, "port", "calls"),
                    metadata.getExportedKeys(null, "public", "ships"),
                    metadata.getIndexInfo(null, "public", "ships", false, false),
                    metadata.getTablePrivileges(null, "public", "ships"),
                    metadata.getUDTs(null, "port", "%", null),
                    metadata.getFunctions(null, "public", "%"))) {
                while (rows.next()) {
                    for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                        lines.add(rows.getMetaData().getColumnLabel(i) + "=" + rows.getString(i));
                    }
                }
            }
        }
        return lines.stream()
                .filter(line -> !line.matches("(?i)(pages|cardinality)=.*"))
                .map(line -> line.replace(database.name(), "headgate"))
                .collect(Collectors.joining("\n"));
    }
}
