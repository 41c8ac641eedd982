package io.headgate.server.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.etcd.EtcdServer;
import io.headgate.etcd.EtcdServerSettings;
import io.headgate.etcd.EtcdStore;
import io.headgate.server.testing.ServedEtcd;
import io.headgate.sql.activity.SessionActivity;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.CopyFromClient;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlResult;
import io.headgate.sql.session.SqlSession;
import io.headgate.sql.session.SqlUser;
import io.headgate.store.EphemeralMember;
import io.headgate.store.Limits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQL through the etcd API: on a real etcd, whose transactions hold 128 operations, and on Headgate's server. */
@Tag("slow")
final class SqlOnEtcdTest {
    private static final SqlUser USER = new SqlUser("ada", /* mayWrite= */ true, /* mayReadAll= */ true);

    @Test
    @Tag("exhaustive")
    void aNodeThatIsNoMemberRewritesAndChangesLargeTables() throws IOException {
        try (var member = new EphemeralMember();
                EtcdServer server = EtcdServer.start(
                        member, EtcdServerSettings.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
                EtcdStore store = connect("127.0.0.1:" + server.address().getPort());
                var engine = new SqlEngine(store, List::of);
                SqlSession session = engine.open(USER)) {
            run(session, "create table t as select id, 0 as v from generate_series(1, 12000) id");
            run(session, "alter table t add primary key (id)");
            run(session, "alter table t alter v type bigint");
            run(session, "create index on t (v)");
            run(session, "update t set v = 1 where id <= 1000");

            assertThat(run(session, "select count(*) from t where v = 1")).isEqualTo(1_000L);
            assertThat(run(session, "select count(*) from t")).isEqualTo(12_000L);
        }
    }

    @Test
    @Tag("system-sql")
    @Tag("exhaustive")
    void loadsAndIndexesOfEverySizeAreWrittenInSteps(@TempDir Path directory) throws IOException {
        try (ServedEtcd etcd = ServedEtcd.in(directory);
                EtcdStore store = connect(etcd.endpoint());
                var engine = new SqlEngine(store, List::of);
                SqlSession session = engine.open(USER)) {
            for (int rows : List.of(10, 63, 130, 400)) {
                String table = "t" + rows;
                run(session, "create table " + table + " (id int primary key, v int)");
                try (CopyFromClient copy = session.prepare("copy " + table + " from stdin", List.of())
                        .copyIn()) {
                    for (int id = 0; id < rows; id++) {
                        copy.write(StandardCharsets.UTF_8.encode(id + "\t" + -id + "\n"));
                    }
                    copy.finish();
                }
                run(session, "create unique index on " + table + " (v)");

                assertThat(run(session, "select count(v) from " + table + " where v between -1000 and 0"))
                        .isEqualTo((long) rows);
            }
        }
    }

    @Test
    @Tag("system-sql")
    @Tag("exhaustive")
    void readCommittedWaitsOnOneNodeAndFailsAcrossNodes(@TempDir Path directory) throws Exception {
        try (ServedEtcd etcd = ServedEtcd.in(directory);
                EtcdStore store = connect(etcd.endpoint());
                var node = new SqlEngine(store, List::of);
                var otherNode = new SqlEngine(store, List::of);
                SqlSession holder = readCommitted(node);
                SqlSession neighbour = readCommitted(node);
                SqlSession remote = readCommitted(otherNode)) {
            run(holder, "create table t (id int primary key, v int)");
            run(holder, "create table child (t int references t)");
            run(holder, "insert into t values (1, 0), (2, 0), (3, 0)");
            String increment = "update t set v = v + 1 where id = 1 returning v";

            run(holder, "begin");
            run(holder, increment);
            var waiting = new FutureTask<@Nullable Object>(() -> run(neighbour, increment));
            Thread.ofVirtual().start(waiting);
            while (node.sessions().all().stream().noneMatch(SessionActivity::isWaitingForLock)) {
                assertThat(waiting).isNotDone();
                LockSupport.parkNanos(100_000);
            }
            run(holder, "commit");
            assertThat(waiting.get()).isEqualTo(2);

            assertLaterCommitFails(remote, increment, holder, increment);
            assertThat(run(holder, "select v from t where id = 1")).isEqualTo(3);
            assertLaterCommitFails(remote, "select id from t for update", holder, "select id from t for update");
            assertLaterCommitFails(remote, "insert into t values (4, 0)", holder, "insert into t values (4, 1)");
            assertLaterCommitFails(remote, "insert into child values (2)", holder, "delete from t where id = 2");
            assertLaterCommitFails(remote, "delete from t where id = 3", holder, "insert into child values (3)");

            run(holder, "begin");
            run(holder, "insert into child values (1)");
            run(remote, increment);
            run(holder, "commit");
            assertThat(run(remote, "select count(*) from child join t on id = child.t"))
                    .isEqualTo(2L);

            for (int rows : List.of(200, Limits.MAX_COMMIT_WRITES + 1)) {
                assertFails(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        holder,
                        "insert into t select 10 + n from generate_series(1, " + rows + ") n");
            }
            run(holder, "insert into t select 10 + n, 0 from generate_series(1, 100) n");
            run(holder, "update t set v = -1 where id > 10");
            assertThat(run(remote, "select count(*) from t where v = -1")).isEqualTo(100L);
        }
    }

    private static SqlSession readCommitted(SqlEngine node) {
        SqlSession session = node.open(USER);
        run(session, "set default_transaction_isolation = 'read committed'");
        return session;
    }

    private static void assertLaterCommitFails(SqlSession earlier, String earlierSql, SqlSession later, String sql) {
        run(later, "begin");
        run(later, sql);
        run(earlier, earlierSql);
        assertFails(SqlState.SERIALIZATION_FAILURE, later, "commit");
    }

    private static void assertFails(SqlState state, SqlSession session, String sql) {
        assertThatExceptionOfType(SqlException.class)
                .isThrownBy(() -> run(session, sql))
                .returns(state, SqlException::state);
    }

    private static EtcdStore connect(String endpoint) throws IOException {
        return EtcdStore.connect(List.of(URI.create("http://" + endpoint)), /* tls= */ null, Duration.ofSeconds(30));
    }

    private static @Nullable Object run(SqlSession session, String sql) {
        try (SqlResult result = session.prepare(sql, List.of()).execute(List.of())) {
            return result.next() ? result.value(0) : null;
        }
    }
}
