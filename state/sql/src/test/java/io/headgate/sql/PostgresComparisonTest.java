package io.headgate.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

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

    private static List<String> peerRows(String sql) throws SQLException {
        var rows = new ArrayList<String>();
        try (Statement statement = connection().createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            while (result.next()) {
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
