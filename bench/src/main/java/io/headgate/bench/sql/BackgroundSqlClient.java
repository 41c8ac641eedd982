package io.headgate.bench.sql;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** A client that runs queries one after another on its own thread until it is stopped. */
final class BackgroundSqlClient implements AutoCloseable {
    private final Connection connection;
    private final FutureTask<Long> asking;
    private volatile boolean isEnding;

    private BackgroundSqlClient(Connection connection, List<SqlScenario.Client> queries) {
        this.connection = connection;
        asking = new FutureTask<>(() -> ask(queries));
    }

    /** @param queries that it asks in turn */
    static BackgroundSqlClient begin(RunningDatabase server, SqlDataset content, List<SqlScenario> queries)
            throws SQLException {
        var connection = server.connect();
        try {
            var prepared = new ArrayList<SqlScenario.Client>();
            for (var query : queries) {
                prepared.add(query.work().on(connection, content));
            }
            var questions = new BackgroundSqlClient(connection, prepared);
            Thread.ofPlatform().name("questions").daemon().start(questions.asking);
            return questions;
        } catch (SQLException | RuntimeException failure) {
            connection.close();
            throw failure;
        }
    }

    private long ask(List<SqlScenario.Client> queries) throws SQLException {
        long answers = 0;
        while (!isEnding) {
            if (!queries.get((int) (answers % queries.size())).ask()) {
                throw new SQLException("a wrong answer");
            }
            answers++;
        }
        return answers;
    }

    /** Ends when the query that runs is answered. Returns how many answers there were. */
    long end() throws IOException, InterruptedException {
        isEnding = true;
        try {
            return asking.get();
        } catch (ExecutionException failure) {
            throw new IOException("a query beside requests: " + failure.getCause(), failure);
        }
    }

    @Override
    public void close() {
        isEnding = true;
        try {
            connection.close();
        } catch (SQLException _) {
            // The round is over.
        }
    }
}
