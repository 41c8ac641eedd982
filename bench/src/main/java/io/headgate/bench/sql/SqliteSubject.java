package io.headgate.bench.sql;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;

/**
 * Runs SQLite in this process as a database under test. Its clients have one connection each and wait for one another
 * when they write; with {@code synchronous=FULL}, a commit is on disk before it returns.
 */
record SqliteSubject() implements SqlSubject {

    @Override
    public String name() {
        return "sqlite";
    }

    @Override
    public String version() throws IOException {
        try (var connection = DriverManager.getConnection("jdbc:sqlite::memory:");
                var statement = connection.createStatement();
                var rows = statement.executeQuery("select sqlite_version()")) {
            return rows.getString(1);
        } catch (SQLException failure) {
            throw new IOException("sqlite: " + failure.getMessage(), failure);
        }
    }

    @Override
    public RunningDatabase start(Path folder) {
        return new RunningDatabase(
                "jdbc:sqlite:" + folder.resolve("sqlite.db") + "?journal_mode=WAL&synchronous=FULL&busy_timeout=60000",
                /* server= */ null,
                /* admin= */ null);
    }

    @Override
    public int warmUpSeconds() {
        return 3;
    }

    @Override
    public boolean isPeer() {
        return true;
    }
}
