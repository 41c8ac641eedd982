package io.headgate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.sql.session.SqlEngine;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.io.IOException;
import java.net.Socket;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The ways in which a session that holds or awaits a lock ends. */
@Tag("slow")
@Timeout(50)
final class SessionEndTest {
    private static final String LOCK = "select pg_advisory_xact_lock(1)";

    private final EphemeralMember member = new EphemeralMember();
    private final SqlEngine engine = new SqlEngine(new MemberStore(member, Duration.ofSeconds(30)), List::of);
    private final PgWireServer server;
    private final Statement holder;
    private final Statement waiter;

    SessionEndTest() throws IOException, SQLException {
        server = ScratchDatabase.serve(engine);
        holder = connect();
        waiter = connect();
        holder.execute("create table log (name text primary key); create table t (id int primary key, v int);"
                + " insert into t values (1, 0)");
        waiter.execute("set default_transaction_isolation = 'read committed'");
    }

    @AfterEach
    void close() throws SQLException {
        server.close();
        holder.getConnection().close();
        waiter.getConnection().close();
        engine.close();
        member.close();
    }

    private Statement connect() throws SQLException {
        return DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:" + server.address().getPort() + "/headgate?user=ada")
                .createStatement();
    }

    static List<String> locks() {
        return List.of(LOCK, "update t set v = v + 1", "insert into t values (2, 0)", "lock table t");
    }

    /** Returns once the waiter is blocked. The result is its SQLSTATE, or {@code granted}. */
    private FutureTask<String> block(String lock) throws SQLException {
        holder.execute("begin; " + lock);
        waiter.execute("begin; insert into log values ('waiter')");
        var outcome = new FutureTask<>(() -> {
            try {
                waiter.execute(lock);
                return "granted";
            } catch (SQLException e) {
                return e.getSQLState();
            }
        });
        Thread.ofVirtual().start(outcome);
        while (!holder.executeQuery("select from pg_stat_activity where wait_event_type = 'Lock'")
                .next()) {
            assertThat(outcome).isNotDone();
        }
        return outcome;
    }

    /** Checks that the waiter has left no row, lock or place in a queue. The timeout is less than an owner's expiry. */
    private void assertWaiterIsGone(String lock) throws SQLException {
        holder.execute("rollback; set lock_timeout = '5s'");
        assertThat(holder.executeUpdate("insert into log values ('waiter')")).isOne();
        holder.execute("begin; " + lock + "; lock table t, log; rollback");
    }

    @ParameterizedTest
    @MethodSource("locks")
    void aCancelRequestReachesAWaitingStatement(String lock) throws Exception {
        FutureTask<String> outcome = block(lock);
        waiter.cancel();
        assertThat(outcome.get()).isEqualTo("57014");
        assertWaiterIsGone(lock);
    }

    @ParameterizedTest
    @MethodSource("locks")
    void aWaitingSessionCanBeTerminated(String lock) throws Exception {
        FutureTask<String> outcome = block(lock);
        holder.execute("select pg_terminate_backend(pid) from pg_stat_activity where wait_event_type = 'Lock'");
        assertThat(outcome.get()).isEqualTo("57P01");
        assertWaiterIsGone(lock);
    }

    @ParameterizedTest
    @MethodSource("locks")
    void aTimeoutEndsAWait(String lock) throws SQLException {
        for (var timeout : List.of(Map.entry("statement_timeout", "57014"), Map.entry("lock_timeout", "55P03"))) {
            holder.execute("begin; " + lock);
            waiter.execute("begin; insert into log values ('waiter')");
            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(() -> waiter.execute("set local " + timeout.getKey() + " = 50; " + lock))
                    .returns(timeout.getValue(), SQLException::getSQLState);
            assertWaiterIsGone(lock);
            holder.execute("delete from log");
            waiter.execute("rollback");
        }
    }

    @ParameterizedTest
    @MethodSource("locks")
    void aWaiterWhoseConnectionIsClosedLeavesNothing(String lock) throws Exception {
        FutureTask<String> outcome = block(lock);
        waiter.getConnection().abort(Runnable::run);
        assertThat(outcome.get()).isEqualTo("08006");
        assertWaiterIsGone(lock);
    }

    @ParameterizedTest
    @MethodSource("locks")
    void closingTheHoldersConnectionReleasesItsLocks(String lock) throws Exception {
        waiter.execute("set lock_timeout = '5s'");
        FutureTask<String> outcome = block(lock);
        holder.getConnection().abort(Runnable::run);
        assertThat(outcome.get()).isEqualTo("granted");
    }

    @ParameterizedTest
    @ValueSource(strings = {LOCK, "update t set v = v + 1"})
    void theIdleTimeoutReleasesTheLocksOfATransaction(String lock) throws Exception {
        FutureTask<String> outcome = block(lock);
        holder.execute("set idle_in_transaction_session_timeout = 1");
        assertThat(outcome.get()).isEqualTo("granted");
    }

    @ParameterizedTest
    @ValueSource(strings = {LOCK, "update t set v = v + 1"})
    void closingTheServerWaitsForItsSessions(String lock) throws Exception {
        FutureTask<String> outcome = block(lock);
        server.close();
        assertThat(engine.sessions().all()).isEmpty();
        assertThat(outcome.get()).as("the holder may end first").isIn("57P03", "granted");
    }

    @Test
    void aDrainLetsOpenTransactionsCommitAndEndsIdleConnections() throws Exception {
        Statement idle = connect();
        FutureTask<String> outcome = block("update t set v = v + 1");
        assertThat(server.drain(Duration.ZERO)).isFalse();
        assertThatExceptionOfType(SQLException.class).isThrownBy(() -> idle.execute("select 1"));

        holder.execute("commit");
        assertThat(outcome.get()).isEqualTo("granted");
        try (ResultSet row = waiter.executeQuery("select v from t")) {
            assertThat(row.next() ? row.getInt(1) : 0).isEqualTo(2);
        }
        waiter.execute("commit");
        assertThat(server.drain(Duration.ofSeconds(30))).isTrue();
    }

    @Test
    void aTerminatedSessionDoesNotWaitForItsClientToRead() throws Exception {
        try (var socket =
                new Socket(server.address().getAddress(), server.address().getPort())) {
            socket.getOutputStream()
                    .write(FrontendMessages.bytes(List.of(
                            new PgClientMessage.StartUp(3, 0, Map.of("user", "bob")),
                            new PgClientMessage.Query(LOCK + "; select repeat('x', 16000000)"))));
            socket.getInputStream().skipNBytes(10_000);
            waiter.execute("select pg_terminate_backend(pid) from pg_stat_activity where usename = 'bob'");
            waiter.execute("set lock_timeout = '30s'");
            assertThat(waiter.execute(LOCK)).isTrue();
        }
    }
}
