package io.headgate.sql.storage.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.lock.TransactionLocks.OnRow;
import io.headgate.sql.storage.lock.TransactionLocks.OnTable;
import io.headgate.store.Bytes;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.LockService;
import io.headgate.store.Store;
import io.headgate.testkit.Await;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An owner's bookkeeping when the table changes between its calls. */
class LockOwnerTest {
    private static final OnTable FIRST = new OnTable(1, TableLockMode.EXCLUSIVE);
    private static final OnTable SECOND = new OnTable(2, TableLockMode.EXCLUSIVE);

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final Semaphore keepAliveRounds = new Semaphore(0);
    private volatile LockService table = new LockService(() -> 0);
    private volatile Consumer<LockCall> beforeCall = _ -> {};
    private final AtomicLong nowNanos = new AtomicLong();
    private Runnable beforePoll = () -> {};
    private int processorReleases;

    /** A store of which only the lock table is used. */
    private final Store store = (Store)
            Proxy.newProxyInstance(Store.class.getClassLoader(), new Class<?>[] {Store.class}, (_, _, arguments) -> {
                var call = (LockCall) arguments[0];
                beforeCall.accept(call);
                return table.call(call);
            });

    private final NodeLocks node = new NodeLocks(store, new SteppedEnvironment());
    private final TransactionLocks one = new TransactionLocks(node, new Session(1));
    private final TransactionLocks other = new TransactionLocks(node, new Session(2));

    /** The test sets the clock, and starts each round of the keep-alive thread. */
    private final class SteppedEnvironment implements SqlEnvironment {
        @Override
        public long nanoTime() {
            return nowNanos.get();
        }

        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            return REAL.random();
        }

        @Override
        public void pause(long nanos) {
            try {
                keepAliveRounds.acquire();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void report(String event) {
            events.add(event);
        }

        @Override
        public Thread background(String name, Runnable task) {
            return REAL.background(name, task);
        }
    }

    private final class Session implements LockSession {
        private final int processId;

        Session(int processId) {
            this.processId = processId;
        }

        @Override
        public int processId() {
            return processId;
        }

        @Override
        public long lockTimeoutMillis() {
            return 0;
        }

        @Override
        public void checkDeadline() {
            beforePoll.run();
        }

        @Override
        public <T> T whileWaiting(Supplier<T> work) {
            processorReleases++;
            return work.get();
        }

        @Override
        public void setAwaitedLock(@Nullable LockType type) {}

        @Override
        public List<AdvisoryLockName> advisoryLocks() {
            return List.of();
        }
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void changeLeader() {
        table = new LockService(() -> 0);
    }

    @Test
    void locksThatAreLostDuringAWaitForAnotherAreAcquiredAgain() {
        other.lockTables(List.of(SECOND));
        beforePoll = this::changeLeader;

        one.lockTables(List.of(FIRST, SECOND));

        assertThat(node.list()).extracting(ListedLock::table).containsExactlyInAnyOrder(1, 2);
        assertThat(node.counts().losses()).isZero();
    }

    @Test
    void aLossOfLocksThatTheClientReliesOnIsCountedAndLogged() {
        one.lockTables(List.of(FIRST));
        changeLeader();

        assertThatThrownBy(() -> one.lockTables(List.of(SECOND)))
                .isInstanceOf(SqlException.class)
                .hasMessageContaining("lost its locks");

        assertThat(node.counts().losses()).isOne();
        assertThat(events).singleElement().asString().startsWith("the transaction of pid 1 lost its locks");
    }

    @Test
    void aLateGrantDoesNotOutlastTheCommit() {
        one.lockCatalog();
        other.lockAllRows(1, RowLockMode.WRITE);
        one.holdUpWriters(1);
        other.end(0);

        one.keepOnlyCatalog(1);

        assertThat(node.list()).extracting(ListedLock::type).containsExactly(LockType.OBJECT);
    }

    @Test
    void aSessionKeepsItsProcessorOnlyWhileTheLockTableRespondsAtOnce() {
        one.lockTables(List.of(FIRST));
        processorReleases = 0;
        one.lockTables(List.of(SECOND));
        assertThat(processorReleases).isZero();

        beforeCall = _ -> nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(1));
        one.lockCatalog();
        one.end(0);
        assertThat(processorReleases).isOne();
    }

    @Test
    void theKeepAliveThreadOutlastsAnUnexpectedFailure() throws Exception {
        var renewals = new AtomicInteger();
        beforeCall = call -> {
            if (call instanceof LockCall.KeepAlive && renewals.incrementAndGet() == 1) {
                throw new IllegalStateException("broken");
            }
        };
        one.lockTables(List.of(FIRST));

        keepAliveRounds.release(2);

        Await.until(() -> "the second renewal", () -> renewals.get() == 2);
        assertThat(events).singleElement().asString().contains("cannot renew the locks", "broken");
    }

    @Test
    void aCancelledWaitForAWriterLeavesNoLockBehind() {
        Bytes key = new StorageId(/* isIndex= */ false, 1).key(new byte[] {7});
        other.lockRows(List.of(new OnRow(1, key, RowLockMode.WRITE)));
        var polls = new AtomicInteger();
        beforePoll = () -> {
            if (polls.incrementAndGet() == 2) {
                // The table grants the queued request, and the session does not learn of it.
                other.end(0);
                throw new SqlException(SqlState.QUERY_CANCELED, "canceled");
            }
        };

        assertThatThrownBy(() -> one.awaitWriters(1, List.of(key))).hasMessage("canceled");

        assertThat(table.call(new LockCall.Inspect(10))).isEqualTo(new LockReply.Listing(List.of()));
        assertThat(other.tryLockAllRows(1, RowLockMode.WRITE)).isTrue();
    }

    @Test
    void aPinDoesNotOutlastTheTransactionThatLostIt() {
        one.lockAllRows(1, RowLockMode.WRITE);
        one.pinAllRows(1, RowLockMode.WRITE);
        changeLeader();
        assertThatThrownBy(one::lockCatalog).hasMessageContaining("lost its locks");
        one.end(0);

        one.lockAllRows(1, RowLockMode.WRITE);
        one.releaseTo(0);

        assertThat(other.tryLockAllRows(1, RowLockMode.WRITE)).isTrue();
    }
}
