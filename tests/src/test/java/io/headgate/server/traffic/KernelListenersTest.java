package io.headgate.server.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.QuickJava;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.torture.StoreMemberProcess;
import io.headgate.server.torture.StorePrograms;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code headgate run} with a listener that the kernel forwards, in its own network namespace, where the node is
 * its own endpoint. Requires root; the test is skipped without permission to create a namespace.
 */
@Tag("system-kernel")
final class KernelListenersTest {
    private static final String FRONT = """
        admin: { bind: "127.0.0.1:9901" }
        listeners:
          api: { bind: "127.0.0.1:9000" }
          front: { bind: "127.0.0.1:8000", protocol: tcp, data-plane: nat, pool: api }
        hosts: { "*": { routes: [{ name: hello, respond: { status: 200, body: hello } }] } }
        pools: { api: { policy: maglev, endpoints: ["127.0.0.1:9000"] } }
        """;

    private static final String WITHOUT_KERNEL = FRONT.replaceFirst("  front: .*\n", "");

    private final String namespace = "hgk" + ProcessHandle.current().pid() + "x0-node";

    @TempDir
    private Path folder = Path.of("");

    private StoreMemberProcess node = new StoreMemberProcess("node", List.of(), Path.of(""));
    private Path file = Path.of("");

    @BeforeEach
    void prepare() throws IOException {
        Counterparts.require("ip", "nft", "curl", "dig");
        try {
            StorePrograms.run("ip", "netns", "add", namespace);
        } catch (IOException refused) {
            abort("no network namespace: " + refused.getMessage());
        }
        StorePrograms.run("ip", "-n", namespace, "link", "set", "lo", "up");
        file = Files.writeString(folder.resolve("front.yaml"), FRONT);
        node = nodeBehind(there());
    }

    /** A node that a program starts which sees to it where the node is. */
    private StoreMemberProcess nodeBehind(List<String> starter) {
        return nodeBehind(starter, "node", file);
    }

    private StoreMemberProcess nodeBehind(List<String> starter, String name, Path served) {
        List<String> command =
                QuickJava.behind(starter, "run", served.toString(), "--workers", "1", "--data", folder.toString());
        return new StoreMemberProcess(name, command, folder.resolve(name + ".log"));
    }

    private List<String> there() {
        return List.of("ip", "netns", "exec", namespace);
    }

    @AfterEach
    void remove() throws IOException {
        node.close();
        StorePrograms.run("ip", "netns", "del", namespace);
    }

    private String exec(String... command) throws IOException {
        List<String> all = new ArrayList<>(there());
        all.addAll(List.of(command));
        return StorePrograms.run(all.toArray(String[]::new));
    }

    private boolean answers() {
        return answers(8000);
    }

    private boolean answers(int port) {
        try {
            return exec("curl", "-sS", "-m", "5", "http://127.0.0.1:" + port + "/")
                    .equals("hello");
        } catch (IOException _) {
            return false;
        }
    }

    private String log() {
        return log(node);
    }

    private static String log(StoreMemberProcess process) {
        try {
            return process.lastWords();
        } catch (IOException failed) {
            return failed.toString();
        }
    }

    /** Root of a user namespace has all capabilities, but not over a network that belongs to another. */
    @Test
    void aFileThatLeavesNothingToTheKernelIsServedWhereNftMayNotBeAsked() throws Exception {
        Files.writeString(file, WITHOUT_KERNEL);
        List<String> starter = new ArrayList<>(there());
        starter.addAll(List.of("unshare", "--map-root-user"));
        node = nodeBehind(starter);
        node.start();
        Await.until(() -> "the listener answers: " + log(), () -> answers(9000));
        Await.until(
                () -> "the rules are looked for: " + log(),
                () -> log().contains("could not remove nftables rules that an earlier run may have left"));
    }

    @Test
    void whoForwardsNothingRemovesTheRulesOfAKilledProcess() throws Exception {
        node.start();
        Await.until(() -> "the kernel forwards: " + log(), this::answers);
        node.kill();
        Files.writeString(file, WITHOUT_KERNEL);

        node.start();
        Await.until(
                () -> "the rules are gone: " + log(),
                () -> !exec("nft", "list", "chains").contains("chain"));
        assertThat(answers(9000)).isTrue();
    }

    /** The program ip lets a namespace have files of its own. */
    @Test
    void theKernelFollowsTheNameOfAnEndpoint() throws Exception {
        Path own = Files.createDirectories(Path.of("/etc/netns", namespace));
        Path hosts = own.resolve("hosts");
        try {
            Files.writeString(hosts, "127.0.0.1 api.test\n");
            Files.writeString(
                    file,
                    FRONT.replace("endpoints: [\"127.0.0.1:9000\"]", "endpoints: [\"api.test:9000\"]")
                            .replace("  front:", "  moved: { bind: \"127.0.0.2:9000\" }\n  front:"));
            node.start();
            Await.until(() -> "the listener answers: " + log(), this::answers);
            assertThat(exec("nft", "list", "chains")).contains("to/front/127.0.0.1_9000");
            Files.writeString(hosts, "127.0.0.2 api.test\n");
            Await.until(() -> "the rules lead elsewhere: " + log(), () -> {
                try {
                    return exec("nft", "list", "chains").contains("to/front/127.0.0.2_9000");
                } catch (IOException failed) {
                    throw new AssertionError(failed);
                }
            });
            assertThat(answers()).isTrue();
        } finally {
            Files.deleteIfExists(hosts);
            Files.deleteIfExists(own);
        }
    }

    /** A node at this address that answers everything with its own name. */
    private StoreMemberProcess endpoint(String name, String address) throws Exception {
        StoreMemberProcess endpoint = nodeBehind(
                there(), name, Files.writeString(folder.resolve(name + ".yaml"), """
                listeners: { all: { bind: "%s:9000" } }
                hosts: { "*": { routes: [{ respond: { status: 200, body: %s } }] } }
                """.formatted(address, name)));
        start(endpoint);
        return endpoint;
    }

    private static void start(StoreMemberProcess process) throws Exception {
        process.start();
        Await.until(() -> "ready, but " + log(process), () -> log(process).contains("ready: "));
    }

    /** @param ttl makes one configuration another than the one before */
    private void serveShop(int ttl, boolean isEastDrained) throws IOException {
        Path next = Files.writeString(folder.resolve("next.yaml"), """
                sites: { east: { addresses: ["127.0.1.1"] }, west: { addresses: ["127.0.2.1"] } }
                dns:
                  bind: ["127.0.0.1:5300"]
                  rise: 0s
                  fall: 0s
                  zones: { example.com: { name-servers: [ns1], records: { ns1: { A: 127.0.0.1 } } } }
                listeners:
                  web: { bind: "127.0.0.1:8080" }
                  front: { bind: "127.0.0.1:8000", protocol: tcp, data-plane: nat, pool: shop }
                hosts:
                  shop.example.com:
                    dns: { policy: failover, sites: [east, west], ttl: %ds }
                    routes: [{ pool: shop }]
                pools:
                  shop:
                    health: { tcp: true, interval: 1s, unhealthy: 1, healthy: 1 }
                    endpoints:
                      east: [{ address: "127.0.0.1:9000", drain: %s }]
                      west: ["127.0.0.2:9000"]
                """.formatted(ttl, isEastDrained));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Where a client is led by DNS, by a worker, and by the kernel. */
    private List<String> ways() {
        try {
            String address = exec("dig", "+short", "+tries=1", "@127.0.0.1", "-p", "5300", "shop.example.com");
            return List.of(
                    address.strip().equals("127.0.1.1") ? "east" : "west",
                    exec("curl", "-sS", "-m", "5", "-H", "Host: shop.example.com", "http://127.0.0.1:8080/"),
                    exec("curl", "-sS", "-m", "5", "http://127.0.0.1:8000/"));
        } catch (IOException failed) {
            return List.of(failed.toString());
        }
    }

    private void awaitWays(String site) throws Exception {
        Await.until(
                () -> "all lead to " + site + ", but " + ways() + "\n" + log(),
                () -> ways().equals(List.of(site, site, site)));
    }

    @Test
    @Tag("exhaustive")
    void workersDnsAndTheKernelLeaveAnEndpointThatIsDeadOrDrainsAndComeBackToIt() throws Exception {
        serveShop(1, /* isEastDrained= */ false);
        try (StoreMemberProcess east = endpoint("east", "127.0.0.1");
                StoreMemberProcess _ = endpoint("west", "127.0.0.2")) {
            start(node);
            awaitWays("east");

            // It dies while a configuration is swapped for another one.
            serveShop(2, /* isEastDrained= */ false);
            east.kill();
            awaitWays("west");

            east.start();
            awaitWays("east");

            serveShop(3, /* isEastDrained= */ true);
            awaitWays("west");
        }
    }

    @Test
    void theRulesStayInForceWhileAnotherProcessTakesOver() throws Exception {
        node.start();
        Await.until(() -> "the node is ready: " + log(), () -> log().contains("ready: "));
        ProcessHandle before = ProcessHandle.of(node.pid()).orElseThrow();

        RunningStore.Run run = RunningStore.headgate("handover", "--no-warm-up", Long.toString(before.pid()));

        assertThat(run.exitCode()).as(run.err() + log()).isZero();
        ProcessHandle next = NodeProcess.successor(run.out());
        try {
            assertThat(answers()).isTrue();
            Await.until(() -> "the old process ends: " + log(), () -> !before.isAlive());
            assertThat(answers()).isTrue();
            next.destroy();
            Await.until(
                    () -> "the new one takes its rules with it: " + log(),
                    () -> !next.isAlive() && exec("nft", "list", "ruleset").isEmpty());
        } finally {
            next.destroyForcibly();
        }
    }

    @Test
    void theKernelForwardsFromTheStartToTheEndAndWhileTheProcessIsDead() throws Exception {
        node.start();
        Await.until(() -> "the listener answers: " + log(), this::answers);
        assertThat(exec("curl", "-sS", "http://127.0.0.1:9901/metrics"))
                .containsPattern(
                        "headgate_kernel_connections_total\\{endpoint=\"127.0.0.1:9000\",listener=\"front\"} [1-9]");

        node.kill();
        assertThat(exec("nft", "list", "chains")).contains("chain listener/front");
        node.start();
        Await.until(() -> "the listener answers again: " + log(), this::answers);

        // Another port for the kernel, and one that nobody can have: neither comes into force.
        Files.writeString(
                file,
                FRONT.replace("127.0.0.1:8000", "127.0.0.1:8001")
                        .replace("  api: { bind: \"127.0.0.1:9000\" }", "  api: { bind: \"192.0.2.1:9000\" }"));
        Await.until(() -> "the file is refused: " + log(), () -> log().contains("rejected: "));
        assertThat(answers()).isTrue();

        node.terminate();
        assertThat(exec("nft", "list", "ruleset")).isEmpty();
    }
}
