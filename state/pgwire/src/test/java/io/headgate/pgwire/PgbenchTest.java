package io.headgate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.pgwire.PgAuthenticator.AuthResult;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlUser;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the unchanged {@code pgbench}: its bulk load, and its default transactions with retries. */
@Tag("exhaustive")
final class PgbenchTest {
    private static final String PGBENCH = "/usr/lib/postgresql/15/bin/pgbench";
    private static final SqlUser USER = new SqlUser("bob", /* mayWrite= */ true, /* mayReadAll= */ true);

    @Test
    void conflictingTransactionsAreRetriedAndKeepTheBalances() throws IOException, InterruptedException {
        try (var member = new EphemeralMember();
                var engine = new SqlEngine(new MemberStore(member, Duration.ofSeconds(30)), List::of);
                var server = new PgWireServer(
                        new ServerSocket(0, 50, InetAddress.getLoopbackAddress()),
                        new PgWireServer.Settings(10, /* tls= */ null, /* acceptsCertificates= */ false),
                        _ -> new AuthResult.Admitted(client -> engine.open(USER, client)),
                        /* node= */ 1,
                        _ -> {})) {
            var environment = Map.of(
                    "PGHOST", "127.0.0.1",
                    "PGPORT", Integer.toString(server.address().getPort()),
                    "PGUSER", USER.name());
            ProgramResult load = ProgramResult.of(PGBENCH, environment, "", PGBENCH, "-i", "-q");
            assertThat(load.exit()).as(load.err()).isZero();

            for (String protocol : List.of("simple", "prepared")) {
                ProgramResult run = ProgramResult.of(
                        PGBENCH, environment, "", PGBENCH, "-n", "-M", protocol, "-c4", "-t25", "--max-tries=1000");
                assertThat(run.out()).as(run.err()).contains("actually processed: 100/100");
            }

            ProgramResult totals = ProgramResult.of("psql", environment, """
                    select count(*), sum(delta) = all (array[
                        (select sum(abalance) from pgbench_accounts),
                        (select sum(tbalance) from pgbench_tellers),
                        (select sum(bbalance) from pgbench_branches)])
                    from pgbench_history
                    """, "psql", "-XAt");
            assertThat(totals.out()).as(totals.err()).isEqualTo("200|t\n");
        }
    }
}
