package io.headgate.bench.sql;

import io.headgate.bench.load.LatencySamples;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * PostgreSQL's own pgbench, with its default script and protocol, under {@code READ COMMITTED} and without retries.
 *
 * @param scale the number of branches, of 100,000 accounts each. Every transaction updates the row of one branch
 */
record PgbenchScenario(String title, int scale) implements SqlWorkload {
    static final List<PgbenchScenario> ALL =
            List.of(new PgbenchScenario("pgbench", 1), new PgbenchScenario("pgbench-scale-10", 10));

    private static final int CLIENTS = 8;
    private static final int TIMEOUT_SECONDS = 300;

    /** Creates pgbench's tables, or replaces them. */
    void initialize(RunningDatabase server) throws IOException, InterruptedException {
        pgbench(server, TIMEOUT_SECONDS, "--initialize", "--quiet", "--scale=" + scale);
    }

    /**
     * Runs transactions. The errors of the result are serialization failures and deadlocks.
     *
     * @throws BenchFailure after any other error
     */
    static LoadResult run(RunningDatabase server, int seconds) throws IOException, InterruptedException {
        try (var directory = ScratchDirectory.in(Path.of(System.getProperty("java.io.tmpdir")))) {
            pgbench(
                    server,
                    seconds + TIMEOUT_SECONDS,
                    "--no-vacuum",
                    "--client=" + CLIENTS,
                    "--time=" + seconds,
                    "--log",
                    "--log-prefix=" + directory.path().resolve("transactions"));
            try (var logs = Files.list(directory.path())) {
                return parseLog(Files.readAllLines(logs.findFirst().orElseThrow()), seconds);
            }
        }
    }

    /** Reads pgbench's log. The third field of a line is a transaction's latency in microseconds, or "failed". */
    static LoadResult parseLog(List<String> lines, int seconds) {
        var latencies = new LatencySamples();
        lines.stream()
                .map(line -> line.split(" ", -1)[2])
                .filter(latency -> !latency.equals("failed"))
                .forEach(latency -> latencies.add(TimeUnit.MICROSECONDS.toNanos(Long.parseLong(latency))));
        return latencies.result(lines.size() - latencies.count(), TimeUnit.SECONDS.toNanos(seconds));
    }

    /** Returns the number of transactions that the database has committed since {@link #initialize}. */
    static long committed(Connection connection) throws SQLException {
        return SqlDataset.number(connection, "select count(*) from pgbench_history");
    }

    /**
     * Returns the reasons why a run is void.
     *
     * @param committedBefore the result of {@link #committed} before the run
     */
    static List<String> verify(Connection connection, LoadResult load, long committedBefore) throws SQLException {
        var problems = new ArrayList<String>();
        if (load.errors() > 0) {
            problems.add(load.errors() + " of " + (load.errors() + load.completed()) + " transactions failed");
        }
        long recorded = committed(connection) - committedBefore;
        if (recorded != load.completed()) {
            problems.add("new history rows: " + recorded + " (expected: " + load.completed() + ")");
        }
        long expected = SqlDataset.number(connection, "select sum(delta) from pgbench_history");
        for (var table : List.of("accounts", "tellers", "branches")) {
            long sum =
                    SqlDataset.number(connection, "select sum(" + table.charAt(0) + "balance) from pgbench_" + table);
            if (sum != expected) {
                problems.add("balance of all " + table + ": " + sum + " (expected: " + expected + ")");
            }
        }
        return problems;
    }

    private static void pgbench(RunningDatabase server, int timeoutSeconds, String... options)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(PostgresSubject.program("pgbench")));
        command.addAll(List.of(options));
        command.add(server.url().substring("jdbc:".length()));
        ExternalCommand.output(
                command, Map.of("PGOPTIONS", "-c default_transaction_isolation=read\\ committed"), timeoutSeconds);
    }
}
