package io.headgate.server.sql;

import static io.headgate.server.torture.SqlCalls.execute;
import static io.headgate.server.torture.SqlCalls.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.server.torture.SqlCluster;
import io.headgate.testkit.Counterparts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs pgbench and a job queue on real nodes at READ COMMITTED. No client retries, so no transaction may fail. */
@Tag("system-sql")
class ReadCommittedLoadTest {
    private static final int CLIENTS = 8;

    /** Counts the accounts, tellers and branches whose balance is not the sum of their history. */
    private static final String WRONG_BALANCES = """
            select count(*) from (
                select 1 from (select %1$sid as id, %1$sbalance as amount from pgbench_%2$s where %1$sbalance <> 0
                               union all select %1$sid, -delta from pgbench_history) as amounts
                group by id having sum(amount) <> 0) as wrong""";

    /** Replaces the 100,000 accounts of the smallest scale, which take longer to load than the short test to run. */
    private static final String SMALL_DATA = """
            insert into pgbench_branches values (1, 0);
            insert into pgbench_tellers select generate_series(1, 3), 1, 0;
            insert into pgbench_accounts select generate_series(1, 20), 1, 0""";

    private static final String SMALL_SCRIPT = """
            \\set account random(1, 20)
            \\set teller random(1, 3)
            \\set amount random(1, 99)
            begin;
            update pgbench_accounts set abalance = abalance + :amount where aid = :account;
            update pgbench_tellers set tbalance = tbalance + :amount where tid = :teller;
            update pgbench_branches set bbalance = bbalance + :amount;
            insert into pgbench_history values (:teller, 1, :account, :amount);
            commit;
            """;

    @TempDir
    Path directory;

    @Test
    @Tag("exhaustive")
    void pgbenchAndAQueueNeedNoRetries() throws Exception {
        Counterparts.require("pgbench");
        try (var cluster = new SqlCluster(directory, /* members= */ 1, /* others= */ 0, "read-committed")) {
            cluster.start();
            initialize(cluster, 0, "--initialize", "--init-steps=dtp");
            List<String> _ = cluster.execute(0, SMALL_DATA);
            Path script = Files.writeString(directory.resolve("small.sql"), SMALL_SCRIPT);
            pgbench(cluster, List.of(0), /* transactions= */ 15, "--protocol=prepared", "--file=" + script);
            drainQueue(cluster, List.of(0), /* jobs= */ 80);
        }
    }

    @Tag("exhaustive")
    @Test
    void noTransactionFailsOnOneNode() throws Exception {
        runEveryLoad(/* members= */ 1, /* others= */ 0);
    }

    @Tag("exhaustive")
    @Test
    void noTransactionFailsAcrossALeaderAFollowerAndANodeThatIsNoMember() throws Exception {
        runEveryLoad(/* members= */ 3, /* others= */ 1);
    }

    private void runEveryLoad(int members, int others) throws Exception {
        Counterparts.require("pgbench");
        try (var cluster = new SqlCluster(directory, members, others, "read-committed")) {
            cluster.start();
            List<Integer> nodes = cluster.oneOfEachRole();
            initialize(cluster, nodes.getFirst(), "--initialize");
            pgbench(cluster, nodes, /* transactions= */ 50, "--protocol=simple");
            pgbench(cluster, nodes, /* transactions= */ 50, "--protocol=prepared");
            initialize(cluster, nodes.getLast(), "--initialize", "--foreign-keys");
            pgbench(cluster, nodes, /* transactions= */ 50, "--protocol=simple");
            pgbench(cluster, nodes, /* transactions= */ 50, "--protocol=prepared");
            drainQueue(cluster, nodes, /* jobs= */ 400);
        }
    }

    @Tag("exhaustive")
    @Test
    void aWaiterGetsTheRowOfAKilledNodeThatIsNoMember() throws Exception {
        try (var cluster = new SqlCluster(directory, /* members= */ 1, /* others= */ 1, "read-committed")) {
            cluster.start();
            try (Connection waiter = cluster.connect(0);
                    Connection holder = cluster.connect(1)) {
                execute(waiter, "create table counter (id int primary key, n int); insert into counter values (1, 0)");
                holder.setAutoCommit(false);
                execute(holder, "update counter set n = n + 10");
                assertThatExceptionOfType(SQLException.class)
                        .isThrownBy(() -> execute(waiter, "select n from counter for update nowait"))
                        .extracting(SQLException::getSQLState)
                        .isEqualTo("55P03");

                cluster.nodes().get(1).kill();

                assertThat(rows(waiter, "update counter set n = n + 1 returning n"))
                        .containsExactly("1");
            }
        }
    }

    private void initialize(SqlCluster cluster, int node, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("pgbench", "--quiet"));
        command.addAll(List.of(options));
        assertThat(ClientProcess.run(directory, cluster.port(node), command)).contains("done in");
    }

    /** Divides the clients among the nodes. Each client runs that many transactions, which all update one branch. */
    private void pgbench(SqlCluster cluster, List<Integer> nodes, int transactions, String... options)
            throws Exception {
        int before = count(cluster, nodes.getFirst(), "select count(*) from pgbench_history");
        List<ClientProcess> running = new ArrayList<>();
        try {
            for (int index = 0; index < nodes.size(); index++) {
                int clients = (CLIENTS + index) / nodes.size();
                List<String> command = new ArrayList<>(List.of("pgbench", "--no-vacuum", "--client=" + clients));
                command.add("--transactions=" + transactions);
                command.addAll(List.of(options));
                running.add(new ClientProcess(directory, cluster.port(nodes.get(index)), command));
            }
            for (ClientProcess client : running) {
                assertThat(client.finish()).contains("number of failed transactions: 0 ");
            }
        } finally {
            running.forEach(ClientProcess::close);
        }
        int node = nodes.getLast();
        assertThat(count(cluster, node, "select count(*) from pgbench_history"))
                .isEqualTo(before + CLIENTS * transactions);
        assertThat(count(cluster, node, WRONG_BALANCES.formatted("a", "accounts")))
                .isZero();
        assertThat(count(cluster, node, WRONG_BALANCES.formatted("t", "tellers")))
                .isZero();
        assertThat(count(cluster, node, WRONG_BALANCES.formatted("b", "branches")))
                .isZero();
    }

    private static int count(SqlCluster cluster, int node, String query) throws SQLException {
        return Integer.parseInt(cluster.execute(node, query).getFirst());
    }

    private static void drainQueue(SqlCluster cluster, List<Integer> nodes, int jobs) throws Exception {
        try (Connection connection = cluster.connect(nodes.getFirst())) {
            execute(connection, "create table jobs (id int primary key, runs int not null default 0)");
            execute(connection, "insert into jobs select generate_series(1, " + jobs + ")");
        }
        var allHoldAJob = new CyclicBarrier(CLIENTS);
        List<Integer> started = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<List<Integer>>> workers = IntStream.range(0, CLIENTS)
                    .mapToObj(worker ->
                            threads.submit(() -> work(cluster, nodes.get(worker % nodes.size()), allHoldAJob)))
                    .toList();
            for (Future<List<Integer>> worker : workers) {
                started.addAll(worker.get());
            }
        }
        assertThat(started.stream().sorted())
                .isEqualTo(IntStream.rangeClosed(1, jobs).boxed().toList());
        assertThat(count(cluster, nodes.getLast(), "select count(*) from jobs where runs = 1"))
                .isEqualTo(jobs);
    }

    /** Returns the jobs that it took. The barrier opens only if workers skip each other's rows instead of waiting. */
    private static List<Integer> work(SqlCluster cluster, int node, CyclicBarrier allHoldAJob) throws Exception {
        List<Integer> taken = new ArrayList<>();
        try (Connection connection = cluster.connect(node)) {
            connection.setAutoCommit(false);
            while (true) {
                List<String> job = rows(
                        connection, "select id from jobs where runs = 0 order by id limit 1 for update skip locked");
                if (job.isEmpty()) {
                    return taken;
                }
                if (taken.isEmpty()) {
                    int _ = allHoldAJob.await(ClientProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                }
                taken.add(Integer.parseInt(job.getFirst()));
                execute(connection, "update jobs set runs = runs + 1 where id = " + job.getFirst());
                connection.commit();
            }
        }
    }
}
