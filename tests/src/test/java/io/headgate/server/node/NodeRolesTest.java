package io.headgate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.server.torture.StoreLoopback;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests two nodes that serve traffic and are store members, and a witness that is only a store member. They
 * authenticate one another by certificate.
 */
@Tag("system-fleet")
class NodeRolesTest {
    private static final List<String> NAMES = List.of("east-1", "west-1", "witness");
    private static final int WITNESS = 2;

    @TempDir
    Path folder;

    private final StoreLoopback ports = StoreLoopback.of(NAMES.size());
    private final StoreLoopback others = StoreLoopback.of(NAMES.size());
    private final List<LiveCommand> running = new ArrayList<>();

    @BeforeEach
    void certify() throws IOException {
        assertThat(RunningStore.headgate("certs", "init", folder.toString()).exitCode())
                .isZero();
        String cluster = String.join(
                ", ",
                NAMES.stream()
                        .map(name -> name + ": \"https://127.0.0.1:"
                                + ports.peer(NAMES.indexOf(name)).getPort() + '"')
                        .toList());
        for (int i = 0; i < NAMES.size(); i++) {
            String name = NAMES.get(i);
            assertThat(RunningStore.headgate("certs", "issue", folder.toString(), name, "127.0.0.1")
                            .exitCode())
                    .isZero();
            String member =
                    """
                    member:
                      client: "https://127.0.0.1:%d"
                      peer: "https://127.0.0.1:%d"
                      cluster: { %s }
                      ca: ca.pem
                      cert: %s.pem
                      key: %s.key
                    """.formatted(ports.client(i).getPort(), ports.peer(i).getPort(), cluster, name, name);
            String edge = """
                    node: { name: %s, site: %s }
                    store: {}
                    listeners: { web: { bind: "127.0.0.1:%d" } }
                    """.formatted(name, name.split("-", 2)[0], webPort(i));
            String witness = """
                    node: { name: witness }
                    admin: { bind: "127.0.0.1:%d" }
                    """.formatted(webPort(i));
            Files.writeString(folder.resolve(name + ".yaml"), (i == WITNESS ? witness : edge) + member);
        }
    }

    @AfterEach
    void stop() {
        running.forEach(LiveCommand::close);
    }

    private int webPort(int node) {
        return others.client(node).getPort();
    }

    private LiveCommand start(int node) {
        String name = NAMES.get(node);
        LiveCommand command = LiveCommand.start(
                "run",
                folder.resolve(name + ".yaml").toString(),
                "--workers",
                "1",
                "--data",
                folder.resolve(name).toString());
        running.add(command);
        return command;
    }

    private static String get(int port, String path) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private Run apply(int node, String body) throws IOException {
        Path file = Files.writeString(folder.resolve("front.yaml"), """
                sites: { east: {}, west: {} }
                listeners: { web: { bind: "127.0.0.1:1" } }
                hosts: { "*": { routes: [{ respond: { status: 200, body: "%s" } }] } }
                """.formatted(body));
        return RunningStore.headgate(
                "apply",
                file.toString(),
                "--endpoints",
                "127.0.0.1:" + ports.client(node).getPort(),
                "--cacert",
                folder.resolve("ca.pem").toString(),
                "--cert",
                folder.resolve("east-1.pem").toString(),
                "--key",
                folder.resolve("east-1.key").toString());
    }

    @Test
    void twoOfThreeNodesAreEnoughToChangeTheConfigurationAndOneToServeIt() throws Exception {
        LiveCommand east = start(0);
        LiveCommand west = start(1);
        LiveCommand witness = start(WITNESS);
        witness.await("ready: node witness, member of the store");
        east.await("no configuration yet");

        assertThat(apply(0, "first")).returns(0, Run::exitCode);
        east.await("ready:");
        west.await("ready:");
        assertThat(get(webPort(0), "/")).isEqualTo("first");
        assertThat(get(webPort(WITNESS), "/metrics")).contains("headgate_store_has_leader 1.0");

        witness.close();
        assertThat(apply(0, "second")).returns(0, Run::exitCode);
        assertThat(get(webPort(1), "/")).isEqualTo("second");

        east.close();
        // If a commit is in flight, the node asks for its outcome ten times, for five seconds each, before it gives up.
        Await.until(Duration.ofMinutes(2), west::said, () -> west.said().contains("is unavailable"));
        assertThat(get(webPort(1), "/")).isEqualTo("second");

        LiveCommand back = start(0);
        back.await("ready:");
        assertThat(apply(1, "third")).returns(0, Run::exitCode);
        // Who has just come back may not be listed yet, and then nobody waits for it.
        back.await("revision 3 is active");
        assertThat(get(webPort(0), "/")).isEqualTo("third");
    }
}
