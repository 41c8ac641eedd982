package io.headgate.server.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.PrivateFiles;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.PemFile;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds a cluster of real processes with {@code headgate cluster}, and attempts what its roles forbid. */
@Tag("system-store")
final class ClusterEnrolmentTest {
    @TempDir
    private Path directory = Path.of("");

    private final Map<String, NodeProcess> processes = new LinkedHashMap<>();
    private final Map<String, Integer> clientPorts = new HashMap<>();
    private String operator = "";

    @AfterEach
    void stop() {
        processes.values().forEach(NodeProcess::close);
    }

    private String placeOf(String name) throws IOException {
        Path own = Files.createDirectories(directory.resolve(name));
        int port = clientPorts.computeIfAbsent(name, _ -> FreePorts.next());
        return " --name %s --site east --file %s/node.yaml --data %s/data --ports %d,%d,%d"
                .formatted(name, own, own, port, FreePorts.next(), FreePorts.next());
    }

    private NodeProcess launch(String name, String line) throws IOException {
        var process = new NodeProcess(
                Files.createDirectories(directory.resolve(name)),
                Map.of("HEADGATE_CONTEXTS", directory.resolve("contexts.yaml").toString()),
                List.of(line.split(" ", -1)));
        processes.put(name, process);
        return process;
    }

    private void start(String name) throws Exception {
        Path own = directory.resolve(name);
        launch(name, "run " + own + "/node.yaml --workers 1 --data " + own + "/data");
    }

    private String credentials(Path own) {
        return " --endpoints 127.0.0.1:%d --cacert %s/ca.pem --cert %s/machine.pem --key %s/machine.key"
                .formatted(clientPorts.get("m1"), own, own, own);
    }

    private static Run run(String line) {
        return RunningStore.headgate(line.split(" ", -1));
    }

    private static String succeed(String line) {
        Run run = run(line);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private void init() throws Exception {
        NodeProcess init = launch("init", "cluster init --address 127.0.0.1 --certificate-lifetime 2m" + placeOf("m1"));
        init.now().onExit().join();
        assertThat(init.said()).contains("headgate cluster join 127.0.0.1:");
        operator = credentials(directory.resolve("credentials/cluster"));
        start("m1");
        Await.until(
                Duration.ofMinutes(1),
                () -> "m1",
                () -> run("cluster list" + operator).exitCode() == 0);
    }

    private String joinCommand(String role) {
        return succeed("cluster token create --role " + role + operator)
                .strip()
                .replaceAll("^headgate | --site SITE", "");
    }

    private void awaitVoters(int count) throws Exception {
        Await.until(
                Duration.ofMinutes(1),
                () -> count + " voters",
                () -> run("store member list" + operator)
                                .out()
                                .lines()
                                .filter(line -> line.contains("voter"))
                                .count()
                        == count);
    }

    @Test
    void tokensAndRolesLimitWhatAMachineMayDoUntilItIsRemoved() throws Exception {
        init();
        String join = joinCommand("node");
        String token = join.substring(join.indexOf("hg1-"));
        assertThat(run(join + " --role member" + placeOf("x1")).err()).contains("is for the role node, not member");
        assertThat(run(join.replace("-node-", "-member-") + placeOf("x2")).err())
                .contains("is for the role node");
        assertThat(run(join.replaceAll("[0-9a-f]{64}$", "0".repeat(64)) + placeOf("x3"))
                        .err())
                .contains("the token was not sent");
        Files.createFile(
                Files.createDirectories(directory.resolve("x6/data/cluster")).resolve("members"));
        assertThat(run(join + placeOf("x6")).err()).contains("belongs to another cluster");
        String place = placeOf("n1");
        succeed(join + place);
        succeed(join + place);
        assertThat(run(join + place + " --address 127.0.0.2").err()).contains("Change node.gossip");
        assertThat(run(join + placeOf("x4")).err()).contains("is used up").doesNotContain(token);
        String revoked = succeed("cluster token create --role node --data " + directory.resolve("m1/data"))
                .strip()
                .replaceAll("^headgate | --site SITE", "");
        succeed("cluster token revoke " + revoked.split("-", -1)[2] + operator);
        assertThat(run(revoked + placeOf("x5")).err()).contains("was revoked");
        succeed("check " + directory.resolve("n1/node.yaml"));

        Path own = directory.resolve("n1/data/cluster");
        String node = credentials(own);
        assertThat(own.resolve("sealing.keys"))
                .hasSameBinaryContentAs(directory.resolve("m1/data/cluster/sealing.keys"));
        succeed("store put /headgate/test 1" + node);
        for (String forbidden : List.of(
                "store put /headgate-cluster/tokens/1 x",
                "store get /headgate-cluster/trust",
                "store member add https://127.0.0.1:1",
                "cluster token create --role member",
                "cluster remove m1")) {
            assertThat(run(forbidden + node).err()).containsAnyOf("permission denied", "cannot manage the cluster");
        }
        assertThat(run("store get x" + node.replaceAll(" --cert .*", " --timeout 3s"))
                        .err())
                .contains("cannot reach the store");

        try (var open = JdkClientTls.context(
                        PemFile.read(own.resolve("ca.pem")),
                        CertifiedKey.read(own.resolve("machine.pem"), own.resolve("machine.key")))
                .getSocketFactory()
                .createSocket("127.0.0.1", Objects.requireNonNull(clientPorts.get("m1")))) {
            open.setSoTimeout(20_000);
            open.getOutputStream().write("GET /version HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(UTF_8));
            assertThat(new String(open.getInputStream().readNBytes(12), UTF_8)).isEqualTo("HTTP/1.1 200");
            assertThat(succeed("cluster remove n1" + operator)).contains("headgate secret rotate");
            assertThat(new String(open.getInputStream().readAllBytes(), UTF_8)).contains("etcdserver");
        }
        Objects.requireNonNull(processes.get("m1")).await("audit: node n1 joined from 127.0.0.1");
        Files.setLastModifiedTime(own.resolve("members"), FileTime.fromMillis(0));
        assertThat(run("cluster list" + node).err()).containsOnlyOnce("was removed");
        assertThat(run("store get /headgate/test --timeout 3s" + node).err()).contains("cannot reach the store");
        assertThat(run(joinCommand("node") + place).err()).contains("was removed");
    }

    @Test
    @Tag("exhaustive")
    void aMachineThatARotationHasLeftBehindLearnsHowToRejoin() throws Exception {
        init();
        String place = placeOf("n1");
        succeed(joinCommand("node") + place);
        String unused = joinCommand("node").split("-", -1)[2];
        assertThat(run("cluster rotate-ca --wait 0" + operator).err()).contains("waits for", "n1");
        Await.until(
                () -> "the end of the rotation",
                () -> run("cluster rotate-ca --finish" + operator).out().contains("must rejoin: n1"));

        assertThat(succeed("cluster list" + operator)).contains("must rejoin").doesNotContain(unused);
        assertThat(run("cluster check" + operator).out()).contains("from a CA that is no longer trusted");
        String node = credentials(directory.resolve("n1/data/cluster"));
        Await.until(() -> "the advice", () -> run("cluster list" + node).err().contains("To rejoin, run"));
        succeed(joinCommand("node") + place.replaceAll(" --(name|site|ports) [^ ]+", ""));
        succeed("store put /headgate/test 1" + node);
    }

    @Test
    @Tag("exhaustive")
    void aMemberThatWasRemovedBeforeItsFirstStartSaysSo() throws Exception {
        init();
        succeed(joinCommand("witness") + placeOf("w1"));
        succeed("cluster remove w1" + operator);
        start("w1");
        NodeProcess removed = Objects.requireNonNull(processes.get("w1"));
        removed.now().onExit().join();
        assertThat(removed.said()).contains("was removed from the cluster");
    }

    @Test
    @Tag("exhaustive")
    void aRemovalKeepsTheQuorumAndReachesAMemberThatWasDown() throws Exception {
        init();
        for (String witness : List.of("w1", "w2")) {
            succeed(joinCommand("witness") + placeOf(witness));
            start(witness);
        }
        awaitVoters(3);
        Await.until(
                "the name of w2",
                () -> run("store member list" + operator).out().contains(" w2 "));
        Objects.requireNonNull(processes.get("w2")).close();
        // The leader needs a few seconds to miss w2, and a removal in that time would go ahead.
        Path contact = directory.resolve("m1/data/cluster/members");
        Instant missed = Instant.now().plusSeconds(5);
        Await.until(
                () -> "a later renewal check",
                () -> Files.getLastModifiedTime(contact).toInstant().isAfter(missed));

        assertThat(run("cluster remove w1" + operator).err()).contains("would leave no quorum", "w2");
        succeed("cluster remove w2" + operator);
        start("w2");
        Objects.requireNonNull(processes.get("w2")).await("it was removed from its cluster");
        succeed("store put /after 1" + operator);
    }

    @Test
    @Tag("exhaustive")
    @Timeout(600)
    void theClusterAcceptsWritesThroughARotationOfItsCaAndTheRemovalOfAMember() throws Exception {
        init();
        succeed(joinCommand("member") + placeOf("m2"));
        start("m2");
        awaitVoters(2);
        succeed(joinCommand("witness") + placeOf("w1"));
        start("w1");
        awaitVoters(3);
        assertThat(directory.resolve("w1/data/cluster/sealing.keys")).doesNotExist();
        succeed(joinCommand("node") + placeOf("n1"));
        start("n1");
        Path trusted = directory.resolve("n1/data/cluster/ca.pem");
        X509Certificate before = PemFile.read(trusted).certificates().getFirst();

        CompletableFuture<String> rotation =
                CompletableFuture.supplyAsync(() -> succeed("cluster rotate-ca" + operator));
        while (!rotation.isDone()) {
            succeed("store put /load 1" + operator);
        }
        assertThat(rotation.join()).contains("only CA");
        Await.until(
                () -> "the old CA's retirement",
                () -> !PemFile.read(trusted).certificates().contains(before));
        succeed("cluster remove w1" + operator);

        awaitVoters(2);
        succeed("store put /headgate/test 1" + credentials(trusted.resolveSibling("")));
        assertThat(succeed("nodes" + operator)).contains("m1", "m2", "n1");
    }

    @Test
    @Tag("exhaustive")
    @Timeout(600)
    void withOnlyAWitnessLeftAJoinAsksForTheSealingKeysAndKeepsItsToken() throws Exception {
        init();
        succeed(joinCommand("witness") + placeOf("w1"));
        start("w1");
        awaitVoters(2);

        operator = operator.replace(":" + clientPorts.get("m1"), ":" + clientPorts.get("w1"));
        Path known = directory.resolve("credentials/cluster/members");
        String founder = "127.0.0.1:" + clientPorts.get("m1") + "\n";
        Files.writeString(known, founder);
        succeed("cluster remove m1" + operator);
        assertThat(known).content().contains(":" + clientPorts.get("w1"));
        Files.writeString(known, founder);
        Objects.requireNonNull(processes.get("m1")).close();
        String join = joinCommand("member");
        Path keys = directory.resolve("m2/data/cluster/sealing.keys");
        String place = placeOf("m2");

        assertThat(run(join + placeOf("x1")).err()).contains("no member has the sealing keys");
        assertThat(run(join + place).err()).contains("Copy your saved file to " + keys);
        assertThat(succeed("cluster list" + operator)).doesNotContain("x1", "m2");
        assertThat(succeed("store member list" + operator)).doesNotContain("learner");
        assertThat(directory.resolve("m2/node.yaml")).doesNotExist();
        assertThat(keys.resolveSibling("machine.pem")).doesNotExist();
        PrivateFiles.replace(keys, "not a key".getBytes(UTF_8));
        assertThat(run(join + place).err()).contains(keys.toString(), "one key per line");

        PrivateFiles.replace(keys, Files.readAllBytes(directory.resolve("m1/data/cluster/sealing.keys")));
        succeed(join + place);
        String node = joinCommand("node") + placeOf("n1");
        assertThat(run(node).err()).contains("Start or restart one of m2");
        start("m2");
        awaitVoters(2);
        succeed(node);
        assertThat(directory.resolve("n1/data/cluster/sealing.keys")).hasSameBinaryContentAs(keys);
    }

    @Test
    @Tag("exhaustive")
    void theFirstSnapshotOfANewMemberIsNoProblem() throws Exception {
        init();
        succeed(joinCommand("witness") + placeOf("w1"));
        start("w1");
        awaitVoters(2);
        String direct = operator.replace(":" + clientPorts.get("m1"), ":" + clientPorts.get("w1"));
        Await.until(
                "w1 to admit clients", () -> run("store put /joined 1" + direct).exitCode() == 0);

        Path own = directory.resolve("credentials/cluster");
        try (var socket = JdkClientTls.context(
                        PemFile.read(own.resolve("ca.pem")),
                        CertifiedKey.read(own.resolve("machine.pem"), own.resolve("machine.key")))
                .getSocketFactory()
                .createSocket("127.0.0.1", Objects.requireNonNull(clientPorts.get("w1")))) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream()
                    .write("GET /metrics HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n".getBytes(UTF_8));
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .contains("\nheadgate_store_state_transfers_total 1");
        }
        assertThat(Objects.requireNonNull(processes.get("w1")).said()).doesNotContain("problem:");
    }

    @Test
    @Tag("exhaustive")
    void withTooManyLearnersAJoinChangesNothing() throws Exception {
        init();
        for (int learner = 0; learner < 32; learner++) {
            succeed("store member add --learner https://127.0.0.1:" + FreePorts.next() + operator);
        }
        String join = joinCommand("witness");

        assertThat(run(join + placeOf("x1")).err()).contains("cannot have more voters or learners");
        assertThat(succeed("cluster list" + operator)).doesNotContain("x1");

        String learner = succeed("store member list" + operator)
                .lines()
                .filter(line -> line.contains("learner"))
                .findFirst()
                .orElseThrow();
        succeed("store member remove " + learner.split(" ", -1)[0] + operator);
        String place = placeOf("w1");
        succeed(join + place);
        succeed(join + place);
    }

    @Test
    @Tag("exhaustive")
    void anApplicationKeepsItsContextWhenItsClusterIsRebuiltAtTheSameAddress() throws Exception {
        init();
        String place = " --name pat --context pat";
        assertThat(launch("pat", joinCommand("patroni") + place).awaitExit()).isZero();
        Path authorities = directory.resolve("credentials/pat/ca.pem");
        String before = Files.readString(authorities);
        Objects.requireNonNull(processes.get("m1")).close();
        Files.move(directory.resolve("m1"), directory.resolve("lost"));

        NodeProcess init = launch("init", "cluster init --address 127.0.0.1 --context rebuilt" + placeOf("m1"));
        assertThat(init.awaitExit()).as(init.said()).isZero();
        operator = credentials(directory.resolve("credentials/rebuilt"));
        start("m1");
        Await.until(
                Duration.ofMinutes(1),
                () -> "m1",
                () -> run("cluster list" + operator).exitCode() == 0);
        NodeProcess join = launch("pat", joinCommand("patroni") + place);

        assertThat(join.awaitExit()).as(join.said()).isZero();
        assertThat(authorities).content().isNotEqualTo(before);
    }
}
