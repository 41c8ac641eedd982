package io.headgate.server.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.model.AdminConfig.Token;
import io.headgate.node.sql.SqlListener;
import io.headgate.node.sql.SqlProblems;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.server.SelfSignedCertificate;
import io.headgate.server.testing.RunningNode;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.sql.session.SqlEngine;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queries the SQL listener that a configuration defines with {@code headgate sql}. */
final class SqlListenerTest {
    private static final String REST = """
            listeners: { web: { bind: "127.0.0.1:80" } }
            hosts: { "*": { routes: [{ respond: { body: ok } }] } }
            """;

    @TempDir
    private Path folder = Path.of("");

    private final EphemeralMember member = new EphemeralMember();
    private final EventLog events = new EventLog(InstantSource.system());
    private final SqlEngine engine = new SqlEngine(new MemberStore(member, Duration.ofSeconds(30)), List::of);
    private final SqlListener place = new SqlListener(
            "edge-1",
            _ -> false,
            () -> engine,
            new SqlProblems(null, /* keepsAllHistory= */ false, _ -> {}),
            events,
            new TaskSupervisor());

    @AfterEach
    void end() {
        place.close();
        member.close();
    }

    private String answer(String more) throws IOException {
        String address = "127.0.0.1:" + FreePorts.next();
        String yaml = "sql: { bind: \"" + address + "\"" + more + REST;
        place.prepare(RunningNode.read(yaml), new ProxySnapshot(1, List.of(), List.of()))
                .commit();
        return address;
    }

    private static Run ask(String address, String user, String... more) {
        List<String> arguments = new ArrayList<>(List.of("sql", "--timeout", "2m", "--endpoints", address, "-u", user));
        arguments.addAll(List.of(more));
        return RunningStore.headgate(arguments.toArray(String[]::new));
    }

    private String token(String name) throws IOException {
        return Files.writeString(folder.resolve(name), name + "-secret\n").toString();
    }

    @Test
    void theStatusHasThePrefixOfTheNodesPids() throws IOException {
        Run run = ask(answer(" }\n"), "ada", "-o", "csv", "-c", "select pg_backend_pid() >> 16 as prefix");

        assertThat(run.out().lines())
                .containsExactly(
                        "prefix",
                        Long.toString(Objects.requireNonNull(place.row()).pidPrefix()));
    }

    @Test
    void withoutTokensWhoeverIsOnThisMachineMayLook() throws IOException {
        String address = answer(" }\n");
        assertThat(ask(address, "ada", "-c", "select 1 as one, 'a,b' as two", "-c", "select null as none")
                        .out())
                .isEqualTo("ONE  TWO\n  1  a,b\n(1 row)\nNONE\n\n(1 row)\n");
        assertThat(ask(address, "ada", "-o", "csv", "-c", "select 1 as one, 'a,b' as two")
                        .out())
                .isEqualTo("one,two\n1,\"a,b\"\n");
        assertThat(ask(address, "ada", "-o", "json", "-c", "select 1.5 as one, true as two, null as three")
                        .out())
                .isEqualTo("{\"one\":1.5,\"two\":true,\"three\":null}\n");
        Run refused = ask(address, "ada", "-c", "create table t (a int)");
        assertThat(refused.err()).contains("may not change tables (42501)");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(ask(address, "ada", "-c", "select 1,\n  wrong").err()).startsWith("  wrong\n  ^\n");
        assertThat(Objects.requireNonNull(place.row()).refused()).isEqualTo(2);
    }

    @Test
    void aTokenIsGoodForItsOwnerAndWhatItsRoleAllows() throws IOException {
        String address = answer(" }\nadmin: { bind: \"127.0.0.1:9901\", tokens: { ada: { role: operate, sha256: "
                + Token.hash("ada-secret") + " }, bob: { role: read, sha256: " + Token.hash("bob-secret") + " } } }\n");
        assertThat(ask(address, "ada", "--token-file", token("ada"), "-c", "create table t (a int)")
                        .exitCode())
                .isZero();
        Run look = ask(address, "bob", "--token-file", token("bob"), "-c", "select * from t", "-c", "drop table t");
        assertThat(look.out()).endsWith("(0 rows)\n");
        assertThat(look.err()).contains("user \"bob\" may not change tables");
        assertThat(ask(address, "ada", "--token-file", token("bob"), "-c", "select 1")
                        .err())
                .contains("authentication failed for user \"ada\"");
        assertThat(events.since(0)).anyMatch(event -> event.kind() == NodeEvent.Kind.AUDIT);
    }

    @Test
    @Tag("slow")
    void aCertificateStandsForATokenOverTls() throws Exception {
        Path cert = folder.resolve("ada.pem");
        Path key = folder.resolve("ada.key");
        SelfSignedCertificate.write(cert, key, "ada", "127.0.0.1");
        String files = ", cert: " + cert + ", key: " + key;
        String address = answer(files + ", client-ca: " + cert + " }\n");
        String trust = cert.toString();
        Run shown = ask(address, "ada", "--cacert", trust, "--cert", trust, "--key", key.toString(), "-c", "select 1");
        assertThat(shown.out()).as(shown.err()).contains("(1 row)");
        assertThat(ask(address, "eve", "--cacert", trust, "--cert", trust, "--key", key.toString(), "-c", "select 1")
                        .err())
                .contains("authentication failed for user \"eve\"");
        assertThat(ask(address, "ada", "-c", "select 1").err()).contains("a client certificate for this name");
    }

    @Test
    @Tag("exhaustive")
    void aClientThatIdlesInATransactionDoesNotHoldUpALongDrain() throws Exception {
        String url = "jdbc:postgresql://" + answer(" }\n") + "/headgate?user=ada";
        try (Connection client = DriverManager.getConnection(url);
                Statement statement = client.createStatement()) {
            statement.execute("begin");

            assertThat(place.drain(Duration.ofDays(1))).isFalse();
        }
    }
}
