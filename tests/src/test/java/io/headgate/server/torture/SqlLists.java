package io.headgate.server.torture;

import static io.headgate.server.torture.SqlCalls.execute;
import static io.headgate.server.torture.SqlCalls.retry;

import io.headgate.history.Access;
import io.headgate.history.Level;
import io.headgate.history.Transaction;
import io.headgate.history.TransactionHistory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * A list-append workload on SQL tables for clients of several nodes, and the check that their history is strictly
 * serializable. Several threads may run clients; the history is guarded by {@code this}.
 */
final class SqlLists {
    private static final int LISTS = 5;

    private static final List<String> TABLES = List.of(
            "create table if not exists lists (id int primary key)",
            "create table if not exists entries (list int references lists, position int, value bigint not null,"
                    + " primary key (list, position), unique (value, list))",
            "insert into lists select x from generate_series(0, " + (LISTS - 1) + ") as s(x) on conflict do nothing");

    private final List<String> nodes;
    private final StoreTally tally;
    private final AtomicLong lastValue = new AtomicLong();
    private final AtomicInteger lastProcess = new AtomicInteger();
    private final List<Transaction> history = new ArrayList<>();

    /** @param nodes their addresses, for drivers */
    SqlLists(List<String> nodes, StoreTally tally) {
        this.nodes = nodes;
        this.tally = tally;
    }

    /** Makes the tables, when the nodes answer. */
    void make(Duration limit) throws InterruptedException {
        Duration _ = retry(nodes.getFirst(), limit, connection -> {
            for (String table : TABLES) {
                execute(connection, table);
            }
        });
    }

    /** Waits until every node commits again. */
    Duration awaitAll(Duration limit) throws InterruptedException {
        Duration slowest = Duration.ZERO;
        for (String node : nodes) {
            Duration its =
                    retry(node, limit, connection -> execute(connection, "update lists set id = id where id = 0"));
            slowest = slowest.compareTo(its) < 0 ? its : slowest;
        }
        return slowest;
    }

    /** One client, until {@code stop} is 0. */
    void run(RandomGenerator random, CountDownLatch stop) {
        while (stop.getCount() > 0) {
            try (Connection connection = DriverManager.getConnection(nodes.get(random.nextInt(nodes.size())))) {
                connection.setAutoCommit(false);
                int process = lastProcess.incrementAndGet();
                boolean isConnected = true;
                while (isConnected && stop.getCount() > 0) {
                    isConnected = transact(connection, process, random);
                }
            } catch (SQLException _) {
                tally.operation("connections refused or closed");
                SqlCalls.pause();
            }
        }
    }

    /** Reads a list, and appends to one or two. Returns false if the connection, or the outcome, is lost. */
    private boolean transact(Connection connection, int process, RandomGenerator random) throws SQLException {
        long value = lastValue.incrementAndGet();
        long begunNanos = System.nanoTime();
        List<Access> accesses = new ArrayList<>();
        int first = random.nextInt(LISTS);
        int second = random.nextInt(LISTS);
        Transaction.Outcome outcome = Transaction.Outcome.ABORTED;
        try {
            accesses.add(read(connection, random.nextInt(LISTS)));
            append(connection, first, value, accesses);
            if (second != first) {
                append(connection, second, value, accesses);
            }
            // From here on a lost connection says nothing about the outcome.
            outcome = Transaction.Outcome.UNKNOWN;
            connection.commit();
            outcome = Transaction.Outcome.COMMITTED;
            tally.operation("transactions committed");
            return true;
        } catch (SQLException failed) {
            String state = String.valueOf(failed.getSQLState());
            boolean isLost = SqlCalls.isIndefinite(failed);
            if (!isLost) {
                outcome = Transaction.Outcome.ABORTED;
                connection.rollback();
            }
            tally.operation(
                    "transactions " + (outcome == Transaction.Outcome.UNKNOWN ? "unknown " : "aborted ") + state);
            return !isLost;
        } finally {
            add(new Transaction(value, process, begunNanos, System.nanoTime(), outcome, accesses));
        }
    }

    private synchronized void add(Transaction transaction) {
        history.add(transaction);
    }

    private static void append(Connection connection, int list, long value, List<Access> accesses) throws SQLException {
        accesses.add(Access.append("list" + list, value));
        try (PreparedStatement append = connection.prepareStatement(
                "insert into entries select ?::int, coalesce(max(position), 0) + 1, ?::bigint from entries"
                        + " where list = ?")) {
            append.setInt(1, list);
            append.setLong(2, value);
            append.setInt(3, list);
            int _ = append.executeUpdate();
        }
    }

    private static Access read(Connection connection, int list) throws SQLException {
        List<Long> values = new ArrayList<>();
        try (PreparedStatement read =
                connection.prepareStatement("select value from entries where list = ? order by position")) {
            read.setInt(1, list);
            try (ResultSet rows = read.executeQuery()) {
                while (rows.next()) {
                    values.add(rows.getLong(1));
                }
            }
        }
        return new Access.ReadList("list" + list, values);
    }

    /** Reads all lists at every node, and reports whether the history can be; when no client runs any more. */
    void check(Duration limit) throws InterruptedException {
        for (String node : nodes) {
            List<Access> accesses = new ArrayList<>();
            long[] begunNanos = new long[1];
            Duration _ = retry(node, limit, connection -> {
                accesses.clear();
                begunNanos[0] = System.nanoTime();
                connection.setAutoCommit(false);
                for (int list = 0; list < LISTS; list++) {
                    accesses.add(read(connection, list));
                }
                connection.commit();
            });
            add(new Transaction(
                    lastValue.incrementAndGet(),
                    lastProcess.incrementAndGet(),
                    begunNanos[0],
                    System.nanoTime(),
                    Transaction.Outcome.COMMITTED,
                    accesses));
        }
        synchronized (this) {
            var verdict = TransactionHistory.of(history).check(Level.STRICT_SERIALIZABLE);
            if (!verdict.holds()) {
                tally.violation(verdict.toString());
            }
            tally.checked("transactions by SQL", history.size());
        }
    }
}
