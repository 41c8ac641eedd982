package io.headgate.server.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.model.AdminConfig.Token;
import io.headgate.etcd.EtcdStore;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.store.Bytes;
import io.headgate.store.LeaseHold;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Updates and deletes a million indexed rows on a node with a heap of 256 MiB, which serves others meanwhile. */
@Tag("system-sql")
@Tag("exhaustive")
final class MillionRowsTest {
    private static final int ROWS = 1_000_000;
    private static final String TOKEN = "ada-token";
    private static final Bytes LEASED = Bytes.of("leased");

    /** Reads both ends of the table and of its index in one snapshot. */
    private static final String ENDS = """
            select concat_ws(' ', 'ends', (select v from t where id = 1), (select v from t where id = 1000000),
                (select id from t where v = 2), (select id from t where v = 1000000))""";

    @TempDir
    private Path directory = Path.of("");

    private final String storeAddress = "127.0.0.1:" + FreePorts.next();
    private final String sqlAddress = "127.0.0.1:" + FreePorts.next();
    private final int webPort = FreePorts.next();
    private int applied;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void updateAndDeleteAreAtomicWhileLeasesAndApplyKeepWorking() throws Exception {
        try (NodeProcess node = start()) {
            Await.until(Duration.ofMinutes(3), node::said, () -> !node.now().isAlive() || apply().exitCode() == 0);
            assertThat(node.now().isAlive()).as(node.said()).isTrue();
            node.await("ready: ");
            try (EtcdStore store = EtcdStore.connect(
                            List.of(URI.create("http://" + storeAddress)), /* tls= */ null, Duration.ofSeconds(60));
                    LeaseHold lease = store.lease(Duration.ofSeconds(10));
                    Connection connection = connect();
                    Statement sql = connection.createStatement()) {
                store.put(LEASED, Bytes.EMPTY, lease.id());
                sql.execute("create table t (id int primary key, v int, note text)");
                sql.execute("create index on t (v)");
                sql.execute("insert into t select i, i, 'row ' || i from generate_series(1, " + ROWS + ") i");

                change(sql, "update t set v = v + 1", "ends 1 1000000 2 1000000", "ends 2 1000001 1 999999");
                assertThat(query(sql, "select sum(v - id) from t")).isEqualTo("" + ROWS);
                assertThat(query(sql, "select count(*) from t where v > 1")).isEqualTo("" + ROWS);

                // The store frees the versions of the update while the deletion runs.
                store.compact(store.put(Bytes.of("compacted"), Bytes.EMPTY));
                sql.execute("set default_transaction_isolation = 'read committed'");
                change(sql, "delete from t", "ends 2 1000001 1 999999", "ends");
                assertThat(query(sql, "select count(*) from t")).isEqualTo("0");
                assertThat(query(sql, "select count(*) from t where v > 1")).isEqualTo("0");
                assertThat(store.get(LEASED)).isPresent();
            }
        }
    }

    private NodeProcess start() throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), """
                node: { name: n1 }
                member: { client: "http://%s", peer: "http://127.0.0.1:%d" }
                store: {}
                admin: { bind: "127.0.0.1:%d", tokens: { ada: { role: admin, sha256: "%s" } } }
                sql: { bind: "%s" }
                """.formatted(
                        storeAddress, FreePorts.next(), FreePorts.next(), Token.hash(TOKEN), sqlAddress));
        // These options override those of the command line, which leave out the C2 compiler.
        return new NodeProcess(
                directory,
                Map.of("_JAVA_OPTIONS", "-Xmx256m -XX:TieredStopAtLevel=4"),
                List.of("run", file.toString(), "--workers", "1", "--data", "" + directory.resolve("data")));
    }

    private RunningStore.Run apply() throws IOException {
        Path file = Files.writeString(directory.resolve("front.yaml"), """
                listeners: { web: { bind: "127.0.0.1:%d" } }
                hosts: { "*": { routes: [{ respond: { body: "version %d" } }] } }
                """.formatted(webPort, applied++));
        return RunningStore.headgate("apply", "--endpoints", storeAddress, "--wait", "0s", file.toString());
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://" + sqlAddress + "/headgate", "ada", TOKEN);
    }

    /** Runs a statement on all rows, and meanwhile applies configurations and reads the table. */
    private void change(Statement sql, String statement, String before, String after) throws Exception {
        var seen = new ArrayList<String>();
        try (ExecutorService thread = Executors.newSingleThreadExecutor();
                Connection connection = connect();
                Statement reader = connection.createStatement()) {
            seen.add(query(reader, ENDS));
            Future<Integer> changed = thread.submit(() -> sql.executeUpdate(statement));
            do {
                RunningStore.Run run = apply();
                assertThat(run.exitCode()).as(run.err()).isZero();
                String ends = query(reader, ENDS);
                if (!ends.equals(seen.getLast())) {
                    seen.add(ends);
                }
            } while (!endsSoon(changed));
            assertThat(changed.get()).isEqualTo(ROWS);
        }
        assertThat(seen).isIn(List.of(before), List.of(before, after));
        assertThat(query(sql, ENDS)).isEqualTo(after);
    }

    private static boolean endsSoon(Future<?> work) throws Exception {
        try {
            work.get(2, TimeUnit.SECONDS);
            return true;
        } catch (TimeoutException _) {
            return false;
        }
    }

    private static String query(Statement sql, String query) throws SQLException {
        try (ResultSet result = sql.executeQuery(query)) {
            assertThat(result.next()).isTrue();
            return result.getString(1);
        }
    }
}
