package io.headgate.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.activity.LongOperation;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlUser;
import io.headgate.sql.session.TestDatabase;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.storage.format.SchemaJob;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.BackupReader;
import io.headgate.store.BackupWriter;
import io.headgate.store.EphemeralMember;
import io.headgate.store.Limits;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests transactions beyond one commit with readers, faults and limits. A table of 40 wide rows exceeds one. */
@Tag("slow")
class LargeTransactionTest {
    private static final String UPDATE = "update t set v = v + 1";
    private static final String OLD = "40|0|40|0";
    private static final String NEW = "40|40|0|40";
    private static final int KEYS = 80;

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Duration.ofMinutes(1));
    private final InterceptedNode node = new InterceptedNode(member);
    private final InterceptedNode otherNode = new InterceptedNode(member);
    private final TestDatabase.Client client = node.client();
    private final TestDatabase.Client other = otherNode.client();

    @BeforeEach
    void createTable() {
        client.run("create table t (id int primary key, v int, pad text)");
        client.run("create index on t (v, pad)");
        for (int first = 0; first < 40; first += 10) {
            client.run(
                    "insert into t select i, 0, repeat('x', 50000) from generate_series($1::int, $1::int + 9) i",
                    first);
        }
    }

    @AfterEach
    void close() {
        node.close();
        otherNode.close();
        member.close();
    }

    /** Reads the table, and twice its index, in one snapshot. */
    private static String state(TestDatabase.Client reader) {
        return reader.run("select count(*), sum(v), (select count(*) from t where v = 0),"
                        + " (select count(*) from t where v = 1) from t where id >= 0")
                .getFirst();
    }

    private List<SchemaJob.Merge> merges() {
        return store.range(StoreKeys.JOBS, 0).stream()
                .map(job -> SchemaJob.decode(job.value()))
                .filter(SchemaJob.Merge.class::isInstance)
                .map(SchemaJob.Merge.class::cast)
                .toList();
    }

    private boolean isHalfMerged() {
        return merges().stream().anyMatch(merge -> !merge.after().isEmpty());
    }

    private static void setLevel(TestDatabase.Client session, String level) {
        session.run("set default_transaction_isolation = '" + level + "'");
    }

    private void dieWhen(BooleanSupplier condition) {
        node.beforeEachCommit(() -> {
            if (condition.getAsBoolean()) {
                node.die();
                member.loseLocks();
            }
        });
    }

    @Test
    void readersSeeAllOfAnUpdateOrNothingAtTheDefaultLevel() {
        readersSeeAllOfAnUpdateOrNothingAtEveryStep("serializable");
    }

    @Test
    void nextWriterAtTheDefaultLevelCompletesAnInterruptedMerge() {
        nextWriterCompletesAnInterruptedMerge("serializable");
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void readersSeeAllOfAnUpdateOrNothingAtEveryStep(String level) {
        setLevel(client, level);
        TestDatabase.Client earlier = otherNode.client();
        earlier.run("begin isolation level repeatable read");
        state(earlier);
        var seen = new ArrayList<String>();
        node.beforeEachCommit(() -> {
            seen.add(state(other) + (merges().isEmpty() ? "" : " merging"));
            assertThat(state(earlier)).isEqualTo(OLD);
        });

        client.run(UPDATE);
        node.maintain();

        assertThat(seen.stream().distinct()).containsExactly(OLD, NEW + " merging", NEW);
        assertThat(seen).isSortedAccordingTo((a, b) -> Boolean.compare(!a.equals(OLD), !b.equals(OLD)));
        assertThat(TestNode.storageKeys(store)).isEqualTo(KEYS);
        assertThat(node.events()).isEmpty();
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 6, 8, 10, 11, 12, 13, 14, 16, 19, 22})
    void nodeThatDiesAtAnyCommitLeavesAllOrNothingAndNoGarbage(int commits) {
        var count = new AtomicInteger();
        dieWhen(() -> count.incrementAndGet() > commits);
        String expected = NEW;
        try {
            client.run(UPDATE);
        } catch (SqlException failed) {
            assertThat(failed.state()).isEqualTo(SqlState.CANNOT_CONNECT_NOW);
            expected = OLD;
        }

        assertThat(state(other)).isEqualTo(expected);
        otherNode.maintain();
        assertThat(state(other)).isEqualTo(expected);
        assertThat(TestNode.storageKeys(store)).isEqualTo(KEYS);
    }

    @Test
    void runningNodeCompletesTheMergeOfADeadOne() {
        otherNode.maintain();
        dieWhen(this::isHalfMerged);
        client.run(UPDATE);

        assertThat(state(other)).isEqualTo(NEW);
        otherNode.maintain();

        assertThat(otherNode.events()).contains("completing the interrupted commit of a large transaction");
        assertThat(TestNode.storageKeys(store)).isEqualTo(KEYS);
    }

    @Tag("exhaustive")
    @Test
    void maintenanceLeavesTheMergesOfASessionThatMakesProgressAlone() {
        dieWhen(this::isHalfMerged);
        client.run(UPDATE);
        var jobs = new SchemaJobs(store);

        // Each pause sees one step of the first remaining merge, as if its session were alive.
        otherNode.maintain(() -> merges().stream().limit(1).forEach(merge -> {
            var steps = new AtomicInteger();
            try {
                jobs.merge(merge.overlay(), () -> {
                    if (steps.incrementAndGet() > 1) {
                        throw new SqlException(SqlState.QUERY_CANCELED, "one step is enough");
                    }
                });
            } catch (SqlException stopped) {
                assertThat(stopped.state()).isEqualTo(SqlState.QUERY_CANCELED);
            }
        }));

        assertThat(otherNode.events()).isEmpty();
        assertThat(state(other)).isEqualTo(NEW);
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void nextWriterCompletesAnInterruptedMerge(String level) {
        dieWhen(this::isHalfMerged);
        client.run(UPDATE);
        setLevel(other, level);

        other.run("update t set v = v - 1 where id = 39");

        assertThat(merges()).isEmpty();
        assertThat(state(other)).isEqualTo("40|39|1|39");
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set v = v",
                "insert into t values (-1, -1, '')",
                "create unique index on t (id, v)",
                "alter table t alter v type bigint",
                "alter table t add check (v = 1)"
            })
    void changesAfterAnInterruptedMergeKeepItsRows(String change) {
        dieWhen(this::isHalfMerged);
        client.run(UPDATE);
        setLevel(other, "read committed");

        other.run(change);
        otherNode.maintain();

        assertThat(state(other)).isEqualTo(NEW);
    }

    @Tag("exhaustive")
    @Test
    void backupDuringAMergeHasTheWholeTransaction() throws IOException {
        dieWhen(this::isHalfMerged);
        client.run(UPDATE);
        var file = new ByteArrayOutputStream();
        try (BackupWriter writer = member.backup().join()) {
            var buffer = ByteBuffer.allocate(1 << 20);
            for (boolean hasMore = true; hasMore; ) {
                hasMore = writer.write(buffer.clear());
                file.write(buffer.array(), 0, buffer.position());
            }
        }

        try (var restored = new EphemeralMember(BackupReader.read(new ByteArrayInputStream(file.toByteArray()))
                        .keyspace());
                var restoredNode = new InterceptedNode(restored)) {
            TestDatabase.Client reader = restoredNode.client();
            assertThat(state(reader)).isEqualTo(NEW);
            restoredNode.maintain();
            assertThat(state(reader)).isEqualTo(NEW);
            assertThat(TestNode.storageKeys(new MemberStore(restored, Duration.ofMinutes(1))))
                    .isEqualTo(KEYS);
        }
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void largeTransactionThatLostItsLocksCannotOverwriteAnotherWriter(String level) {
        client.run("begin isolation level " + level);
        client.run(UPDATE);
        member.loseLocks();
        other.run("update t set v = 1 where id = 0");

        assertThat(client.failure("commit")).isEqualTo(SqlState.SERIALIZATION_FAILURE);
        node.maintain();
        assertThat(state(other)).isEqualTo("40|1|39|1");
        assertThat(TestNode.storageKeys(store)).isEqualTo(KEYS);
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void writerThatLostItsLocksCannotWriteBeneathAnOverlay(String level) {
        other.run("begin isolation level " + level);
        other.run("update t set v = 7 where id = 39");
        member.loseLocks();
        dieWhen(() -> !merges().isEmpty());
        client.run(UPDATE);

        assertThat(other.failure("commit")).isEqualTo(SqlState.SERIALIZATION_FAILURE);
        assertThat(state(other)).isEqualTo(NEW);
    }

    @Tag("exhaustive")
    @Test
    void serializableReaderConflictsWithACommitThatIsNotMergedYet() {
        other.run("create table seen (v int)");
        other.run("begin");
        other.run("insert into seen select v from t where id = 39");
        dieWhen(() -> !merges().isEmpty());
        client.run(UPDATE);

        assertThat(other.failure("commit")).isEqualTo(SqlState.SERIALIZATION_FAILURE);
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void compactionAtEveryStepOfAMergeLosesNothing(String level) {
        setLevel(client, level);
        node.beforeEachCommit(() -> {
            if (!merges().isEmpty()
                    && member.keyspace().compactedRevision() < member.keyspace().revision()) {
                store.compact(member.keyspace().revision());
                assertThat(state(other)).isEqualTo(NEW);
            }
        });

        client.run(UPDATE);

        assertThat(member.keyspace().compactedRevision()).isPositive();
        assertThat(merges()).isEmpty();
        assertThat(state(other)).isEqualTo(NEW);
    }

    @Test
    void droppingASpilledTableWithFewStoredRowsLeavesNoKeys() {
        client.run("begin");
        client.run(UPDATE);
        client.run("drop table t");
        client.run("commit");
        node.maintain();

        assertThat(TestNode.storageKeys(store)).isZero();
    }

    @Tag("exhaustive")
    @Test
    void transactionThatFillsACommitExactlyCanAlsoChangeTheCatalog() {
        client.run("create table narrow (id int primary key)");
        client.run("insert into narrow values (0)");
        client.run("begin");
        client.run("create table more (id serial)");
        client.run("insert into narrow select generate_series(1, $1::int)", Limits.MAX_COMMIT_WRITES);
        client.run("commit");

        assertThat(other.run("select count(*) from narrow")).containsExactly("" + (Limits.MAX_COMMIT_WRITES + 1));
    }

    @Test
    void updateAndItsMergeReportTheirProgress() {
        var progress = new LinkedHashMap<String, LongOperation>();
        node.beforeEachCommit(() -> node.engine().sessions().all().forEach(session -> {
            LongOperation operation = session.operation();
            if (operation != null) {
                progress.put(operation.command(), operation);
            }
        }));

        client.run(UPDATE);

        assertThat(progress.values().stream().map(operation -> operation.command() + " " + operation.rows()))
                .containsExactly("UPDATE 40", "COMMIT 120");
        assertThat(node.engine().sessions().all()).allMatch(session -> session.operation() == null);
    }

    @Test
    void heldFormatKeepsTheLimitOfOneCommit() {
        assertLimited(new SqlEngine(store, List::of, SqlEnvironment.REAL, format -> format < StoreKeys.LOCKING_FORMAT));
    }

    @Tag("exhaustive")
    @Test
    void storeWithSmallCommitsKeepsTheLimitOfOneCommit() {
        var likeEtcd = (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(),
                new Class<?>[] {Store.class},
                (_, method, arguments) -> method.getName().equals("maxCommitWrites")
                        ? Integer.valueOf(Limits.MAX_TXN_OPERATIONS)
                        : method.invoke(store, arguments));

        assertLimited(new SqlEngine(likeEtcd, List::of));
    }

    private void assertLimited(SqlEngine engine) {
        try (engine;
                var session = engine.open(new SqlUser("admin", /* mayWrite= */ true, /* mayReadAll= */ true))) {
            assertThat(new TestDatabase.Client(session).failure(UPDATE)).isEqualTo(SqlState.PROGRAM_LIMIT_EXCEEDED);
        }
        assertThat(state(other)).isEqualTo(OLD);
        assertThat(store.get(StoreKeys.NEXT_STAGED_ID)).isEmpty();
    }
}
