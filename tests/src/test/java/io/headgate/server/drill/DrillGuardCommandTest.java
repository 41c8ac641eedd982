package io.headgate.server.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system-drill")
class DrillGuardCommandTest {
    @Test
    void anAgentWithoutAPlanNamesWhatItsServerLacks(@TempDir Path data) throws Exception {
        assertThat(rejection(data, "")).contains("require --lease");
        assertThat(rejection(data, " --lease 1s")).contains("--lease", "2s..10m");
        assertThat(rejection(data, " --lease 10s")).contains("PG_VERSION", "instead of a plan");
        Files.writeString(data.resolve("PG_VERSION"), "999\n");
        assertThat(rejection(data, " --lease 10s")).contains("/usr/lib/postgresql/999/bin/pg_ctl", "--programs");
        Files.createFile(data.resolve("pg_ctl"));
        assertThat(rejection(data, " --lease 10s --programs " + data)).contains("postgresql.conf", "--configuration");
    }

    private static String rejection(Path data, String options) {
        String line = "drill guard " + data + " orders east --endpoints 127.0.0.1:" + FreePorts.next() + options;
        RunningStore.Run run = RunningStore.headgate(line.split(" ", -1));
        assertThat(run.exitCode()).as(run.err()).isEqualTo(2);
        return run.err();
    }

    @Test
    void anAgentThatStartsBeforeTheStoreWaitsForIt(@TempDir Path directory) throws Exception {
        Path plan = Files.writeString(directory.resolve("plan.yaml"), """
        from: east
        to: west
        stores:
          orders:
            postgres:
              guard: 10s
              login: { user: postgres }
              servers:
                east: { host: 127.0.0.1, port: 1, data: %1$s/east }
                west: { host: 127.0.0.1, port: 2, data: %1$s/west }
        steps: { fence: { fence: orders }, promote: { promote: orders } }
        """.formatted(directory));
        String endpoint = "127.0.0.1:" + FreePorts.next();
        try (var agent = new NodeProcess(
                directory,
                Map.of(),
                List.of(
                        "drill",
                        "guard",
                        plan.toString(),
                        "orders",
                        "east",
                        "--timeout",
                        "1s",
                        "--endpoints",
                        endpoint))) {
            Await.until(
                    Duration.ofMinutes(3),
                    agent::said,
                    () -> agent.said().contains("waiting for the store")
                            || !agent.now().isAlive());
            assertThat(agent.now().isAlive()).as(agent.said()).isTrue();

            try (var _ = LiveCommand.start(
                    "store",
                    "serve",
                    "--data",
                    directory.resolve("store").toString(),
                    "--listen-client",
                    "http://" + endpoint,
                    "--listen-peer",
                    "http://127.0.0.1:" + FreePorts.next())) {
                Await.until(
                        Duration.ofMinutes(3),
                        agent::said,
                        () -> RunningStore.headgate(
                                        "store",
                                        "get",
                                        "/headgate/datastore/orders/agent/east",
                                        "--endpoints",
                                        endpoint)
                                .out()
                                .contains("running"));
            }
        }
    }
}
