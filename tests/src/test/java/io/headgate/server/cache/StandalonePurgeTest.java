package io.headgate.server.cache;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.cache.PurgedSite.Edge;
import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Purges a node that runs from a file, with the command. */
@Tag("system-node")
class StandalonePurgeTest {
    @TempDir
    Path directory;

    private PurgedSite site;
    private Edge edge;

    @BeforeEach
    void startBackend() {
        site = new PurgedSite(directory);
        edge = site.new Edge();
    }

    @AfterEach
    void stopBackend() {
        site.close();
    }

    private LiveCommand start(String routes) throws Exception {
        return start(edge.addresses(), routes);
    }

    private LiveCommand start(String addresses, String routes) throws Exception {
        var node = LiveCommand.start(
                edge.run(site.write("front.yaml", addresses + routes)).toArray(String[]::new));
        node.await("ready:");
        return node;
    }

    @Test
    void aPurgeCoversWhatItNamesAndOutlastsARestart() throws Exception {
        String[] targets = {"/gr%C3%B6%C3%9Fe%201", "/p?id=1&utm_a=1", "/p?id=2", "/img/a", "/x/tagged", "/kept"};
        try (var _ = start(site.routes())) {
            assertThat(edge.getAll(targets)).isEqualTo("111111");
            edge.awaitFiles(targets.length);
            site.edition.set(2);

            assertThat(edge.purge("HTTPS://SHOP.test/größe 1", "shop.test/p?utm_b=2&id=1"))
                    .isEqualTo("purged");
            assertThat(edge.getAll(targets)).isEqualTo("221111");
            edge.purge("--prefix", "shop.test/img/", "--tag", "tagged");
        }
        site.edition.set(3);
        try (var _ = start(site.routes())) {
            assertThat(edge.getAll("/p?id=2", "/img/a", "/x/tagged", "/kept")).isEqualTo("1331");
            site.edition.set(4);
            edge.purge("--all");
            assertThat(edge.getAll(targets)).isEqualTo("444444");
        }
    }

    @Test
    void onlyAnOperatorMayPurgeAndTheLogShowsWhoPurgedWhat() throws Exception {
        try (var node = start(site.routes())) {
            edge.get("/a");
            site.edition.set(2);

            Run denied = edge.command("read", "cache", "purge", "--all");
            assertThat(denied.exitCode()).isEqualTo(1);
            assertThat(denied.err()).contains("has the role read");
            assertThat(edge.get("/a")).isEqualTo("1");

            edge.purge("shop.test/a?key=secret", "--tag", "t");
            node.await("cms from 127.0.0.1: purge shop.test/a?key=...: done");
            assertThat(node.said()).contains("purge tag \"t\": done").doesNotContain("key=secret");
        }
    }

    @Test
    void mistakesAreReportedAndALongFileIsSentInParts() throws Exception {
        try (var node = start(site.routes())) {
            Run typo = edge.tryPurge("shpo.test/a", "shop.test/img/*", "-o", "json");
            assertThat(typo.exitCode()).isZero();
            assertThat(typo.err()).contains("No route of the host shpo.test has a cache", "is no wildcard");
            assertThat(typo.out()).contains("\"pending\" : [ ]", "shpo.test");
            assertThat(edge.tryPurge().exitCode()).isEqualTo(2);
            assertThat(edge.tryPurge("--file", site.write("bad", "shop.test/a\n/b\n"))
                            .err())
                    .contains("bad:2: URL \"/b\"");

            edge.getAll("/0", "/2499", "/2500");
            site.edition.set(2);
            String urls = IntStream.range(0, 2_500)
                    .mapToObj(i -> "shop.test/" + i)
                    .collect(Collectors.joining("\r\n", "# changed pages\r\n", "\r\n\r\n"));
            edge.purge(
                    "--file",
                    Files.writeString(directory.resolve("urls"), urls, UTF_16).toString());
            assertThat(edge.getAll("/0", "/2499", "/2500")).isEqualTo("221");

            site.write("front.yaml", edge.addresses() + site.routes().replaceAll(", cache: \\{.*?}", ""));
            node.await("revision 2");
            Await.until(
                    "the refusal", () -> edge.tryPurge("--all").err().contains("no route on this node has a cache"));
        }
    }

    /** Each purge that succeeds must hold in whichever process gets the next requests. */
    @Test
    void aPurgeDuringAHandoverHoldsInBothProcesses() throws Exception {
        String file = site.write("front.yaml", edge.addresses() + site.routes());
        try (var node = new NodeProcess(directory, Map.of(), edge.run(file))) {
            node.await("ready:");
            edge.getAll("/page", "/kept");
            edge.awaitFiles(2);

            var handover = CompletableFuture.supplyAsync(node::handOver);
            boolean isOver;
            do {
                isOver = handover.isDone();
                String edition = String.valueOf(site.edition.incrementAndGet());
                edge.purge("shop.test/page");
                assertThat(edge.getAll("/page", "/page", "/page")).isEqualTo(edition.repeat(3));
            } while (!isOver);

            assertThat(handover.get().exitCode()).as(node.said()).isZero();
            assertThat(edge.get("/kept")).isEqualTo("1");
        }
    }

    @Test
    @Tag("exhaustive")
    void theResponsesOfAFileOnProbationStayOnlyIfItIsAccepted() throws Exception {
        String stable = site.routes() + "rollout: { bake: 1h }\n";
        String addresses = edge.addresses().replace("role: operate", "role: admin");
        try (var node = start(addresses, stable)) {
            edge.get("/stable");
            for (String end : new String[] {"promote", "abort"}) {
                int edition = site.edition.incrementAndGet();
                String pool = "app: { timeouts: { connect: " + edition + "s }, ";
                site.write("front.yaml", addresses + stable.replace("app: { ", pool));
                Await.until(
                        Duration.ofMinutes(3),
                        node::said,
                        () -> node.said().split("is on probation", -1).length == edition);
                edge.get("/" + end);
                Run ended = edge.command("operate", "rollout", end);
                assertThat(ended.exitCode()).as(ended.err()).isZero();
            }
            site.edition.set(4);

            assertThat(edge.getAll("/stable", "/promote", "/abort")).isEqualTo("124");
        }
    }
}
