package io.headgate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.SilentRelay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code headgate cluster check} against real stores and a real node. */
@Tag("system-store")
final class ClusterCheckTest {
    @TempDir
    private Path directory = Path.of("");

    private static Run run(String line) {
        return RunningStore.headgate(line.split(" ", -1));
    }

    private static String words(Run run) {
        return run.out().replaceAll(" +", " ") + run.err();
    }

    private NodeProcess launch(String line) throws IOException {
        return new NodeProcess(
                directory,
                Map.of("HEADGATE_CONTEXTS", directory.resolve("contexts.yaml").toString()),
                List.of(line.split(" ", -1)));
    }

    @Test
    void aHandMadeStoreIsCheckedDespiteASilentEndpoint() throws Exception {
        try (RunningStore store = RunningStore.in(directory);
                var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String check = "cluster check --endpoints " + store.endpoint;
            // The report of an older release, with a field of a newer one.
            store.ok("put", "/headgate/node/old", """
     {"node":"old","identity":"1","revision":0,"time":"","refused":0,"problems":[],"later":1}""");

            Run run = run(check + ",127.0.0.1:" + silent.getLocalPort() + " --timeout 3s");

            assertThat(run.exitCode()).isOne();
            assertThat(words(run))
                    .contains("no member makes scheduled backups", "unknown site-loss", "passed clocks store")
                    .contains("admits clients on its machine without credentials")
                    .contains("every known node reports: old")
                    .doesNotContain("passed versions", "passed certificate-files", "passed sealing-keys");
            assertThat(run(check + " -o json").out()).contains("\"id\" : \"quorum\"");
            Run misspelt = run(check + " --member-site nobody=east");
            assertThat(misspelt.exitCode()).isEqualTo(2);
            assertThat(misspelt.err()).contains("where NAME is one of");
        }
    }

    @Test
    void withoutAQuorumItNamesTheCauseAndReadsNothing() throws Exception {
        try (RunningStore store = RunningStore.withoutMajority(directory)) {
            Run run = run("cluster check --endpoints " + store.endpoint);

            assertThat(run.exitCode()).isOne();
            assertThat(words(run))
                    .contains("no quorum: it needs 2 of 2 voters")
                    .contains("not checked: the store has no leader")
                    .containsPattern("checks: .*backups")
                    .doesNotContain("passed backups");
        }
    }

    @Test
    @Tag("exhaustive")
    void anEnrolledNodeIsCheckedAndShowsItsEnrolment() throws Exception {
        int port = FreePorts.next();
        int admin = FreePorts.next();
        Path file = directory.resolve("node.yaml");
        String data = " --data " + directory.resolve("data");
        try (NodeProcess init = launch("cluster init --address 127.0.0.1 --name m1 --site east --file " + file + data
                + " --ports %d,%d,%d".formatted(port, FreePorts.next(), FreePorts.next()))) {
            init.now().onExit().join();
        }
        Files.writeString(
                file,
                Files.readString(file).replaceAll("(?m)^admin:.*\n", "") + "admin: { bind: \"127.0.0.1:" + admin
                        + "\" }\n");
        Path own = directory.resolve("credentials/cluster");
        String operator = " --endpoints 127.0.0.1:%d --cacert %s/ca.pem --cert %s/machine.pem --key %s/machine.key"
                .formatted(port, own, own, own);
        Path shared = Files.writeString(
                directory.resolve("shared.yaml"), """
            dns:
              bind: ["127.0.0.1:%d"]
              zones: { example.com: { name-servers: [ns1], records: { ns1: { A: [192.0.2.53] } } } }
            listeners: { web: { bind: "127.0.0.1:%d", protocol: https } }
            pools: { app: { endpoints: ["127.0.0.1:%d"] } }
            hosts: { shop.test: { tls: { issuer: local }, routes: [{ pool: app }] } }
            """.formatted(FreePorts.next(), FreePorts.next(), FreePorts.next()));
        try (var _ = launch("run " + file + " --workers 1" + data)) {
            Await.until(
                    Duration.ofMinutes(1),
                    () -> "m1",
                    () -> run("cluster list" + operator).exitCode() == 0);
            Run applied = run("apply " + shared + operator);
            assertThat(applied.exitCode()).as(applied.err()).isZero();
            Await.until(
                    Duration.ofMinutes(1),
                    () -> words(run("cluster check" + operator)),
                    () -> words(run("cluster check" + operator)).contains("are valid for shop.test"));

            Run check = run("cluster check" + operator);

            assertThat(words(check))
                    .contains("critical dns zones.example.com is served from one site only, by m1")
                    .contains("the whole cluster is in east", "passed store-access")
                    .contains("machine-certificates machines")
                    .doesNotContain("machines.m1 ", "not checked")
                    .contains(
                            "passed sealing-keys",
                            "passed versions",
                            "passed revision",
                            "passed rollout-policy",
                            "passed clocks",
                            "passed certificate-files");
            assertThat(words(run("status --admin 127.0.0.1:" + admin)))
                    .containsPattern("enrolled as member, certificate valid until .*, renewed automatically");
            try (var metrics =
                    URI.create("http://127.0.0.1:" + admin + "/metrics").toURL().openStream()) {
                assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("\nheadgate_certificate_renewal_failing 0");
            }
        }
    }

    @Test
    @Tag("exhaustive")
    @Timeout(600)
    void aSilentPeerPortIsReportedAsABrokenLinkUntilItWorksAgain() throws Exception {
        List<String> names = List.of("a", "b", "c");
        List<Integer> clients = names.stream().map(_ -> FreePorts.next()).toList();
        List<Integer> peers = names.stream().map(_ -> FreePorts.next()).toList();
        List<NodeProcess> members = new ArrayList<>();
        try (var relay = new SilentRelay(new InetSocketAddress(InetAddress.getLoopbackAddress(), peers.get(2)))) {
            List<Integer> advertised = List.of(peers.get(0), peers.get(1), relay.port());
            String cluster = "a: 'http://127.0.0.1:%d', b: 'http://127.0.0.1:%d', c: 'http://127.0.0.1:%d'"
                    .formatted(advertised.toArray());
            for (int i = 0; i < names.size(); i++) {
                Path file = Files.writeString(directory.resolve(names.get(i) + ".yaml"), """
                        node: { name: %s }
                        member:
                          client: http://127.0.0.1:%d
                          peer: http://127.0.0.1:%d
                          advertise-peer: http://127.0.0.1:%d
                          cluster: { %s }
                        """.formatted(
                                names.get(i), clients.get(i), peers.get(i), advertised.get(i), cluster));
                members.add(launch("run " + file + " --data " + directory.resolve(names.get(i))));
            }
            String check = "cluster check --endpoints 127.0.0.1:" + clients.getFirst();
            awaitFindings(check, "passed members");

            relay.silence();
            awaitFindings(
                    check,
                    "members.a has no direct link to c",
                    "members.b has no direct link to c",
                    "open the peer port between them");

            relay.reset();
            awaitFindings(check, "passed members");
        } finally {
            members.forEach(NodeProcess::close);
        }
    }

    private static void awaitFindings(String check, String... findings) throws Exception {
        Await.until(
                Duration.ofMinutes(1),
                () -> List.of(findings) + " in " + words(run(check)),
                () -> Stream.of(findings).allMatch(words(run(check))::contains));
    }
}
