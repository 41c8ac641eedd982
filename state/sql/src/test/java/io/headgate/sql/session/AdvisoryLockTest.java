package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.headgate.sql.error.SqlState;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Advisory locks between the sessions of two nodes. */
class AdvisoryLockTest {
    private static final SqlUser USER = new SqlUser("ada", /* mayWrite= */ true, /* mayReadAll= */ true);

    private final TestDatabase database = new TestDatabase();

    /** Completes when a session of the second node first waits. */
    private final CompletableFuture<Boolean> waiting = new CompletableFuture<>();

    private final SqlEngine secondNode = new SqlEngine(database.store(), List::of, new Observed(), _ -> true);
    private final TestDatabase.Client one = database.client();
    private final TestDatabase.Client other = database.client(secondNode, USER);

    /** The real environment, with a clock that only pauses advance, so that nothing but a lock causes one. */
    private final class Observed extends ForwardingEnvironment {
        private final AtomicLong nanos = new AtomicLong();

        @Override
        public long nanoTime() {
            return nanos.get();
        }

        @Override
        public void pause(long duration) {
            if (!Thread.currentThread().isVirtual()) {
                waiting.complete(true);
                nanos.addAndGet(duration);
            }
            REAL.pause(duration);
        }
    }

    @AfterEach
    void close() {
        secondNode.close();
        database.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void locksExcludeEachOtherByModeUntilReleased(boolean hasStore) {
        try (var local = new SqlEngine(/* store= */ null, List::of)) {
            TestDatabase.Client first = hasStore ? one : database.client(local, USER);
            TestDatabase.Client second = hasStore ? other : database.client(local, USER);
            first.run("select pg_advisory_lock(1), pg_advisory_lock(1), pg_advisory_lock_shared(2)");
            assertThat(second.run("select pg_try_advisory_lock_shared(1), pg_try_advisory_lock(0, 1),"
                            + " pg_try_advisory_lock(2), pg_try_advisory_xact_lock_shared(2)"))
                    .containsExactly("f|t|f|t");

            first.run("select pg_advisory_unlock(1)");
            assertThat(second.run("select pg_try_advisory_lock(1)")).containsExactly("f");
            first.run("select pg_advisory_unlock(1)");
            assertThat(second.run("select pg_try_advisory_lock(1)")).containsExactly("t");

            first.session().close();
            assertThat(second.run("select pg_try_advisory_lock(2)")).containsExactly("t");
        }
    }

    @Test
    void transactionLocksEndWithTheirSavepointOrTransaction() {
        String probe = "select pg_try_advisory_xact_lock(1), pg_try_advisory_xact_lock(2)";
        one.run("begin");
        one.run("select pg_advisory_xact_lock(1)");
        one.run("savepoint s");
        one.run("select pg_advisory_xact_lock(2)");
        assertThat(other.run(probe)).containsExactly("f|f");
        one.run("rollback to s");
        assertThat(other.run(probe)).containsExactly("f|t");
        one.run("commit");
        assertThat(other.run(probe)).containsExactly("t|t");
    }

    @Test
    void aWaiterSeesWhatThePreviousHolderCommitted() {
        other.run("begin");
        other.run("select count(*) from pg_class");
        waitForMigration();
        assertThat(other.run("select * from migrations")).containsExactly("1");
    }

    @Test
    void aWaiterKeepsItsWritesIfThePreviousHolderChangedNothingThatItUsed() {
        one.run("create table log (id int)");
        other.run("begin");
        other.run("insert into log values (1)");
        waitForMigration();
        assertThat(other.run("select * from migrations")).containsExactly("1");
        other.run("commit");
        assertThat(one.run("select * from log")).containsExactly("1");
    }

    @Test
    void aWaiterThatDependsOnItsOldSnapshotMustRetry() {
        one.run("create table log (id int)");
        other.run("begin");
        other.run("select * from log");
        one.run("insert into log values (1)");
        waitForMigration();
        assertThat(other.failure("select * from migrations")).isEqualTo(SqlState.SERIALIZATION_FAILURE);
    }

    @ParameterizedTest
    @CsvSource({"false, false, false", "false, true, false", "true, false, false", "true, true, true"})
    void atReadCommittedAHolderNeverChecksAStaleBalance(boolean isSnapshot, boolean hasReadIt, boolean fails) {
        database.engine().configure(SqlOptions.DEFAULT.withReadCommittedSnapshot(isSnapshot));
        one.run("create table audit (id serial primary key)");
        one.run("create table ledger as select 100 as amount");
        TestDatabase.Client first = database.client();
        TestDatabase.Client second = database.client();
        for (TestDatabase.Client each : List.of(first, second)) {
            each.run("begin isolation level read committed");
            each.run("insert into audit default values");
            each.run(hasReadIt ? "select from ledger" : "select");
        }
        String withdrawal = "insert into ledger select -80 from ledger having sum(amount) >= 80";
        first.run("select pg_advisory_xact_lock(1)");
        first.run(withdrawal);
        first.run("commit");

        second.run("select pg_advisory_xact_lock(1)");
        if (fails) {
            assertThat(second.failure(withdrawal)).isEqualTo(SqlState.SERIALIZATION_FAILURE);
        } else {
            second.run(withdrawal);
        }
        second.run("commit");
        assertThat(one.run("select sum(amount) from ledger")).containsExactly("20");
    }

    private void waitForMigration() {
        one.run("begin");
        one.run("select pg_advisory_xact_lock(7)");
        one.run("create table migrations as select 1 as version");
        try (var threads = Executors.newSingleThreadExecutor()) {
            var locked = CompletableFuture.supplyAsync(() -> other.run("select pg_advisory_xact_lock(7)"), threads);
            waiting.join();
            one.run("commit");
            locked.join();
        }
    }

    @Test
    void aWaitEndsAtTheLockTimeout() {
        one.run("select pg_advisory_lock(1)");
        other.run("set lock_timeout = 5");
        assertThat(other.failure("select pg_advisory_lock(1)")).isEqualTo(SqlState.LOCK_NOT_AVAILABLE);
    }

    @Tag("exhaustive")
    @Test
    void exactlyOneSessionOfADeadlockFails() throws InterruptedException {
        one.run("begin");
        other.run("begin");
        one.run("select pg_advisory_xact_lock(1)");
        other.run("select pg_advisory_xact_lock(2)");
        List<Callable<@Nullable Throwable>> waits = List.of(
                () -> catchThrowable(() -> one.run("select pg_advisory_xact_lock(2)")),
                () -> catchThrowable(() -> other.run("select pg_advisory_xact_lock(1)")));
        try (var threads = Executors.newFixedThreadPool(2)) {
            assertThat(threads.invokeAll(waits).stream().map(Future::resultNow).filter(Objects::nonNull))
                    .singleElement()
                    .satisfies(error -> assertThat(error).hasMessage("deadlock detected"));
        }
    }

    @Test
    void aSessionEndsWhenItsLocksAreInDoubt() {
        one.run("select pg_advisory_lock(1)");
        database.loseStore();
        assertThat(one.failure("select pg_advisory_lock(2)")).isEqualTo(SqlState.CANNOT_CONNECT_NOW);
        assertThat(one.failure("select 1")).isEqualTo(SqlState.ADMIN_SHUTDOWN);
    }
}
