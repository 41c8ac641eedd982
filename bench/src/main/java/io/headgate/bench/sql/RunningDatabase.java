package io.headgate.bench.sql;

import io.headgate.bench.process.BenchAdminClient;
import io.headgate.bench.process.ServerProcess;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A running database under test.
 *
 * @param url where JDBC finds it, and as whom
 * @param server null: it lives in the program that asks, which is this one
 * @param admin tells how much heap it has taken; null: it has none
 */
record RunningDatabase(
        String url,
        @Nullable ServerProcess server,
        @Nullable BenchAdminClient admin) implements AutoCloseable {
    /** Until a server says that it is ready. */
    static final Duration READY_LIMIT = Duration.ofMinutes(3);

    Connection connect() throws SQLException {
        return DriverManager.getConnection(url);
    }

    /** Its processes; of a database that lives in this program, this one. */
    List<Long> pids() {
        return server == null ? List.of(ProcessHandle.current().pid()) : server.pids();
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close();
        }
        if (server != null) {
            server.close();
        }
    }
}
