package io.headgate.bench.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SqlScenarioTest {
    private static final SqlDataset CONTENT = SqlDataset.of(4_000);

    @TempDir
    Path folder;

    @Test
    void answersAreRightAsLongAsTheRowsAreThere() throws Exception {
        try (var server = new SqliteSubject().start(folder);
                var connection = server.connect();
                var statement = connection.createStatement()) {
            CONTENT.fill(connection);
            for (var row : SqlScenario.ALL) {
                assertThat(row.work().on(connection, CONTENT).ask())
                        .as(row.title())
                        .isTrue();
            }
            assertThat(SqlDataset.inserted(server))
                    .isEqualTo(CONTENT.made().get())
                    .isEqualTo(2);

            for (var table : List.of("large", "items")) {
                statement.execute("delete from " + table);
            }
            for (var row : SqlScenario.ALL) {
                assertThat(row.work().on(connection, CONTENT).ask())
                        .as(row.title())
                        .isEqualTo(row.title().startsWith("insert"));
            }
        }
    }
}
