package io.headgate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.pgwire.PgAuthenticator.AuthResult;
import io.headgate.pgwire.PgWireServer.Settings;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlUser;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs unchanged Python drivers and ORMs against a listener. Each script checks its own results, and also passes on an
 * empty database of PostgreSQL 15, which the {@code PG*} environment variables select.
 */
@Tag("system-sql")
final class PythonClientsTest {
    private static final String PACKAGES = "/usr/lib/python3/dist-packages/";
    private static final String SCRIPTS = "src/test/resources/io/headgate/pgwire/python/";

    @Test
    void psycopgCreatesMigratesWritesQueriesAndIntrospects() throws IOException, InterruptedException {
        run("psycopg");
    }

    @ParameterizedTest
    @ValueSource(strings = {"asyncpg", "django", "sqlalchemy"})
    @Tag("exhaustive")
    void aClientCreatesMigratesWritesQueriesAndIntrospects(String client) throws IOException, InterruptedException {
        Counterparts.require(PACKAGES + "psycopg2", PACKAGES + "alembic");
        run(client);
    }

    private static void run(String client) throws IOException, InterruptedException {
        try (var member = new EphemeralMember();
                PgWireServer server = serve(new SqlEngine(new MemberStore(member, Duration.ofSeconds(30)), List::of))) {
            var environment = Map.of(
                    "PGHOST", "127.0.0.1",
                    "PGPORT", Integer.toString(server.address().getPort()),
                    "PGUSER", "bob",
                    "PGDATABASE", "headgate");
            ProgramResult result = ProgramResult.of(
                    PACKAGES + client, environment, "", "/usr/bin/python3", SCRIPTS + "use_" + client + ".py");
            assertThat(result.err()).isEmpty();
            assertThat(result.out()).isEqualTo("done\n");
        }
    }

    private static PgWireServer serve(SqlEngine engine) throws IOException {
        return new PgWireServer(
                new ServerSocket(0, 50, InetAddress.getLoopbackAddress()),
                new Settings(10, null, false),
                login -> new AuthResult.Admitted(client -> engine.open(new SqlUser(login.user(), true, true), client)),
                /* node= */ 1,
                _ -> {});
    }
}
