package io.headgate.sql.storage.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.spi.PriorityWork;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.storage.lock.TransactionLocks.OnTable;
import io.headgate.store.LockCall;
import io.headgate.store.LockService;
import io.headgate.store.Store;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An owner's bookkeeping when the table changes between its calls. */
class LockOwnerTest {
    private static final OnTable FIRST = new OnTable(1, TableLockMode.EXCLUSIVE);
    private static final OnTable SECOND = new OnTable(2, TableLockMode.EXCLUSIVE);

    private final List<String> events = new ArrayList<>();
    private volatile LockService table = new LockService(() -> 0);
    private Runnable beforePoll = () -> {};

    /** A store of which only the lock table is used. */
    private final Store store = (Store) Proxy.newProxyInstance(
            Store.class.getClassLoader(),
            new Class<?>[] {Store.class},
            (_, _, arguments) -> table.call((LockCall) arguments[0]));

    private final NodeLocks node = new NodeLocks(store, SqlEnvironment.real(PriorityWork.NONE, events::add));
    private final TransactionLocks one = new TransactionLocks(node, new Session(1));
    private final TransactionLocks other = new TransactionLocks(node, new Session(2));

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
        one.holdUpWriters(1, 0);
        other.end(0);

        one.keepOnlyCatalog(1);

        assertThat(node.list()).extracting(ListedLock::type).containsExactly(LockType.OBJECT);
    }
}
