package io.headgate.bench.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SqlRowTest {
    private static final SqlContent CONTENT = SqlContent.of(4_000);

    @TempDir
    Path folder;

    @Test
    void answersAreRightAsLongAsTheRowsAreThere() throws Exception {
        try (var server = new SqliteSql().start(folder);
                var connection = server.connect();
                var statement = connection.createStatement()) {
            CONTENT.fill(connection);
            for (var row : SqlRow.ALL) {
                assertThat(row.work().on(connection, CONTENT).ask())
                        .as(row.title())
                        .isTrue();
            }
            assertThat(SqlContent.inserted(server))
                    .isEqualTo(CONTENT.made().get())
                    .isEqualTo(2);

            for (var table : List.of("large", "items")) {
                statement.execute("delete from " + table);
            }
            for (var row : SqlRow.ALL) {
                assertThat(row.work().on(connection, CONTENT).ask())
                        .as(row.title())
                        .isEqualTo(row.title().startsWith("insert"));
            }
        }
    }
}
