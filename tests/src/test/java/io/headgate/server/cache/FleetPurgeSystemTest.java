package io.headgate.server.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.AddressText;
import io.headgate.server.cache.PurgedSite.Edge;
import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.server.testing.ServedEtcd;
import io.headgate.testkit.Await;
import io.headgate.testkit.SilentRelay;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Purges two nodes that share a store, with the commands that operators use. */
@Tag("system-fleet")
class FleetPurgeSystemTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    private PurgedSite site;
    private Edge east;
    private Edge west;
    private String endpoint = "";

    @BeforeEach
    void startBackend() {
        site = new PurgedSite(directory);
        east = site.new Edge();
        west = site.new Edge();
    }

    @AfterEach
    void stopBackend() {
        site.close();
    }

    private RunningStore startStore(String more) throws IOException {
        var store = RunningStore.in(directory.resolve("store"));
        endpoint = store.endpoint;
        apply(site.routes() + more);
        return store;
    }

    private String front(String routes) throws IOException {
        return site.write("front.yaml", routes + """
                sites: { east: {}, west: {} }
                listeners: { web: { bind: "127.0.0.1:1" } }
                """);
    }

    private void apply(String routes) throws IOException {
        succeed("apply", front(routes), "--timeout", "30s");
    }

    private Run run(String... arguments) {
        return RunningStore.headgate(Stream.concat(Stream.of(arguments), Stream.of("--endpoints", endpoint))
                .toArray(String[]::new));
    }

    private void succeed(String... arguments) {
        Run run = run(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    private List<String> command(Edge edge, String store) throws IOException {
        String name = edge.equals(east) ? "east" : "west";
        return edge.run(site.write(name + ".yaml", edge.addresses() + """
                node: { name: %1$s-1, site: %1$s }
                store: { endpoints: ["%2$s"] }
                """.formatted(name, store)));
    }

    private LiveCommand start(Edge edge, String store) throws Exception {
        var node = LiveCommand.start(command(edge, store).toArray(String[]::new));
        node.await("ready:");
        return node;
    }

    /** A node's first read of the store purges everything, and on a slow machine may follow its first clients. */
    private void awaitBothNodes() throws Exception {
        Await.until("both nodes", () -> east.purge("--tag", "none").equals("purged on 2 of 2 nodes"));
    }

    private void purgeEachKind() throws Exception {
        awaitBothNodes();
        String[] targets = {"/page", "/img/a", "/x/tagged", "/kept"};
        assertThat(east.getAll(targets) + west.getAll(targets)).isEqualTo("11111111");
        site.edition.set(2);

        assertThat(east.purge("https://shop.test/page")).isEqualTo("purged on 2 of 2 nodes");
        assertThat(west.getAll(targets)).isEqualTo("2111");
        east.purge("--prefix", "shop.test/img");
        assertThat(west.getAll(targets)).isEqualTo("2211");
        west.purge("--tag", "tagged");
        assertThat(east.getAll(targets) + west.getAll(targets)).isEqualTo("22212221");
    }

    /** Both nodes receive purges at once, so their transactions conflict. */
    private void purgeConcurrently() throws Exception {
        List<Callable<String>> purges = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            String page = "/many/" + i;
            Edge receiver = i % 2 == 0 ? east : west;
            Edge other = i % 2 == 0 ? west : east;
            other.get(page);
            purges.add(() -> receiver.purge("shop.test" + page) + ": " + other.get(page));
        }
        site.edition.set(9);
        try (var clients = Executors.newFixedThreadPool(8)) {
            for (Future<String> result : clients.invokeAll(purges)) {
                assertThat(result.get()).isEqualTo("purged on 2 of 2 nodes: 9");
            }
        }
    }

    @Test
    void aNodeThatIsPartitionedOrStoppedIsPendingAndCatchesUp() throws Exception {
        try (var _ = startStore("");
                var relay = new SilentRelay(AddressText.parse(endpoint));
                var _ = start(east, endpoint)) {
            String relayed = "127.0.0.1:" + relay.port();
            try (var _ = start(west, relayed)) {
                purgeEachKind();
                site.edition.set(3);
                relay.silence();

                Run partial = east.tryPurge("shop.test/page", "--timeout", "1s");
                assertThat(partial.exitCode()).isEqualTo(1);
                assertThat(partial.out()).contains("purged on 1 of 2 nodes");
                assertThat(partial.err()).contains("pending: west-1 (");
                assertThat(east.get("/page") + west.get("/page")).isEqualTo("32");

                relay.reset();
                Await.until(TIMEOUT, () -> "the purge", () -> west.get("/page").equals("3"));
                awaitBothNodes();
                west.awaitFiles(4);
            }
            site.edition.set(4);
            assertThat(east.tryPurge("--tag", "tagged", "--timeout", "0s", "-o", "json")
                            .out())
                    .contains("\"node\" : \"west-1\"");

            var reachable = new CompletableFuture<Void>();
            relay.delayAllConnections(reachable);
            try (var _ = start(west, relayed)) {
                assertThat(west.get("/x/tagged")).isEqualTo("4");
                reachable.complete(null);
                awaitBothNodes();
                assertThat(west.get("/kept")).isEqualTo("1");
                purgeConcurrently();
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void withoutTheStoreANodePurgesOnlyItselfAndStillRestartsWithItsDiskTier() throws Exception {
        RunningStore store = startStore("");
        try (var _ = start(east, endpoint)) {
            east.purge("--tag", "none");
            east.getAll("/page", "/kept");
            east.awaitFiles(2);
            site.edition.set(2);
            store.close();

            Run alone = east.tryPurge("shop.test/page");
            assertThat(alone.exitCode()).isEqualTo(1);
            assertThat(alone.err()).contains("the fleet was not purged, only this node");
        }
        try (var _ = start(east, endpoint)) {
            Await.until(
                    TIMEOUT,
                    () -> "the first attempt",
                    () -> east.command("read", "status").out().contains("cache-purges"));
            assertThat(east.getAll("/page", "/kept")).isEqualTo("21");
        }
    }

    @Test
    @Tag("exhaustive")
    void aWaitForAPurgeWhoseEntryIsGoneGets409() throws Exception {
        try (var _ = startStore("");
                var _ = start(east, endpoint)) {
            String gone = purgeId();
            assertThat(awaitPurge(gone).statusCode()).isEqualTo(200);

            succeed("store", "del", "--prefix", "/headgate/cache/purges/");
            String kept = purgeId();

            HttpResponse<String> response = awaitPurge(gone);
            assertThat(response.statusCode()).isEqualTo(409);
            assertThat(response.body()).contains("Send the purge again");
            assertThat(awaitPurge(kept).statusCode()).isEqualTo(200);
        }
    }

    private String purgeId() throws IOException {
        return east.purge("--tag", "none", "-o", "json").replaceAll("(?s).*\"id\" : \"([^\"]+)\".*", "$1");
    }

    private HttpResponse<String> awaitPurge(String id) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + east.adminPort + "/v1/cache/purge/wait?id=" + id))
                .header("Authorization", "Bearer read");
        try (var http = HttpClient.newHttpClient()) {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    @Tag("exhaustive")
    void etcdCarriesPurgesToo() throws Exception {
        try (var etcd = ServedEtcd.in(directory)) {
            endpoint = etcd.endpoint();
            apply(site.routes());
            try (var _ = start(east, endpoint);
                    var _ = start(west, endpoint)) {
                purgeEachKind();
                purgeConcurrently();
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void aPurgeDuringAHandoverHoldsInBothProcesses() throws Exception {
        try (var _ = startStore("");
                var _ = start(east, endpoint);
                var node = new NodeProcess(directory, Map.of(), command(west, endpoint))) {
            node.await("ready:");
            awaitBothNodes();
            west.getAll("/page", "/kept");
            west.awaitFiles(2);

            var handover = CompletableFuture.supplyAsync(node::handOver);
            boolean isOver;
            do {
                isOver = handover.isDone();
                String edition = String.valueOf(site.edition.incrementAndGet());
                assertThat(east.purge("shop.test/page")).isEqualTo("purged on 2 of 2 nodes");
                assertThat(west.getAll("/page", "/page", "/page")).isEqualTo(edition.repeat(3));
            } while (!isOver);

            assertThat(handover.get().exitCode()).as(node.said()).isZero();
            assertThat(west.get("/kept")).isEqualTo("1");
        }
    }

    @Test
    @Tag("exhaustive")
    void theResponsesOfACandidateStayOnlyWhileItIsNotRolledBack() throws Exception {
        String policy = "rollout: { bake: 1h, sites: [east] }\n";
        try (var store = startStore(policy);
                var other = StubBackend.start(_ -> Reply.of(200, "x").header("Cache-Control", "max-age=3600"));
                var node = start(east, endpoint);
                var _ = start(west, endpoint)) {
            store.awaitServing("east-1", "west-1");
            awaitBothNodes();
            east.get("/stable");
            site.edition.set(2);

            stage(node, site.routes().replace(":" + site.backend.port(), ":" + other.port()) + policy, 1);
            assertThat(east.getAll("/stable", "/new")).isEqualTo("1x");
            succeed("rollout", "abort");
            node.await("this node serves the stable revision");
            assertThat(east.getAll("/stable", "/new")).isEqualTo("12");

            site.edition.set(3);
            stage(node, site.routes().replace("app: { ", "app: { policy: round-robin, ") + policy, 2);
            east.get("/promoted");
            site.edition.set(4);
            succeed("rollout", "promote", "--full");
            node.await("revision 2 is active");
            assertThat(east.getAll("/stable", "/new", "/promoted")).isEqualTo("123");

            succeed("rollback", "1", "--message", "the new policy is worse");
            assertThat(east.getAll("/stable", "/new", "/promoted")).isEqualTo("124");
        }
    }

    private void stage(LiveCommand node, String routes, int number) throws Exception {
        String file = front(routes);
        Thread.ofVirtual().start(() -> run("apply", file));
        Await.until(TIMEOUT, node::said, () -> node.said().split("this node serves the candidate", -1).length > number);
    }
}
