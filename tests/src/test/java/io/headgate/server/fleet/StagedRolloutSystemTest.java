package io.headgate.server.fleet;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rolls a harmful change out to two nodes, with the commands that operators use. */
@Tag("system-fleet")
class StagedRolloutSystemTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    private String endpoint = "";

    private record Edge(LiveCommand command, int port) implements AutoCloseable {
        /** Returns the body of the response. */
        String get(String path) throws IOException {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout((int) TIMEOUT.toMillis());
                socket.getOutputStream()
                        .write(("GET " + path + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
                                .getBytes(US_ASCII));
                String response = new String(socket.getInputStream().readAllBytes(), US_ASCII);
                return response.substring(response.lastIndexOf('\n') + 1);
            }
        }

        @Override
        public void close() {
            command.close();
        }
    }

    @Test
    void aHarmfulChangeIsRolledBackWithEvidenceAndADrainDoesNotWaitForIt() throws Exception {
        try (var store = RunningStore.in(directory.resolve("store"));
                var kept = backend("kept");
                var drained = backend("drained");
                var east = edge(store, "east");
                var west = edge(store, "west")) {
            endpoint = store.endpoint;
            String front = front(kept, drained);
            succeed("apply", write("front.yaml", front));
            east.command.await("ready:");
            west.command.await("ready:");
            store.awaitServing("east-1", "west-1");

            String harmful = write("harmful.yaml", front.replace("/v1", "/v2"));
            var apply = new FutureTask<>(() -> run("apply", harmful));
            Thread.ofVirtual().start(apply);
            Await.until(TIMEOUT, east.command::said, () -> apply.isDone() || failsOnlyAtEast(east, west));

            // Without requests to the broken route there is no evidence, so the rollout stays in its first stage.
            succeed("drain", "endpoint", "app", "127.0.0.1:" + drained.port());
            assertOnlyKeptServes(east, west);
            assertThat(succeed("rollout", "status")).contains("rollout 1: stage 1 of 2, node east-1");
            assertThat(failsOnlyAtEast(east, west)).isTrue();

            Await.until(TIMEOUT, east.command::said, () -> !failsOnlyAtEast(east, west));
            Run rolledBack = apply.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(rolledBack.exitCode()).as(rolledBack.err()).isEqualTo(1);
            assertThat(rolledBack.err())
                    .contains("rollout 1 is rolled back in stage 1 of 2", "no node serves the change")
                    .containsPattern(
                            "east-1: route api .*: 5xx: requests [1-9]\\d* of \\d+ .*not on the stable west-1");
            assertThat(east.get("/api")).isEqualTo("kept");
            assertOnlyKeptServes(east, west);
        }
    }

    /** Returns a configuration whose bake time outlasts the test, so that only a gate can end the rollout. */
    private static String front(StubBackend first, StubBackend second) {
        return """
                rollout: { bake: 1h, sites: [east] }
                sites: { east: {}, west: {} }
                listeners: { web: { bind: "127.0.0.1:1" } }
                hosts:
                  "*":
                    routes:
                      - { name: api, match: { path: /api }, pool: app, rewrite: { prefix: /v1 } }
                      - { name: pages, pool: app }
                pools: { app: { policy: round-robin, endpoints: ["127.0.0.1:%d", "127.0.0.1:%d"] } }
                """.formatted(first.port(), second.port());
    }

    private static boolean failsOnlyAtEast(Edge east, Edge west) throws IOException {
        assertThat(west.get("/api")).isIn("kept", "drained");
        return east.get("/api").equals("no such version");
    }

    private static void assertOnlyKeptServes(Edge... edges) throws IOException {
        for (Edge edge : edges) {
            assertThat(List.of(edge.get("/"), edge.get("/"), edge.get("/"))).containsOnly("kept");
        }
    }

    private static StubBackend backend(String name) {
        return StubBackend.start(
                request -> request.path().startsWith("/v2") ? Reply.of(501, "no such version") : Reply.of(200, name));
    }

    private Edge edge(RunningStore store, String site) throws IOException {
        int port = FreePorts.next();
        String file = write(site + ".yaml", """
                node: { name: %1$s-1, site: %1$s, gossip: "127.0.0.1:%2$d" }
                store: { endpoints: ["%3$s"] }
                listeners: { web: { bind: "127.0.0.1:%4$d" } }
                """.formatted(site, FreePorts.next(), store.endpoint, port));
        String data = directory.resolve(site + "-data").toString();
        return new Edge(LiveCommand.start("run", file, "--workers", "1", "--data", data), port);
    }

    private String write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private Run run(String... arguments) {
        return RunningStore.headgate(Stream.concat(Stream.of(arguments), Stream.of("--endpoints", endpoint))
                .toArray(String[]::new));
    }

    private String succeed(String... arguments) {
        Run run = run(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }
}
