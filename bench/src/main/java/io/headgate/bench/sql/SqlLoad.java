package io.headgate.bench.sql;

import io.headgate.bench.load.LatencySamples;
import io.headgate.bench.load.LoadResult;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Generates closed-loop SQL load from clients with one connection and one thread each. Confined to one thread, apart
 * from the clients' own.
 */
final class SqlLoad implements AutoCloseable {
    private static final double NANOS_PER_SECOND = 1e9;

    private final List<Connection> connections = new ArrayList<>();
    private final List<SqlScenario.Client> clients = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /** What one client has seen. */
    private record Seen(LatencySamples latencies, List<String> problems) {}

    /** Connects, and has every client ask once: a driver and a database make much ready then that they keep. */
    static SqlLoad open(RunningDatabase server, SqlScenario row, SqlDataset content) throws SQLException {
        var load = new SqlLoad();
        try {
            for (int number = 0; number < row.clients(); number++) {
                var connection = server.connect();
                load.connections.add(connection);
                var client = row.work().on(connection, content);
                load.clients.add(client);
                if (!client.ask()) {
                    load.problems.add("a wrong answer");
                }
            }
            return load;
        } catch (SQLException | RuntimeException failure) {
            load.close();
            throw failure;
        }
    }

    /** Has all clients ask for so long, each at least once. */
    LoadResult run(long nanos) throws InterruptedException {
        long begin = System.nanoTime();
        var all = new LatencySamples();
        try (var threads = Executors.newFixedThreadPool(clients.size())) {
            var running = new ArrayList<Future<Seen>>();
            clients.forEach(client -> running.add(threads.submit(() -> ask(client, begin, nanos))));
            for (var each : running) {
                var seen = each.get();
                all.addAll(seen.latencies());
                problems.addAll(seen.problems());
            }
        } catch (ExecutionException failure) {
            throw new IllegalStateException(failure);
        }
        double seconds = (System.nanoTime() - begin) / NANOS_PER_SECOND;
        return new LoadResult(
                all.count(),
                problems.size(),
                all.count() / seconds,
                all.quantileMicros(0.50),
                all.quantileMicros(0.99));
    }

    /** A client ends with the first thing that goes wrong, as its round is void then. */
    private static Seen ask(SqlScenario.Client client, long begin, long nanos) {
        var latencies = new LatencySamples();
        try {
            long asked;
            do {
                asked = System.nanoTime();
                if (!client.ask()) {
                    return new Seen(latencies, List.of("a wrong answer"));
                }
                latencies.add(System.nanoTime() - asked);
            } while (asked - begin < nanos);
            return new Seen(latencies, List.of());
        } catch (SQLException failure) {
            return new Seen(latencies, List.of(String.valueOf(failure.getMessage())));
        }
    }

    /** What went wrong, each thing once. */
    List<String> problems() {
        return problems.stream().distinct().toList();
    }

    @Override
    public void close() throws SQLException {
        for (var connection : connections) {
            connection.close();
        }
    }
}
