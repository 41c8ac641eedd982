package io.headgate.server.torture;

import static io.headgate.server.torture.SqlCluster.TIMEOUT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs three nodes that are store members and serve SQL, each in its own process, and kills them under client load;
 * {@code state/sql/torture} runs this. {@link SqlLists} checks the history of serializable clients, and
 * {@link SqlTransfers} the results of clients at READ COMMITTED.
 */
@Command(
        name = "state/sql/torture",
        description = "Kill nodes under clients of SQL, and check all they are told.",
        mixinStandardHelpOptions = true,
        showDefaultValues = true)
final class SqlTorture implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int CLIENTS_PER_WORKLOAD = 4;
    private static final int LONGEST_MILLIS = 3_000;

    /** Several times the 10 s after which a dead node's locks expire, to allow for an election and a busy machine. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofMinutes(1);

    private static final String LOCK_ROW = "select id from held for update nowait";

    /** The faults, which a run injects in this order again and again. */
    private enum Kill {
        LEADER,
        FOLLOWER,
        ALL,
        /** A follower with a session that holds a row lock. It stays down until another node has got that lock. */
        HOLDER,
        ANY
    }

    @Option(names = "--seconds", paramLabel = "N", description = "How long nodes are killed.")
    private int seconds = 60;

    @Option(names = "--seed", paramLabel = "N", description = "Which nodes are killed; drawn and told unless given.")
    private long seed = System.nanoTime();

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new SqlTorture()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        System.out.println("seed " + seed + ", " + seconds + " s");
        RandomGenerator random = RandomGeneratorFactory.getDefault().create(seed);
        var tally = new StoreTally();
        Path folder = Files.createTempDirectory("headgate-sql-torture-");
        var cluster = new SqlCluster(folder, NODES, /* others= */ 0, "serializable");
        // For an interrupt from the keyboard, too.
        var atExit = new Thread(() -> close(cluster, folder), "torture-exit");
        Runtime.getRuntime().addShutdownHook(atExit);
        boolean isDone = false;
        try {
            cluster.start();
            var lists = new SqlLists(cluster.urls(), tally);
            var transfers = new SqlTransfers(cluster.urls(), tally);
            lists.make(TIMEOUT);
            transfers.createTables(TIMEOUT);
            List<String> _ = cluster.execute(0, "create table held (id int primary key); insert into held values (1)");
            torture(cluster, lists, transfers, random, tally);
            lists.check(TIMEOUT);
            transfers.check(TIMEOUT);
            isDone = tally.isClean();
        } finally {
            System.out.println(tally);
            tally.violations().forEach(violation -> System.out.println("VIOLATION " + violation));
            for (StoreMemberProcess node : isDone ? List.<StoreMemberProcess>of() : cluster.nodes()) {
                System.out.println("----\n" + node.lastWords());
            }
        }
        return isDone ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private void torture(
            SqlCluster cluster, SqlLists lists, SqlTransfers transfers, RandomGenerator random, StoreTally tally)
            throws Exception {
        var stop = new CountDownLatch(1);
        try (ExecutorService clients = Executors.newFixedThreadPool(2 * CLIENTS_PER_WORKLOAD)) {
            List<Future<?>> running = new ArrayList<>();
            for (int client = 0; client < CLIENTS_PER_WORKLOAD; client++) {
                RandomGenerator forLists = RandomGeneratorFactory.getDefault().create(random.nextLong());
                RandomGenerator forTransfers =
                        RandomGeneratorFactory.getDefault().create(random.nextLong());
                running.add(clients.submit(() -> lists.run(forLists, stop)));
                running.add(clients.submit(() -> transfers.run(forTransfers, stop)));
            }
            try {
                long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
                for (int round = 0; endNanos - System.nanoTime() > 0 && tally.isClean(); round++) {
                    Kill kill = Kill.values()[round % Kill.values().length];
                    Thread.sleep(random.nextInt(LONGEST_MILLIS));
                    List<StoreMemberProcess> killed = kill(cluster, kill, random, tally);
                    tally.fault("kill of " + kill.name().toLowerCase(Locale.ROOT));
                    Thread.sleep(random.nextInt(LONGEST_MILLIS));
                    for (StoreMemberProcess node : killed) {
                        node.start();
                    }
                    tally.recovered(lists.awaitAll(TIMEOUT));
                }
            } finally {
                stop.countDown();
            }
            for (Future<?> client : running) {
                client.get();
            }
        }
    }

    /** Returns the nodes that it has killed. */
    private static List<StoreMemberProcess> kill(
            SqlCluster cluster, Kill kill, RandomGenerator random, StoreTally tally) throws Exception {
        int leader = cluster.leader();
        int follower = (leader + random.nextInt(1, NODES)) % NODES;
        List<StoreMemberProcess> nodes = cluster.nodes();
        List<StoreMemberProcess> victims = switch (kill) {
            case LEADER -> List.of(nodes.get(leader));
            case FOLLOWER, HOLDER -> List.of(nodes.get(follower));
            case ALL -> nodes;
            case ANY -> List.of(nodes.get(random.nextInt(NODES)));
        };
        if (kill == Kill.HOLDER) {
            killHolder(cluster, follower, leader, tally);
        } else {
            for (StoreMemberProcess node : victims) {
                node.kill();
            }
        }
        return victims;
    }

    private static void killHolder(SqlCluster cluster, int holder, int survivor, StoreTally tally) throws Exception {
        try (Connection connection = cluster.connect(holder)) {
            boolean isHeld = lockRow(cluster, connection, survivor);
            cluster.nodes().get(holder).kill();
            Duration _ =
                    SqlCalls.retry(cluster.url(survivor), RELEASE_TIMEOUT, other -> SqlCalls.execute(other, LOCK_ROW));
            tally.checked("locks of dead nodes", isHeld ? 1 : 0);
        }
    }

    /** Returns whether the lock is seen to exclude another node. An election can prevent that. */
    private static boolean lockRow(SqlCluster cluster, Connection connection, int other) {
        try {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            connection.setAutoCommit(false);
            SqlCalls.execute(connection, "select id from held for update");
            List<String> _ = cluster.execute(other, LOCK_ROW);
            return false;
        } catch (SQLException failed) {
            return "55P03".equals(failed.getSQLState());
        }
    }

    private static void close(SqlCluster cluster, Path folder) {
        cluster.close();
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : (Iterable<Path>) paths.sorted(Comparator.reverseOrder())::iterator) {
                Files.delete(path);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
