package io.headgate.bench.sql;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;

/**
 * SQLite as a library in this program. Its clients have a connection each and wait for one another when they write;
 * with {@code synchronous=FULL} a commit in its log is on the disk before it is done.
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
