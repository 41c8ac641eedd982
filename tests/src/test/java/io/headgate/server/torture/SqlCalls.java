package io.headgate.server.torture;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** JDBC calls that the workloads of a {@link SqlCluster} share. */
public final class SqlCalls {
    private static final long PAUSE_MILLIS = 100;

    private SqlCalls() {}

    @FunctionalInterface
    interface Work {
        void on(Connection connection) throws SQLException;
    }

    public static void execute(Connection connection, String sql) throws SQLException {
        List<String> _ = rows(connection, sql);
    }

    /** Runs a statement, and returns its rows with {@code |} between the columns. */
    public static List<String> rows(Connection connection, String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet result = statement.getResultSet();
                while (result.next()) {
                    var row = new StringJoiner("|");
                    for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                        row.add(result.getString(column));
                    }
                    rows.add(row.toString());
                }
            }
        }
        return rows;
    }

    /** Repeats the work on new connections until it succeeds, and returns the time that this took. */
    static Duration retry(String url, Duration limit, Work work) throws InterruptedException {
        long begunNanos = System.nanoTime();
        while (true) {
            try (Connection connection = DriverManager.getConnection(url)) {
                work.on(connection);
                return Duration.ofNanos(System.nanoTime() - begunNanos);
            } catch (SQLException failed) {
                if (System.nanoTime() - begunNanos > limit.toNanos()) {
                    throw new IllegalStateException(url + " still fails after " + limit, failed);
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    /** Pauses before a new connection, so that clients leave the CPU to a node that is starting. */
    static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
    }

    /** Returns whether a COMMIT that failed with this error may have taken effect. */
    static boolean isIndefinite(SQLException failed) {
        String state = String.valueOf(failed.getSQLState());
        return state.startsWith("08") || state.equals("40003");
    }
}
