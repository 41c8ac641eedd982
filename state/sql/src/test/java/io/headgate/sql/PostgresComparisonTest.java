package io.headgate.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real PostgreSQL gives the same rows for queries that nobody has thought of. */
@Tag("system-sql")
class PostgresComparisonTest {
    private static final Database DATABASE = new Database();
    private static final Database.Client CLIENT = DATABASE.client();

    /** Null where there is none on this machine. */
    private static @Nullable PostgresPeer peer;

    @BeforeAll
    static void fill() throws IOException, SQLException {
        peer = PostgresPeer.start();
        try (Statement statement = connection().createStatement()) {
            for (String sql : Queries.SETUP) {
                CLIENT.run(sql);
                statement.execute(sql);
            }
        }
    }

    @AfterAll
    static void close() throws IOException {
        DATABASE.close();
        if (peer != null) {
            peer.close();
        }
    }

    private static Connection connection() throws SQLException {
        PostgresPeer started = peer;
        if (started == null) {
            throw new IllegalStateException("it was not started");
        }
        return started.connection();
    }

    @HegelTest(testCases = 400)
    void postgresGivesTheSameRows(TestCase tc) throws SQLException {
        String sql = new Queries(tc).query();
        tc.note(sql);
        boolean isOrdered = sql.contains("order by");
        List<String> given = CLIENT.run(sql);
        List<String> expected = peerRows(sql);
        if (isOrdered) {
            assertThat(given).isEqualTo(expected);
        } else {
            assertThat(given).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    /** Each statement of a script must return the same rows or fail with the same SQLSTATE. */
    @ParameterizedTest
    @ValueSource(strings = {"recursive-union.sql", "json-and-bytea.sql", "json-and-bytea-operands.sql"})
    void scriptHasTheSameResultsAsInPostgres(String script) throws IOException {
        Database.Client client = DATABASE.client();
        client.run("set statement_timeout = '30s'");
        try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream(script))) {
            for (String sql : client.session().split(new String(in.readAllBytes(), StandardCharsets.UTF_8))) {
                assertThat(outcome(client, sql)).as(sql).isEqualTo(peerOutcome(sql));
            }
        }
    }

    private static List<String> outcome(Database.Client client, String sql) {
        try {
            return client.run(sql);
        } catch (SqlRefused e) {
            return List.of("error " + e.state().code());
        }
    }

    private static List<String> peerOutcome(String sql) {
        try {
            return peerRows(sql);
        } catch (SQLException e) {
            return List.of("error " + e.getSQLState());
        }
    }

    private static List<String> peerRows(String sql) throws SQLException {
        var rows = new ArrayList<String>();
        try (Statement statement = connection().createStatement();
                ResultSet result = statement.execute(sql) ? statement.getResultSet() : null) {
            while (result != null && result.next()) {
                var row = new ArrayList<String>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.add(String.valueOf(result.getString(i)));
                }
                rows.add(String.join("|", row));
            }
        }
        return rows;
    }
}
