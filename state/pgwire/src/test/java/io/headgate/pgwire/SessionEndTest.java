package io.headgate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.session.SqlEngine;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.io.IOException;
import java.net.Socket;
import java.sql.DriverManager;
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

    /** Returns once the waiter is blocked. The result is its SQLSTATE, or {@code granted}. */
    private FutureTask<String> block() throws SQLException {
        holder.execute("begin; " + LOCK);
        var outcome = new FutureTask<>(() -> {
            try {
                waiter.execute(LOCK);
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

    @Test
    void aCancelRequestReachesAWaitingStatement() throws Exception {
        FutureTask<String> outcome = block();
        waiter.cancel();
        assertThat(outcome.get()).isEqualTo("57014");
    }

    @Test
    void aWaitingSessionCanBeTerminated() throws Exception {
        FutureTask<String> outcome = block();
        holder.execute("select pg_terminate_backend(pid) from pg_stat_activity where wait_event_type = 'Lock'");
        assertThat(outcome.get()).isEqualTo("57P01");
    }

    @Test
    void theIdleTimeoutReleasesTheLocksOfATransaction() throws Exception {
        FutureTask<String> outcome = block();
        holder.execute("set idle_in_transaction_session_timeout = 1");
        assertThat(outcome.get()).isEqualTo("granted");
    }

    @Test
    void closingTheServerWaitsForItsSessions() throws Exception {
        FutureTask<String> _ = block();
        server.close();
        assertThat(engine.sessions().all()).isEmpty();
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
