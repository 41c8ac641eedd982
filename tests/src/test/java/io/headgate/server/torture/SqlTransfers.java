package io.headgate.server.torture;

import static io.headgate.server.torture.SqlCalls.execute;
import static io.headgate.server.torture.SqlCalls.retry;
import static io.headgate.server.torture.SqlCalls.rows;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * A READ COMMITTED workload that depends on row locks, and its checks. Thread-safe.
 *
 * <p>A transfer moves money between two accounts and adds a job to a queue. It writes one balance as a value computed
 * from {@code SELECT FOR UPDATE}, so a commit after a lost lock would lose an update. A worker takes a job with {@code
 * SKIP LOCKED} and records a run. The table of runs has no key on the job, so that only the lock prevents a second run.
 */
final class SqlTransfers {
    private static final int ACCOUNTS = 5;
    private static final int MAX_AMOUNT = 100;

    private static final List<String> TABLES = List.of(
            "create table if not exists accounts (id int primary key, balance bigint not null)",
            "create table if not exists transfers (id bigint primary key, source int references accounts,"
                    + " target int references accounts, amount int not null)",
            "create table if not exists jobs (id bigint primary key)",
            "create table if not exists runs (id bigint primary key, job bigint not null)",
            "insert into accounts select generate_series(1, " + ACCOUNTS + "), 0 on conflict do nothing");

    private static final String WRONG_BALANCES = """
            select id, balance from accounts a
            where balance <> (select coalesce(sum(amount), 0) from transfers where target = a.id)
                           - (select coalesce(sum(amount), 0) from transfers where source = a.id)""";

    /** Each transfer's job is either in the queue or has one run, and there are no other jobs. */
    private static final String WRONG_JOBS = """
            select id from (select id, 1 as n from transfers
                            union all select id, -1 from jobs
                            union all select job, -1 from runs) as counted
            group by id having sum(n) <> 0""";

    private final List<String> urls;
    private final StoreTally tally;

    /** Numbers the transactions. Each one that commits leaves its number in {@code transfers} or {@code runs}. */
    private final AtomicLong lastId = new AtomicLong();

    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<Long> indefinite = ConcurrentHashMap.newKeySet();

    SqlTransfers(List<String> urls, StoreTally tally) {
        this.urls = urls;
        this.tally = tally;
    }

    void createTables(Duration limit) throws InterruptedException {
        Duration _ = retry(urls.getFirst(), limit, connection -> {
            for (String table : TABLES) {
                execute(connection, table);
            }
        });
    }

    /** Runs one client until {@code stop} is 0. */
    void run(RandomGenerator random, CountDownLatch stop) {
        while (stop.getCount() > 0) {
            try (Connection connection = DriverManager.getConnection(urls.get(random.nextInt(urls.size())))) {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
                connection.setAutoCommit(false);
                while (stop.getCount() > 0) {
                    transact(connection, random);
                }
            } catch (SQLException _) {
                tally.operation("connections refused or closed");
                SqlCalls.pause();
            }
        }
    }

    /** Throws only if the connection is lost. */
    private void transact(Connection connection, RandomGenerator random) throws SQLException {
        long id = lastId.incrementAndGet();
        boolean isTransfer = random.nextBoolean();
        String kind = isTransfer ? "transfers" : "job runs";
        boolean isCommitting = false;
        try {
            List<String> total = rows(connection, "select sum(balance) from accounts");
            if (!total.equals(List.of("0"))) {
                tally.violation("a statement saw balances with the sum " + total + " (expected: 0)");
            }
            if (isTransfer) {
                transfer(connection, id, random);
            } else if (!runJob(connection, id)) {
                connection.rollback();
                return;
            }
            isCommitting = true;
            connection.commit();
            acknowledged.add(id);
            tally.operation(kind + " committed");
        } catch (SQLException failed) {
            boolean isUnknown = isCommitting && SqlCalls.isIndefinite(failed);
            if (isUnknown) {
                indefinite.add(id);
            }
            tally.operation(kind + (isUnknown ? " unknown " : " aborted ") + failed.getSQLState());
            connection.rollback();
        }
    }

    private static void transfer(Connection connection, long id, RandomGenerator random) throws SQLException {
        // Accounts are locked in ascending order, so transfers cannot deadlock.
        int source = random.nextInt(1, ACCOUNTS);
        int target = random.nextInt(source + 1, ACCOUNTS + 1);
        int amount = random.nextInt(-MAX_AMOUNT, MAX_AMOUNT);
        long balance =
                Long.parseLong(rows(connection, "select balance from accounts where id = " + source + " for update")
                        .getFirst());
        execute(connection, "update accounts set balance = %d where id = %d".formatted(balance - amount, source));
        execute(connection, "update accounts set balance = balance + %d where id = %d".formatted(amount, target));
        execute(connection, "insert into transfers values (%d, %d, %d, %d)".formatted(id, source, target, amount));
        execute(connection, "insert into jobs values (" + id + ")");
    }

    private static boolean runJob(Connection connection, long id) throws SQLException {
        List<String> jobs = rows(connection, "select id from jobs order by id limit 1 for update skip locked");
        for (String job : jobs) {
            execute(connection, "insert into runs values (%d, %s)".formatted(id, job));
            execute(connection, "delete from jobs where id = " + job);
        }
        return !jobs.isEmpty();
    }

    /** Compares the tables at every node with the responses that the clients got. No client may be running. */
    void check(Duration limit) throws InterruptedException {
        if (tally.count("transfers committed") == 0 || tally.count("job runs committed") == 0) {
            tally.violation("no transfer or no job run has committed");
        }
        for (String url : urls) {
            Duration _ = retry(url, limit, this::checkTables);
        }
        tally.checked("commits at READ COMMITTED", acknowledged.size());
    }

    private void checkTables(Connection connection) throws SQLException {
        Set<Long> stored = new HashSet<>();
        rows(connection, "select id from transfers union all select id from runs")
                .forEach(id -> stored.add(Long.parseLong(id)));
        expectNone(
                "acknowledged transactions are lost",
                acknowledged.stream().filter(id -> !stored.contains(id)).toList());
        expectNone(
                "aborted transactions have committed",
                stored.stream()
                        .filter(id -> !acknowledged.contains(id) && !indefinite.contains(id))
                        .toList());
        expectNone("balances differ from the transfers", rows(connection, WRONG_BALANCES));
        expectNone("jobs are lost or have run twice", rows(connection, WRONG_JOBS));
    }

    private void expectNone(String problem, List<?> found) {
        if (!found.isEmpty()) {
            tally.violation(problem + ": " + found);
        }
    }
}
