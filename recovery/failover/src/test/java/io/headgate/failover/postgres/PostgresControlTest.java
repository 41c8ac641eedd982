package io.headgate.failover.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.failover.CommandHost.Script;
import io.headgate.failover.FencingPolicy.Server;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.TetheredProcess;
import io.headgate.failover.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the state that a fencing agent observes for a real server whose control file still marks it as a primary. */
@Tag("system-drill")
class PostgresControlTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** A standby asks its archive before it changes its control file. This one answers when the gate is there. */
    private static final String HELD = """
            exec "$2/postgres" -D "$1" -c "restore_command=: > $3.asked; until [ -e $3 ]; do sleep 0.05; done; false"
            """;

    private static final String ALONE = """
            exec "$2/postgres" --single -D "$1" -c archive_mode=off template1
            """;

    private static TetheredProcess start(PostgresServerSpec server, String script, Path gate) {
        var its = new Script(script, server.data().toString(), server.programs().toString(), gate.toString());
        return new TetheredProcess(server.machine().program("a server", its, PATIENCE));
    }

    @Test
    void onlyWhatMayServeClientsWritesIsAPrimary() throws Exception {
        try (PostgresPair pair = PostgresPair.start()) {
            PostgresServerSpec server = pair.server("east");
            var node = new PostgresNode("east", server);
            Path gate = pair.archive().resolve("gate");

            node.setSignal(/* isStandby= */ true);
            assertThat(node.look().server())
                    .as("the signal came after its start")
                    .isEqualTo(Server.PRIMARY);

            pair.crash("east");
            try (TetheredProcess _ = start(server, ALONE, gate)) {
                Waits.require(PATIENCE, () -> node.look().isRunning(), () -> "it does not recover: " + node.look());
                assertThat(node.look().server())
                        .as("it recovers without clients")
                        .isEqualTo(Server.DOWN);
            }

            node.setSignal(/* isStandby= */ true);
            try (TetheredProcess _ = start(server, HELD, gate)) {
                try {
                    Waits.require(PATIENCE, () -> Files.exists(Path.of(gate + ".asked")), () -> "it does not start");
                    PostgresControl starting = node.look();
                    assertThat(starting.state()).isEqualTo("shut down");
                    assertThat(starting.server())
                            .as("it starts with the signal")
                            .isEqualTo(Server.STANDBY);

                    node.setSignal(/* isStandby= */ false);
                    assertThat(node.look().server()).as("it starts without").isEqualTo(Server.PRIMARY);
                } finally {
                    Files.createFile(gate);
                    node.stop();
                }
            }
        }
    }
}
