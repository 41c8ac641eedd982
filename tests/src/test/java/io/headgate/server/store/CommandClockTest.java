package io.headgate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands on a machine whose clock is wrong. */
@Tag("system-store")
final class CommandClockTest {
    private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z");

    private final Map<String, String> ahead;

    CommandClockTest() throws IOException {
        Counterparts.require("faketime");
        Process query = new ProcessBuilder("faketime", "-m", "now", "printenv", "LD_PRELOAD").start();
        ahead = Map.of(
                "LD_PRELOAD", new String(query.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip(),
                "FAKETIME", "+10d",
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0");
    }

    @Test
    void aDrainAndItsRevisionGetTheStoresTime(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("shop.yaml"), """
            sites: { east: {}, west: {} }
            listeners: { web: { bind: "127.0.0.1:1" } }
            hosts: { "*": { routes: [{ respond: { body: ok } }] } }
            """);
        try (RunningStore store = RunningStore.in(directory.resolve("store"))) {
            String endpoints = "--endpoints=" + store.endpoint;
            assertThat(RunningStore.headgate("apply", file.toString(), endpoints)
                            .exitCode())
                    .isZero();

            try (var drain = new NodeProcess(
                    directory, ahead, List.of("drain", "site", "east", "--for=1h", "--timeout=1m", endpoints))) {
                assertThat(drain.awaitExit()).as(drain.said()).isZero();
                assertThat(drain.said()).contains("this machine's clock is 10 days ahead of the store's");
            }

            String stored = RunningStore.headgate("history", endpoints).out()
                    + RunningStore.headgate("get", "sites", endpoints).out();
            Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
            assertThat(TIME.matcher(stored).results().map(time -> Instant.parse(time.group())))
                    .as(stored)
                    .hasSize(3)
                    .allMatch(tomorrow::isAfter);
        }
    }

    @Test
    @Tag("exhaustive")
    void aCommandOnTheMemberWithTheWrongClockAsksTheOthers(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("shop.yaml"), "sites: { east: {} }");
        List<String> clients =
                Stream.generate(CommandClockTest::freeUrl).limit(3).toList();
        List<String> peers = Stream.generate(CommandClockTest::freeUrl).limit(3).toList();
        try (var wrong = member(directory, 0, clients, peers, ahead);
                var second = member(directory, 1, clients, peers, Map.of());
                var third = member(directory, 2, clients, peers, Map.of())) {
            for (NodeProcess member : List.of(wrong, second, third)) {
                member.await("ready");
            }
            String own = "--endpoints=" + clients.getFirst();
            Await.until(
                    "the members' client URLs",
                    () -> clients.stream()
                            .allMatch(RunningStore.headgate("store", "member", "list", own)
                                    .out()::contains));

            try (var apply =
                    new NodeProcess(directory, ahead, List.of("apply", file.toString(), own, "--timeout=1m"))) {
                assertThat(apply.awaitExit()).as(apply.said()).isZero();
                assertThat(apply.said()).contains("this machine's clock is 10 days ahead of the store's");
            }
            assertThat(RunningStore.headgate("apply", file.toString(), own, "--timeout=1m")
                            .err())
                    .doesNotContain("clock");
        }
    }

    private static String freeUrl() {
        return "http://127.0.0.1:" + FreePorts.next();
    }

    private static NodeProcess member(
            Path directory, int index, List<String> clients, List<String> peers, Map<String, String> environment)
            throws IOException {
        Path own = Files.createDirectory(directory.resolve("m" + index));
        return new NodeProcess(
                own,
                environment,
                List.of(
                        "store",
                        "serve",
                        "--name=m" + index,
                        "--data=" + own.resolve("data"),
                        "--listen-client=" + clients.get(index),
                        "--listen-peer=" + peers.get(index),
                        "--cluster=m0=%s,m1=%s,m2=%s".formatted(peers.toArray())));
    }

    @Test
    @Tag("exhaustive")
    void anOperatorWhoseCertificateIsFromTheFutureLearnsHowToRejoin(@TempDir Path directory) throws Exception {
        Map<String, String> right =
                Map.of("HEADGATE_CONTEXTS", directory.resolve("contexts.yaml").toString());
        Map<String, String> wrong = new HashMap<>(ahead);
        wrong.putAll(right);
        String file = directory.resolve("node.yaml").toString();
        String data = "--data=" + directory.resolve("data");
        String ports = "--ports=" + FreePorts.next() + "," + FreePorts.next() + "," + FreePorts.next();
        try (var init = new NodeProcess(
                directory,
                wrong,
                List.of("cluster", "init", "--address=127.0.0.1", "--name=a", "--file", file, data, ports))) {
            assertThat(init.awaitExit()).as(init.said()).isZero();
        }

        try (var member = new NodeProcess(directory, right, List.of("run", file, data, "--workers=1"))) {
            member.await("is reachable");
            try (var list = new NodeProcess(
                    Files.createDirectory(directory.resolve("list")), right, List.of("cluster", "list"))) {
                assertThat(list.awaitExit()).isOne();
                assertThat(list.said()).contains("because a clock was ahead", "To rejoin");
            }
        }
    }
}
