package io.headgate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code headgate tail} against nodes that share a store. */
@Tag("system-console")
class FleetTailSystemTest {
    @TempDir
    Path directory;

    private record Edge(String name, int web, int admin, int gossip) {
        static Edge named(String name) {
            return new Edge(name, FreePorts.next(), FreePorts.next(), FreePorts.next());
        }
    }

    private final Edge first = Edge.named("edge-1");
    private final Edge second = Edge.named("edge-2");

    private RunningStore startStore() throws IOException {
        RunningStore store = RunningStore.in(directory.resolve("store"));
        Path file = Files.writeString(directory.resolve("front.yaml"), """
            listeners: { web: { bind: "127.0.0.1:1" } }
            hosts: { "*": { routes: [{ respond: { body: hello } }] } }
            """);
        assertThat(RunningStore.headgate("apply", file.toString(), "--endpoints", store.endpoint)
                        .exitCode())
                .isZero();
        return store;
    }

    private List<String> run(Edge edge, RunningStore store) throws IOException {
        Path file = Files.writeString(directory.resolve(edge.name + ".yaml"), """
            node: { name: %s, gossip: "127.0.0.1:%d" }
            store: { endpoints: ["%s"] }
            admin: { bind: "127.0.0.1:%d", %s }
            listeners: { web: { bind: "127.0.0.1:%d" } }
            """.formatted(
                        edge.name, edge.gossip, store.endpoint, edge.admin, ConsoleFleet.TOKENS, edge.web));
        return List.of(
                "run",
                file.toString(),
                "--workers",
                "1",
                "--data",
                directory.resolve(edge.name).toString());
    }

    private LiveCommand tail() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "admin");
        return LiveCommand.start("tail", "--admin", "127.0.0.1:" + first.admin, "--token-file", token.toString());
    }

    private static String get(int port, String path) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                    .header("Authorization", "Bearer read");
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    @Test
    void aTailFollowsANodeThatJoinsWorksWithoutTheStoreAndNamesANodeThatStops() throws Exception {
        RunningStore store = startStore();
        boolean isStoreUp = true;
        try (LiveCommand one = LiveCommand.start(run(first, store).toArray(String[]::new))) {
            one.await("ready: ");
            try (LiveCommand tail = tail()) {
                tail.await("Watching 1 node.");
                try (LiveCommand two = LiveCommand.start(run(second, store).toArray(String[]::new))) {
                    two.await("ready: ");
                    tail.await("Watching 2 nodes.");
                    isStoreUp = false;
                    store.close();
                    get(first.web, "/one");
                    get(second.web, "/two");
                    tail.await("/one");
                    tail.await("/two");
                    assertThat(tail.said())
                            .containsPattern("edge-1 127.0.0.1 200 .*/one")
                            .containsPattern("edge-2 127.0.0.1 200 .*/two");
                    assertThat(get(second.admin, "/metrics"))
                            .contains("headgate_tail_captures 1", "headgate_tail_viewers 0");
                }
                tail.await("Missing node edge-2: ");
            }
        } finally {
            if (isStoreUp) {
                store.close();
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void aTailContinuesAfterAHandoverAndEndsSoonAfterItsViewerDies() throws Exception {
        try (RunningStore store = startStore();
                var node = new NodeProcess(directory, Map.of(), run(first, store))) {
            node.await("ready: ");
            try (LiveCommand tail = tail()) {
                tail.await("Watching 1 node.");
                assertThat(node.handOver().exitCode()).isZero();
                tail.await("has started again");
                get(first.web, "/after");
                tail.await("/after");
            }
            Await.until("the capture ends", () -> get(first.admin, "/metrics").contains("headgate_tail_captures 0"));
            node.await("ended with the process");
            node.await("ended, no longer polled");
        }
    }
}
