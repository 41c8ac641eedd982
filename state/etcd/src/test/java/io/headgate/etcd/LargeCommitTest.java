package io.headgate.etcd;

import static io.headgate.etcd.StoreContract.X;
import static io.headgate.etcd.StoreContract.committed;
import static io.headgate.etcd.StoreContract.text;
import static io.headgate.store.IsolationLevel.SERIALIZABLE;
import static io.headgate.store.IsolationLevel.SNAPSHOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.Client;
import io.headgate.store.Bytes;
import io.headgate.store.CommitOutcome.Conflict;
import io.headgate.store.CommitOutcome.Unknown;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.Limits;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import io.headgate.store.Transaction;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Commits of {@link EtcdStore} that exceed etcd's limits, on Headgate's server. */
class LargeCommitTest {
    private static final int ROWS = 300;
    private static final KeyRange TABLE = KeyRange.prefix(Bytes.of("row"));
    private static final InjectedFaults FAULTS = new InjectedFaults();

    private static EphemeralServer server;
    private static EtcdStore store;

    @BeforeAll
    static void start() throws IOException {
        server = EphemeralServer.start();
        store = EtcdStore.connect(
                Client.builder()
                        .endpoints("http://127.0.0.1:" + server.address().getPort())
                        .interceptor(FAULTS),
                Duration.ofSeconds(Programs.PATIENCE_SECONDS));
    }

    @AfterAll
    static void stop() {
        store.close();
        server.close();
    }

    @BeforeEach
    void deleteAll() {
        store.delete(KeyRange.ALL);
    }

    private static Bytes row(int number) {
        return Bytes.of("row" + number);
    }

    private static Transaction writingAllRows(IsolationLevel level) {
        Transaction transaction = store.begin(level);
        for (int i = 0; i < ROWS; i++) {
            transaction.put(row(i), text(i));
        }
        return transaction;
    }

    @Test
    void theStoreReportsItsOwnLimit() {
        assertThat(store.maxCommitWrites()).isEqualTo(Limits.MAX_COMMIT_WRITES);
    }

    @ParameterizedTest
    @EnumSource
    void everyKindOfWriteIsAppliedInOneRevision(IsolationLevel level) {
        Bytes counter = Bytes.of("counter");
        store.put(counter, text(40));
        store.put(X, text(1));
        try (LeaseHold lease = store.lease(Duration.ofMinutes(10))) {
            Transaction transaction = writingAllRows(level);
            transaction.put(row(0), text(0), lease.id());
            transaction.add(counter, 2);
            transaction.delete(X);
            long revision = committed(transaction);

            assertThat(store.range(KeyRange.ALL, 0))
                    .hasSize(ROWS + 1)
                    .extracting(KeyValue::modRevision)
                    .containsOnly(revision);
            assertThat(store.get(counter).orElseThrow().value()).isEqualTo(text(42));
            assertThat(store.get(row(0)).orElseThrow().lease()).isEqualTo(lease.id());
            assertThat(store.begin(SERIALIZABLE).startedAt()).isEqualTo(revision);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDeletionInALargeRangeIsAConflict(IsolationLevel level) {
        committed(writingAllRows(level));
        Transaction undisturbed = store.begin(level);
        undisturbed.dependOn(TABLE);
        undisturbed.put(X, text(1));
        committed(undisturbed);

        Transaction disturbed = store.begin(level);
        disturbed.dependOn(TABLE);
        disturbed.put(X, text(2));
        store.delete(KeyRange.of(row(299)));

        assertThat(disturbed.commit())
                .isEqualTo(new Conflict(row(299), disturbed.startedAt() + 1, disturbed.startedAt()));
    }

    @Test
    void atSnapshotAPromotedKeyIsChecked() {
        store.put(X, text(1));
        Transaction transaction = writingAllRows(SNAPSHOT);
        transaction.getForUpdate(X);
        long revision = store.put(X, text(2));

        assertThat(transaction.commit()).isEqualTo(new Conflict(X, revision, transaction.startedAt()));
    }

    @Test
    void aCommitWhoseResponseWasLostIsAppliedOnce() {
        Transaction transaction = writingAllRows(SERIALIZABLE);
        transaction.add(X, 1);
        FAULTS.add(InjectedFaults.Mishap.ANSWER_LOST);
        assertThat(transaction.commit()).isInstanceOf(Unknown.class);

        long revision = committed(transaction);

        assertThat(store.get(X)).hasValue(new KeyValue(X, text(1), revision, revision, 1, 0));
    }

    @Test
    void reservedKeysCauseNoConflictAndCannotBeWritten() {
        Transaction transaction = writingAllRows(SERIALIZABLE);
        transaction.dependOn(KeyRange.ALL);
        store.lease(Duration.ofMinutes(10)).close();
        committed(transaction);

        Transaction reserved = writingAllRows(SERIALIZABLE);
        reserved.put(ReservedKeys.marker(reserved.id()), Bytes.EMPTY);
        assertThatThrownBy(reserved::commit)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("reserved");
    }

    @Test
    void theMostRangesFitAlthoughOneContainsTheReservedKeys() {
        Transaction transaction = store.begin(SERIALIZABLE);
        transaction.dependOn(new KeyRange(Bytes.EMPTY, Bytes.of("a")));
        for (int i = 1; i < Limits.MAX_READ_INTERVALS; i++) {
            transaction.dependOn(KeyRange.of(row(i)));
        }
        transaction.put(X, text(1));
        long revision = store.put(row(999), text(1));

        assertThat(transaction.commit()).isEqualTo(new Conflict(row(999), revision, transaction.startedAt()));
    }

    @Test
    void aMissingLeaseIsNamedAndNothingIsWritten() {
        Transaction transaction = writingAllRows(SERIALIZABLE);
        transaction.put(X, text(1), /* lease= */ 77);

        assertThatThrownBy(transaction::commit)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(new Refusal.LeaseNotFound(77)));
        assertThat(store.range(KeyRange.ALL, 0)).isEmpty();
    }
}
