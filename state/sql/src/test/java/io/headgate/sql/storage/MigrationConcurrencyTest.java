package io.headgate.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.TestDatabase;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs migrations beside {@code READ COMMITTED} writers on another node. Neither side retries. */
@Tag("slow")
class MigrationConcurrencyTest {
    private static final int ROWS = 6_000;
    private static final String BACKFILL = "update t set filled = id";
    private static final String ALL_FILLED = "select count(*) = 6000 from t where filled between 1 and 6000";
    private static final String INDEXED =
            "select count(*) = 1 from pg_index where indisvalid" + " and indexrelid = 'built'::regclass";
    private static final String HISTORY = "select count(*) from migrations; insert into migrations values (1); ";
    private static final String NEW_COLUMN = "begin; " + HISTORY + "alter table t add c int;"
            + " update t set c = id where id <= 200; create unique index built on t (c); commit";

    private final EphemeralMember member = new EphemeralMember();
    private final InterceptedNode node = new InterceptedNode(member);
    private final InterceptedNode otherNode = new InterceptedNode(member);
    private final TestDatabase.Client client = node.client();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final List<Future<?>> writers = new ArrayList<>();

    @BeforeEach
    void createTable() {
        client.run("create table t (id int primary key, n int not null default 0, filled int, u int)");
        client.run("create index on t (filled)");
        client.run("create table migrations (version int primary key)");
        client.run("insert into t (id, u) select i, i from generate_series(1, $1::int) i", ROWS);
    }

    @AfterEach
    void close() {
        isOver.set(true);
        threads.shutdownNow();
        threads.close();
        node.close();
        otherNode.close();
        member.close();
    }

    static Stream<Arguments> migrations() {
        return Stream.of("read committed", "repeatable read", "serializable")
                .flatMap(level -> Stream.of(
                        Arguments.of(level, BACKFILL, ALL_FILLED),
                        Arguments.of(level, "begin; " + HISTORY + BACKFILL + "; commit", ALL_FILLED),
                        Arguments.of(
                                level,
                                "begin; update t set filled = id where id <= 3000;"
                                        + " update t set filled = id where id > 3000; commit",
                                ALL_FILLED),
                        Arguments.of(level, NEW_COLUMN, "select count(*) = 200 from t where c > 0"),
                        Arguments.of(
                                level,
                                "begin; delete from t where id between 101 and 6000; commit",
                                "select count(*) = 100 from t where id <= 6000"),
                        Arguments.of(level, "create index built on t (n)", INDEXED),
                        Arguments.of(level, "create unique index built on t (u)", INDEXED),
                        Arguments.of(level, "begin; create index built on t (n); commit", INDEXED),
                        Arguments.of(
                                level, "begin; " + HISTORY + "create unique index built on t (u); commit", INDEXED),
                        Arguments.of(
                                level,
                                "begin; create table more (id int); create index built on t (n); " + BACKFILL
                                        + "; commit",
                                ALL_FILLED)));
    }

    @Test
    void backfillSucceedsBesideWritersAtTheDefaultLevel() throws Exception {
        migrationSucceedsBesideWriters("serializable", "begin; " + HISTORY + BACKFILL + "; commit", ALL_FILLED);
    }

    @Test
    void smallBackfillAfterASchemaChangeSeesTheWritersThatItWaitedFor() throws Exception {
        migrationSucceedsBesideWriters("serializable", NEW_COLUMN, "select count(*) = 200 from t where c > 0");
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @MethodSource("migrations")
    void migrationSucceedsBesideWriters(String level, String migration, String check) throws Exception {
        TestDatabase.Client inserter = writer();
        TestDatabase.Client updater = writer();
        var random = new Random(1);
        AtomicInteger inserts = repeat(i -> inserter.run("insert into t (id, u) values ($1, $1)", ROWS + 1 + i));
        AtomicInteger updates = repeat(_ -> {
            // In the other order, the two rows could be in a deadlock with a backfill, as they could in PostgreSQL.
            int first = 1 + random.nextInt(50);
            updater.run("begin");
            updater.run("update t set n = n + 1 where id = $1", first);
            updater.run("update t set n = n + 1 where id = $1", first + random.nextInt(50));
            updater.run("commit");
        });
        client.run("set default_transaction_isolation = '" + level + "'");

        for (String statement : migration.split("; ", -1)) {
            awaitProgressOrWait(inserts, updates);
            client.run(statement);
        }
        awaitProgressOrWait(inserts, updates);
        isOver.set(true);
        for (Future<?> writer : writers) {
            writer.get();
        }

        assertThat(client.run(check)).containsExactly("t");
        assertThat(client.run("select sum(n) from t where n > 0")).containsExactly("" + 2 * updates.get());
        assertThat(client.run("select count(*) from t where u > $1", ROWS)).containsExactly("" + inserts.get());
    }

    private TestDatabase.Client writer() {
        TestDatabase.Client writer = otherNode.client();
        writer.run("set default_transaction_isolation = 'read committed'");
        return writer;
    }

    /** Repeats a transaction until the test is over, and counts its commits. */
    private AtomicInteger repeat(IntConsumer transaction) {
        var commits = new AtomicInteger();
        writers.add(threads.submit(() -> {
            while (!isOver.get()) {
                transaction.accept(commits.get());
                commits.incrementAndGet();
                otherNode.pause(Duration.ofMillis(1).toNanos());
            }
        }));
        return commits;
    }

    private void awaitProgressOrWait(AtomicInteger inserts, AtomicInteger updates) throws Exception {
        int inserted = inserts.get();
        int updated = updates.get();
        Await.until(
                () -> "the writers",
                () -> (inserts.get() > inserted + 1 && updates.get() > updated + 1)
                        || isAnyWriterWaiting()
                        || writers.stream().anyMatch(Future::isDone));
    }

    private boolean isAnyWriterWaiting() {
        return otherNode.engine().sessions().all().stream().anyMatch(session -> session.isWaitingForLock());
    }

    private boolean hasJobs() {
        return !new MemberStore(member, Duration.ofMinutes(1))
                .range(StoreKeys.JOBS, 0)
                .isEmpty();
    }

    @Test
    void indexBuildGetsPastARowThatChangesDuringEveryStep() {
        TestDatabase.Client updater = writer();
        updater.run("set lock_timeout = 1");
        var updates = new AtomicInteger();
        node.beforeEachCommit(() -> {
            try {
                updater.run("update t set n = n + 1 where id = 3000");
                updates.incrementAndGet();
            } catch (SqlException heldUp) {
                assertThat(heldUp.state()).isEqualTo(SqlState.LOCK_NOT_AVAILABLE);
            }
        });

        client.run("create index built on t (n)");

        assertThat(updates).hasValueGreaterThan(2);
        assertThat(client.run("select id from t where n = $1", updates.get())).containsExactly("3000");
    }

    @Test
    void backfillWaitsForAnOnlineIndexBuild() throws Exception {
        TestDatabase.Client updater = writer();
        updater.run("begin");
        node.beforeEachCommit(() -> {
            if (writers.isEmpty() && hasJobs()) {
                writers.add(threads.submit(() -> updater.run("update t set filled = id, n = 1")));
                while (!isAnyWriterWaiting() && !writers.getFirst().isDone()) {
                    node.pause(Duration.ofMillis(1).toNanos());
                }
            }
        });

        client.run("create index built on t (n)");
        writers.getFirst().get();
        updater.run("commit");

        assertThat(client.run("select count(*) from t where n = 1")).containsExactly("" + ROWS);
        assertThat(client.run("select count(*) from t where n = 0")).containsExactly("0");
    }
}
