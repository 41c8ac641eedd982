package io.headgate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.component.config.NodeFile;
import io.headgate.etcd.EtcdAuthMethods;
import io.headgate.etcd.EtcdAuthProto.AuthEnableRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserAddRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserGrantRoleRequest;
import io.headgate.etcd.EtcdClientTls;
import io.headgate.etcd.EtcdConnection;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Adopts a cluster of real processes whose certificates and node files were made by hand. */
@Tag("system-store")
@Tag("exhaustive")
final class ClusterAdoptionTest {
    @TempDir
    private Path directory = Path.of("");

    private final Map<String, NodeProcess> processes = new LinkedHashMap<>();
    private final Map<String, List<Integer>> ports = new HashMap<>();

    @AfterEach
    void stop() {
        processes.values().forEach(NodeProcess::close);
    }

    private int port(String name, int index) {
        return ports.computeIfAbsent(name, _ -> List.of(FreePorts.next(), FreePorts.next(), FreePorts.next()))
                .get(index);
    }

    private static Run run(String line) {
        return RunningStore.headgate(line.split(" ", -1));
    }

    private static String succeed(String line) {
        Run run = run(line);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private NodeProcess launch(String name, String line) throws IOException {
        var process = new NodeProcess(
                Files.createDirectories(directory.resolve(name)),
                Map.of("HEADGATE_CONTEXTS", directory.resolve("contexts.yaml").toString()),
                List.of(line.split(" ", -1)));
        processes.put(name, process);
        return process;
    }

    private String placeOf(String name) {
        return " --file %s --data %s".formatted(directory.resolve(name + ".yaml"), directory.resolve(name + "/data"));
    }

    private void restart(String name) throws IOException {
        Optional.ofNullable(processes.get(name)).ifPresent(NodeProcess::close);
        launch(name, "run --workers 1" + placeOf(name).replace("--file ", ""));
    }

    private String access(String member, Path certificate) {
        return " --endpoints 127.0.0.1:%d --cacert %s --cert %s --key %s"
                .formatted(
                        port(member, 0),
                        certificate.resolveSibling("ca.pem"),
                        certificate,
                        certificate.toString().replace(".pem", ".key"));
    }

    private static void awaitSuccess(String line) throws Exception {
        Await.until(
                Duration.ofMinutes(1),
                () -> line + ": " + run(line).err(),
                () -> run(line).exitCode() == 0);
    }

    /** The members know each other by a host name, which their new certificates must keep. */
    private void setUpByHand() throws IOException {
        succeed("certs init " + directory.resolve("pki"));
        for (String name : List.of("m1", "m2", "w1", "n1", "root")) {
            succeed("certs issue %s %s 127.0.0.1 localhost".formatted(directory.resolve("pki"), name));
        }
        String cluster = Stream.of("m1", "m2", "w1")
                .map(name -> "%s: \"https://localhost:%d\"".formatted(name, port(name, 1)))
                .collect(Collectors.joining(", "));
        for (String name : List.of("m1", "m2", "w1")) {
            Files.writeString(
                    directory.resolve(name + ".yaml"),
                    """
                node:
                  name: %1$s
                member:
                  client: "https://127.0.0.1:%2$d"
                  peer: "https://localhost:%3$d"
                  cluster: { %4$s }
                  ca: pki/ca.pem # from certs init
                  cert: pki/%1$s.pem
                  key: pki/%1$s.key
                """.formatted(name, port(name, 0), port(name, 1), cluster)
                            + (name.equals("w1") ? "" : "store: {}\n"));
        }
        Files.writeString(directory.resolve("n1.yaml"), """
            node: { name: n1, gossip: "127.0.0.1:%d" }
            store: { endpoints: ["127.0.0.1:%d", "127.0.0.1:%d"], ca: pki/ca.pem, cert: pki/n1.pem, key: pki/n1.key }
            """.formatted(port("n1", 2), port("m1", 0), port("m2", 0)));
    }

    private void enableAuthentication() throws IOException {
        Path pki = directory.resolve("pki");
        var tls = new EtcdClientTls(pki.resolve("ca.pem"), pki.resolve("root.pem"), pki.resolve("root.key"));
        try (var admin = EtcdConnection.to("127.0.0.1", port("m2", 0), tls)) {
            for (String user : List.of("root", "m1", "m2", "n1")) {
                admin.call(
                        EtcdAuthMethods.USER_ADD,
                        AuthUserAddRequest.newBuilder()
                                .setName(user)
                                .setPassword("secret")
                                .build(),
                        Await.LIMIT);
                admin.call(
                        EtcdAuthMethods.USER_GRANT_ROLE,
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser(user)
                                .setRole("root")
                                .build(),
                        Await.LIMIT);
            }
            admin.call(EtcdAuthMethods.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance(), Await.LIMIT);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(600)
    void machinesChangeOverOneAtATimeAndTheOldCertificatesEndLast(boolean hasAuthentication) throws Exception {
        setUpByHand();
        for (String name : List.of("m1", "m2", "w1", "n1")) {
            restart(name);
        }
        String old = access("m2", directory.resolve("pki/root.pem"));
        awaitSuccess("store put /kept 1" + old);
        if (hasAuthentication) {
            enableAuthentication();
        }

        NodeProcess init =
                launch("init", "cluster init --address 127.0.0.1 --adopt " + directory.resolve("pki") + placeOf("m1"));
        init.now().onExit().join();
        assertThat(init.said()).contains("rotate-ca --finish");
        restart("m1");
        String operator = access("m1", directory.resolve("credentials/cluster/machine.pem"));
        awaitSuccess("store put /during 1" + operator);
        awaitSuccess("store put /during 2" + access("m1", directory.resolve("pki/root.pem")));
        String finish = "cluster rotate-ca --finish" + operator;
        assertThat(run(finish).err()).contains("has not joined yet");
        UnaryOperator<String> join = role -> succeed("cluster token create --role " + role + operator)
                .strip()
                .replaceAll("^headgate | --site SITE", "");
        assertThat(run(join.apply("node") + placeOf("m2")).err()).contains("describes a member");
        assertThat(run(join.apply("node") + " --name w1 --ports 1,2," + port("x", 2) + placeOf("x"))
                        .err())
                .contains("is a member of the store");

        succeed(join.apply("member") + placeOf("m2"));
        succeed(join.apply("witness") + placeOf("w1"));
        assertThat(run(finish).err()).contains("m2 does not run with its new certificate");
        for (String name : List.of("m2", "w1")) {
            restart(name);
            awaitSuccess("store put /during 3" + access(name, directory.resolve("credentials/cluster/machine.pem")));
        }
        Await.until(
                Duration.ofMinutes(1),
                () -> "n1's report",
                () -> run("nodes" + operator).out().contains("n1"));
        assertThat(run(finish).err()).contains("still in use by n1");
        succeed(join.apply("node") + placeOf("n1"));
        restart("n1");
        awaitSuccess(finish);

        assertThat(succeed("store get /kept" + operator)).contains("1");
        Await.until(
                () -> "the old certificate's rejection",
                () -> run("store get /kept --timeout 2s" + old).exitCode() != 0);
        String node = access("m2", directory.resolve("n1/data/cluster/machine.pem"));
        succeed("store put /headgate/test 1" + node);
        assertThat(run("store get /headgate-cluster/trust" + node).err()).contains("permission denied");
        assertThat(directory.resolve("n1/data/cluster/sealing.keys"))
                .hasSameBinaryContentAs(directory.resolve("m1/data/cluster/sealing.keys"));
        assertThat(Files.readString(directory.resolve("m2.yaml"))).contains("# from certs init", "sealing-keys");
        succeed("cluster rotate-ca" + operator);
        succeed("store put /after 1" + operator);
    }

    @Test
    @Timeout(600)
    void anAdoptionStartsOnAWitnessAndANodeWithoutEndpointsFollowsTheMembers() throws Exception {
        setUpByHand();
        for (String name : List.of("m1", "m2", "w1")) {
            restart(name);
        }
        awaitSuccess("store put /kept 1" + access("w1", directory.resolve("pki/root.pem")));
        NodeProcess init =
                launch("init", "cluster init --address 127.0.0.1 --adopt " + directory.resolve("pki") + placeOf("w1"));
        init.now().onExit().join();
        assertThat(init.said()).contains("rotate-ca --finish");
        restart("w1");
        Path own = directory.resolve("credentials/cluster/machine.pem");
        String operator = access("w1", own);
        awaitSuccess("store put /during 1" + operator);
        UnaryOperator<String> join = role -> succeed("cluster token create --role " + role + operator)
                .strip()
                .replaceAll("^headgate | --site SITE", "");

        Path keys = directory.resolve("m1/data/cluster/sealing.keys");
        assertThat(succeed(join.apply("member") + placeOf("m1"))).contains("Keep a copy of " + keys);
        String second = join.apply("member") + placeOf("m2");
        assertThat(run(second).err()).contains("restart one of m1");
        restart("m1");
        awaitSuccess("store put /during 2" + access("m1", own));
        succeed(second);
        restart("m2");
        awaitSuccess("store put /during 3" + access("m2", own));
        Files.createDirectories(directory.resolve("n1/data"));
        succeed(join.apply("node") + placeOf("n1"));
        for (String name : List.of("m2", "n1")) {
            assertThat(directory.resolve(name + "/data/cluster/sealing.keys")).hasSameBinaryContentAs(keys);
            assertThat(directory.resolve(name + ".yaml")).content().contains("sealing-keys");
        }
        assertThat(directory.resolve("w1/data/cluster/sealing.keys")).doesNotExist();

        Path file = directory.resolve("n1.yaml");
        Files.writeString(file, Files.readString(file).replaceFirst("endpoints: \\[.*?], ", ""));
        assertThat(file).content().doesNotContain("endpoints");
        restart("n1");
        awaitSuccess("cluster rotate-ca --finish" + operator);
        Await.until(
                Duration.ofMinutes(1),
                () -> "n1's report",
                () -> run("nodes" + operator).out().contains("n1"));
        assertThat(NodeFile.read(file).orElseThrow()).isInstanceOfSatisfying(NodeFile.Result.Valid.class, valid -> {
            assertThat(valid.node().store().followsMembers()).isTrue();
            assertThat(valid.node().store().endpoints()).hasSize(3);
        });
    }
}
