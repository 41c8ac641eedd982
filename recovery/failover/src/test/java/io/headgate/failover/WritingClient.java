package io.headgate.failover;

import io.headgate.failover.postgres.PostgresPair;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes orders one at a time until the server is gone, and records which were acknowledged and when they were written.
 */
public final class WritingClient implements AutoCloseable {
    public static final String TABLE =
            "CREATE TABLE orders (id int PRIMARY KEY, at timestamptz DEFAULT clock_timestamp())";

    /** Enough to be in the middle of something. */
    private static final int MANY = 100;

    /** Guarded by itself. */
    private final List<String> acknowledged = new ArrayList<>();

    private final Connection connection;
    private final Thread thread;
    private volatile String last = "";

    public WritingClient(Connection connection, int first) {
        this.connection = connection;
        thread = Thread.ofVirtual().start(() -> write(first));
    }

    private void write(int first) {
        try (Statement statement = connection.createStatement()) {
            for (int id = first; true; id++) {
                try (ResultSet written =
                        statement.executeQuery("INSERT INTO orders (id) VALUES (" + id + ") RETURNING at")) {
                    written.next();
                    last = written.getString(1);
                }
                synchronized (acknowledged) {
                    acknowledged.add(String.valueOf(id));
                }
            }
        } catch (SQLException _) {
            // The server has stopped.
        }
    }

    public WritingClient writesMany() {
        Waits.until(PostgresPair.LIMIT, () -> {
            synchronized (acknowledged) {
                return acknowledged.size() > MANY;
            }
        });
        return this;
    }

    /** All, when the server is gone. */
    public List<String> acknowledged() throws InterruptedException {
        thread.join();
        return acknowledged;
    }

    /** When the newest was written, by the server's clock. */
    public String last() throws InterruptedException {
        thread.join();
        return last;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
