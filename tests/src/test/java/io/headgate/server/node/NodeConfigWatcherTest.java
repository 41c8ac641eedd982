package io.headgate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.model.AdminConfig;
import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.torture.StoreLoopback;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests edits to a node's own configuration file while the node runs. Each token is the name of its owner. */
@Tag("system-fleet")
class NodeConfigWatcherTest {
    @TempDir
    Path folder;

    private final StoreLoopback ports = StoreLoopback.of(3);

    /** Closed in the reverse order. */
    private final List<AutoCloseable> running = new ArrayList<>();

    private final HttpClient client = HttpClient.newHttpClient();

    @AfterEach
    void stop() throws Exception {
        client.close();
        for (AutoCloseable each : running.reversed()) {
            each.close();
        }
    }

    private void write(String node, String... tokens) throws IOException {
        Path next = Files.writeString(
                folder.resolve("next"),
                node + "\nadmin: { bind: \"" + address(0) + "\", tokens: { "
                        + Arrays.stream(tokens)
                                .map(token -> token + ": { role: read, sha256: " + AdminConfig.Token.hash(token) + " }")
                                .collect(Collectors.joining(", "))
                        + " } }\n");
        Files.move(next, folder.resolve("node.yaml"), StandardCopyOption.REPLACE_EXISTING);
    }

    private String address(int port) {
        return "127.0.0.1:" + ports.client(port).getPort();
    }

    private LiveCommand start() {
        LiveCommand node = LiveCommand.start(
                "run",
                folder.resolve("node.yaml").toString(),
                "--workers",
                "1",
                "--data",
                folder.resolve("data").toString());
        running.add(node);
        return node;
    }

    private int ask(String token) throws IOException, InterruptedException {
        return metrics(token).statusCode();
    }

    private HttpResponse<String> metrics(String token) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address(0) + "/metrics"))
                .header("Authorization", "Bearer " + token)
                .build();
        return client.send(request, BodyHandlers.ofString());
    }

    private void isGone(LiveCommand node, String token, String left) throws Exception {
        node.await("admin: accepted admin tokens: " + left + "\n");
        assertThat(ask(token)).isEqualTo(401);
    }

    /** Before there is a configuration, while it serves one, and while it refuses one that others have made. */
    @Test
    void aTokenThatIsTakenOutIsGoneWhateverBecomesOfTheSharedConfiguration() throws Exception {
        RunningStore store = RunningStore.in(folder.resolve("store"));
        running.add(store);
        String edge = "node: { name: edge-1 }\nstore: { endpoints: [\"" + store.endpoint + "\"] }\n"
                + "listeners: { web: { bind: \"" + address(1) + "\" } }";
        write(edge, "a", "b", "c", "d");
        LiveCommand node = start();
        // The node reaches the store and opens its admin listener on different threads, in either order.
        node.await("no configuration yet");
        node.await("admin: http://" + address(0));
        assertThat(ask("a")).isEqualTo(200);

        write(edge, "b", "c", "d");
        isGone(node, "a", "b (read), c (read), d (read)");
        apply(store, "");
        node.await("ready:");

        write(edge, "c", "d");
        isGone(node, "b", "c (read), d (read)");

        apply(
                store,
                ", tls: { bind: \"127.0.0.1:2\", protocol: https, certificates: [{ cert: no.pem, key: no.key }] }");
        node.await("rejected: ");
        write(edge.replace("edge-1", "edge-2"), "d");
        isGone(node, "c", "d (read)");
        assertThat(ask("d")).isEqualTo(200);
        node.await("node.yaml: changes to node.name take effect only after a restart");
    }

    private void apply(RunningStore store, String more) throws IOException {
        Path front = Files.writeString(folder.resolve("front.yaml"), """
                listeners: { web: { bind: "127.0.0.1:1" }%s }
                hosts: { "*": { routes: [{ respond: { status: 200 } }] } }
                """.formatted(more));
        assertThat(RunningStore.headgate("apply", front.toString(), "--wait", "0s", "--endpoints", store.endpoint)
                        .out())
                .startsWith("revision ");
    }

    @Test
    void aMemberMakesBackupsAndKeepsTheirDirectoryProtectedUntilItRestarts() throws Exception {
        String member = """
                node: { name: a, expose: www }
                member: { client: "http://%s", peer: "http://127.0.0.1:%d", backups: { interval: 1h, directory: www } }
                store: {}
                """.formatted(address(1), ports.peer(1).getPort());
        write(member, "a");
        LiveCommand node = start();
        node.await("was verified and saved in " + folder.resolve("www"));
        node.await("admin: http://" + address(0));
        assertThat(metrics("a").body()).containsOnlyOnce("\nheadgate_backup_verified_timestamp_seconds ");

        write(member.replace("directory: www", "directory: elsewhere"), "a", "b");
        node.await("node.yaml: changes to member.backups take effect only after a restart");
        node.await("admin: accepted admin tokens: a (read), b (read)");
        Path front = Files.writeString(folder.resolve("front.yaml"), """
                listeners: { web: { bind: "%s" } }
                hosts: { "*": { routes: [{ files: www }] } }
                """.formatted(address(2)));
        RunningStore.headgate("apply", front.toString(), "--wait", "0s", "--endpoints", address(1));
        node.await("would let clients download the backups");
    }

    @Test
    void aWitnessReadsItsFileAgainToo() throws Exception {
        String witness = "node: { name: witness }\nmember: { client: \"http://" + address(1)
                + "\", peer: \"http://127.0.0.1:" + ports.peer(1).getPort() + "\" }";
        write(witness, "a", "b");
        LiveCommand node = start();
        node.await("ready: node witness, member of the store");
        assertThat(ask("a")).isEqualTo(200);

        write(witness, "b");
        isGone(node, "a", "b (read)");
        node.await("applied: revision 2 is active");
        write(witness + "\npools: {}", "a", "b");
        node.await("node.yaml: not applied; revision 2 remains active");
        assertThat(ask("a")).isEqualTo(401);
        assertThat(ask("b")).isEqualTo(200);
    }

    @Test
    @Tag("exhaustive")
    void theSignalOfALogRotationDoesNotEndAWitness() throws Exception {
        String witness = "node: { name: witness }\nmember: { client: \"http://" + address(1)
                + "\", peer: \"http://127.0.0.1:" + ports.peer(1).getPort() + "\" }";
        write(witness, "a");
        List<String> arguments = List.of(
                "run",
                folder.resolve("node.yaml").toString(),
                "--data",
                folder.resolve("data").toString());
        try (var node = new NodeProcess(folder, Map.of(), arguments)) {
            node.await("ready: node witness, member of the store");

            assertThat(new ProcessBuilder("sh", "-c", "kill -USR1 " + node.now().pid())
                            .start()
                            .waitFor())
                    .isZero();

            write(witness, "b");
            node.await("applied: revision 2 is active");
            assertThat(ask("b")).isEqualTo(200);
        }
    }

    @Test
    void aRejectedNodeFileStaysRejectedUntilItIsAccepted() throws Exception {
        RunningStore store = RunningStore.in(folder.resolve("store"));
        running.add(store);
        String edge = "node: { name: edge-1 }\nstore: { endpoints: [\"" + store.endpoint + "\"] }\n"
                + "listeners: { web: { bind: \"" + address(1) + "\" } }";
        write(edge, "a");
        apply(store, "");
        LiveCommand node = start();
        node.await("ready:");
        write(edge + "\nunknown: 1", "a");
        node.await("node.yaml: not applied");

        apply(store, ", more: { bind: \"127.0.0.1:" + ports.peer(0).getPort() + "\" }");
        assertThat(RunningStore.headgate("wait", "--endpoints", store.endpoint).exitCode())
                .isZero();
        assertThat(metrics("a").body()).contains("\nheadgate_config_refused 1");

        write(edge, "a");
        Await.until("an accepted file", () -> metrics("a").body().contains("\nheadgate_config_refused 0"));
    }
}
