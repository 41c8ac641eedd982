package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.history.Access;
import io.headgate.history.Level;
import io.headgate.history.Transaction;
import io.headgate.history.TransactionHistory;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Concurrent clients read and append to lists, and the history checker verifies what they saw. */
class TransactionHistoryTest {
    private static final int CLIENTS = 4;
    private static final int TRANSACTIONS = 60;
    private static final int KEYS = 4;

    private final AtomicLong clock = new AtomicLong();

    /** Clients wait for each other here, so that transactions overlap on any machine. */
    private final CyclicBarrier together = new CyclicBarrier(CLIENTS);

    @ParameterizedTest
    @CsvSource({
        "serializable, STRICT_SERIALIZABLE, true, true",
        "serializable, STRICT_SERIALIZABLE, false, true",
        "repeatable read, STRONG_SNAPSHOT, true, true",
        "repeatable read, STRONG_SNAPSHOT, false, true",
        "read committed, READ_COMMITTED, true, false",
        "read committed, READ_COMMITTED, false, true"
    })
    void historiesSatisfyTheIsolationLevel(String isolation, Level promise, boolean sharesLocks, boolean hasAborts)
            throws InterruptedException, ExecutionException {
        try (var database = new TestDatabase();
                var threads = Executors.newFixedThreadPool(CLIENTS)) {
            TestDatabase.Client first = database.client();
            first.run("create table lists (k int primary key, v text not null)");
            for (int key = 0; key < KEYS; key++) {
                first.run("insert into lists values ($1, '')", key);
            }
            var clients = new ArrayList<Callable<List<Transaction>>>();
            for (int process = 1; process <= CLIENTS; process++) {
                int number = process;
                TestDatabase.Client client = sharesLocks ? database.client() : database.clientWithOwnLocks();
                clients.add(() -> run(client, number, isolation, sharesLocks));
            }
            var history = new ArrayList<Transaction>();
            for (Future<List<Transaction>> each : threads.invokeAll(clients)) {
                history.addAll(each.get());
            }
            history.add(last(first));
            assertThat(history.stream().anyMatch(transaction -> transaction.outcome() == Transaction.Outcome.ABORTED))
                    .isEqualTo(hasAborts);
            var verdict = TransactionHistory.of(history).check(promise);
            assertThat(verdict.holds()).as(verdict.toString()).isTrue();
        }
    }

    private List<Transaction> run(TestDatabase.Client client, int process, String isolation, boolean sharesLocks)
            throws InterruptedException, BrokenBarrierException {
        var random = new Random(process);
        var history = new ArrayList<Transaction>();
        for (int i = 1; i <= TRANSACTIONS; i++) {
            long value = process * 1_000L + i;
            long began = clock.incrementAndGet();
            var accesses = new ArrayList<Access>();
            boolean isCommitted = true;
            client.run("begin isolation level " + isolation);
            accesses.add(read(client, random.nextInt(KEYS)));
            int _ = together.await();
            int key = random.nextInt(KEYS);
            accesses.add(Access.append("k" + key, value));
            try {
                client.run("update lists set v = v || ' ' || $1 where k = $2", String.valueOf(value), key);
                if (!sharesLocks) {
                    int _ = together.await();
                }
                client.run("commit");
            } catch (SqlException refused) {
                assertThat(refused.state()).isEqualTo(SqlState.SERIALIZATION_FAILURE);
                client.run("rollback");
                isCommitted = false;
            }
            Access[] all = accesses.toArray(Access[]::new);
            history.add(
                    isCommitted
                            ? Transaction.committed(value, process, began, clock.incrementAndGet(), all)
                            : Transaction.aborted(value, process, began, clock.incrementAndGet(), all));
        }
        return history;
    }

    private static Access read(TestDatabase.Client client, int key) {
        String list = client.run("select v from lists where k = $1", key).getFirst();
        return Access.readList(
                "k" + key,
                Arrays.stream(list.strip().split(" ", -1))
                        .filter(value -> !value.isEmpty())
                        .map(Long::valueOf)
                        .toArray(Long[]::new));
    }

    private Transaction last(TestDatabase.Client client) {
        long began = clock.incrementAndGet();
        client.run("begin");
        var accesses = new ArrayList<Access>();
        for (int key = 0; key < KEYS; key++) {
            accesses.add(read(client, key));
        }
        client.run("commit");
        return Transaction.committed(1, 99, began, clock.incrementAndGet(), accesses.toArray(Access[]::new));
    }
}
