package io.headgate.server.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.Attempt;
import io.headgate.base.PrivateFiles;
import io.headgate.base.Sha256;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.PemFile;
import io.headgate.server.testing.BackupDirectory;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.acme.AcmeStandIn;
import io.headgate.testkit.acme.Pebble;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Starts clusters from existing data with {@code headgate cluster init}, and checks what their nodes then serve. */
@Tag("system-store")
final class ClusterSeedTest {
    private static final Duration START = Duration.ofMinutes(2);

    @TempDir
    private Path directory = Path.of("");

    private final Map<String, NodeProcess> processes = new HashMap<>();
    private final Map<String, String> ports = new HashMap<>();
    private final int web = FreePorts.next();
    private final int secure = FreePorts.next();
    private final String admin = "127.0.0.1:" + FreePorts.next();

    @AfterEach
    void stop() {
        processes.values().forEach(NodeProcess::close);
    }

    private Path file(String name) throws IOException {
        return Files.createDirectories(directory.resolve(name)).resolve("headgate.yaml");
    }

    private Path data(String name) {
        return directory.resolve(name).resolve("data");
    }

    private String placeOf(String name) throws IOException {
        String own =
                ports.computeIfAbsent(name, _ -> FreePorts.next() + "," + FreePorts.next() + "," + FreePorts.next());
        return " --name %s --file %s --data %s --ports %s --context seed-test"
                .formatted(name, file(name), data(name), own);
    }

    private NodeProcess launch(String line) throws IOException {
        return new NodeProcess(
                Files.createTempDirectory(directory, "process"),
                Map.of(
                        "HEADGATE_CONTEXTS",
                        directory.resolve("m1/contexts.yaml").toString()),
                List.of(line.split(" ", -1)));
    }

    private NodeProcess start(String name) throws Exception {
        NodeProcess node = launch("run " + file(name) + " --workers 1 --data " + data(name));
        processes.put(name, node);
        Await.until(
                START,
                node::said,
                () -> node.said().contains("ready: ")
                        || node.said().contains("rejected: ")
                        || !node.now().isAlive());
        assertThat(node.said()).contains("ready: ");
        return node;
    }

    private static void stop(NodeProcess node) {
        node.stop();
        node.now().onExit().join();
    }

    private String initLine(String options) throws IOException {
        return "cluster init --address 127.0.0.1" + placeOf("m1") + options;
    }

    /** Runs a process, because the command writes the user's contexts. */
    private String init(String options) throws Exception {
        try (NodeProcess init = launch(initLine(options))) {
            init.now().onExit().join();
            assertThat(init.said()).contains("headgate cluster join 127.0.0.1:");
            return init.said();
        }
    }

    private String operator() {
        Path own = directory.resolve("m1/credentials/seed-test");
        return " --endpoints 127.0.0.1:%s --cacert %s/ca.pem --cert %s/machine.pem --key %s/machine.key"
                .formatted(Objects.requireNonNull(ports.get("m1")).split(",", -1)[0], own, own, own);
    }

    private String adminSection() throws IOException {
        String token = "t".repeat(43);
        PrivateFiles.replace(directory.resolve("token"), token.getBytes(UTF_8));
        return "{ bind: '%s', tokens: { ops: { role: admin, sha256: '%s' } } }"
                .formatted(admin, HexFormat.of().formatHex(Sha256.of(token)));
    }

    private String asAdmin() {
        return " --admin " + admin + " --token-file " + directory.resolve("token");
    }

    private static Run run(String line) {
        return RunningStore.headgate(line.split(" ", -1));
    }

    private static String succeed(String line) {
        Run run = run(line);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private static String exchange(Socket socket, String request) throws IOException {
        try (socket) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write((request + "\r\nHost: localhost\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static String get(int port, String path, String... headers) throws IOException {
        return exchange(
                new Socket(InetAddress.getLoopbackAddress(), port),
                "GET " + path + " HTTP/1.1"
                        + Stream.of(headers).map(header -> "\r\n" + header).collect(Collectors.joining()));
    }

    private static X509Certificate certificate(int port, Path root) throws Exception {
        try (var socket = (SSLSocket) JdkClientTls.context(PemFile.read(root), null)
                .getSocketFactory()
                .createSocket("127.0.0.1", port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName("dev.test")));
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    private static void assertPassword(int port) throws IOException {
        assertThat(get(port, "/private")).startsWith("HTTP/1.1 401");
        assertThat(get(
                        port,
                        "/private",
                        "Authorization: Basic " + Base64.getEncoder().encodeToString("ann:password".getBytes(UTF_8))))
                .endsWith("private");
    }

    @Test
    @Timeout(300)
    void aStandaloneFileBecomesTheFirstRevisionWithItsFiles() throws Exception {
        Path users = Files.writeString(file("m1").resolveSibling("users"), "ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=\n");
        Files.writeString(file("m1"), """
                listeners: { web: { bind: "127.0.0.1:%d" } }
                authenticators: { staff: { basic: { file: users } } }
                hosts: { "*": { routes: [{ auth: staff, respond: { body: private } }] } }
                """.formatted(web));

        assertThat(init("")).contains("revision 1", "carries users", "has a rollout policy");

        Files.delete(users);
        start("m1");
        assertPassword(web);
        assertThat(succeed("get rollout" + operator())).contains("rollout:");
    }

    @Test
    @Tag("exhaustive")
    @Timeout(600)
    void aStandaloneNodeBecomesAClusterThatIsRebuiltAfterTheLossOfEveryMachine() throws Exception {
        Path file = file("m1");
        Files.writeString(file.resolveSibling("users"), "ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=\n");
        String original = """
                admin: %s
                listeners:
                  web: { bind: "127.0.0.1:%d" }
                  secure: { bind: "127.0.0.1:%d", protocol: https }
                authenticators: { staff: { basic: { file: users } } }
                limits: { monthly: { key: "header:x-key", quota: 2/month }, rate: { key: "header:x-key", rate: 100/s } }
                pools: { app: { persistence: { cookie: backend }, endpoints: ["127.0.0.1:%2$d"] } }
                hosts:
                  dev.test: { tls: local, routes: [{ respond: { body: dev } }] }
                  localhost:
                    listeners: [web]
                    routes:
                      - { match: { path: /quota }, limits: [monthly, rate], respond: { body: counted } }
                      - { match: { path: /private }, auth: staff, respond: { body: private } }
                      - { pool: app }
                """.formatted(adminSection(), web, secure);
        Files.writeString(file, original);
        NodeProcess standalone = start("m1");
        assertThat(get(web, "/quota", "x-key: a")).endsWith("counted");
        assertThat(get(web, "/quota", "x-key: a")).endsWith("counted");
        succeed("limit ban rate banned --for 1h" + asAdmin());
        Await.until("the local CA", () -> Files.exists(data("m1").resolve("local-ca.pem")));
        Path root = Files.copy(data("m1").resolve("local-ca.pem"), directory.resolve("root.pem"));
        X509Certificate issued = certificate(secure, root);
        assertThat(run(initLine("")).err())
                .contains("is running as process " + standalone.now().pid());
        stop(standalone);

        assertThat(init("")).contains("revision 1", "managed certificates", "quota usage");
        assertThat(file.resolveSibling("headgate.yaml.before-init")).hasContent(original);
        assertThat(succeed(initLine(""))).contains("already in a cluster");
        assertThat(run("check " + file).err()).doesNotContain("warning");
        Path backups = directory.resolve("backups");
        Files.writeString(
                file,
                Files.readString(file)
                        .replace("member:\n", "member:\n  backups: { interval: 10s, directory: " + backups + " }\n"));
        start("m1");
        assertThat(certificate(secure, root)).isEqualTo(issued);
        assertPassword(web);
        assertThat(get(web, "/quota", "x-key: banned")).startsWith("HTTP/1.1 429");
        Await.until("the counts", () -> get(web, "/quota", "x-key: a").startsWith("HTTP/1.1 429"));
        assertThat(succeed("limit usage monthly a -o json" + asAdmin())).containsPattern("\"used\" *: *[2-4]");
        assertThat(succeed("store get /headgate/secret/persistence" + operator()))
                .contains(HexFormat.of().formatHex(Files.readAllBytes(data("m1").resolve("persistence-secret"))));
        assertThat(succeed("get" + operator())).contains("dev.test").doesNotContain(admin);

        String token = succeed("cluster token create --role node" + operator());
        succeed(token.substring(token.indexOf("cluster join"), token.indexOf(" --site SITE")) + placeOf("m2"));
        Path backup = new BackupDirectory(backups).awaitBackupWith("machines/m2");
        Path keys = Files.copy(data("m1").resolve("cluster/sealing.keys"), directory.resolve("kept.keys"));
        Objects.requireNonNull(processes.remove("m1")).close();
        Files.move(directory.resolve("m1"), directory.resolve("lost"));
        Files.move(directory.resolve("m2"), directory.resolve("lost-too"));

        succeed("certs sealing-key " + directory.resolve("other.keys"));
        assertThat(run(initLine(" --restore " + backup + " --sealing-keys " + directory.resolve("other.keys")))
                        .err())
                .contains("lacks the sealing key");
        assertThat(data("m1")).isEmptyDirectory();
        String restore = " --restore " + backup + " --sealing-keys " + keys;
        String printed = init(restore);
        assertThat(printed).doesNotContain("will reject", "rollout policy");
        assertThat(succeed(initLine(restore))).contains("already in a cluster");
        start("m1");
        assertThat(succeed("cluster list" + operator())).doesNotContain("m2 ");
        awaitCertificate(secure, root, issued);
        assertPassword(web);

        succeed(printed.substring(printed.indexOf("cluster join"), printed.indexOf(" --site SITE")) + placeOf("m2"));
        int otherWeb = FreePorts.next();
        int otherSecure = FreePorts.next();
        Files.writeString(
                file("m2"),
                "listeners: { web: { bind: '127.0.0.1:%d' }, secure: { bind: '127.0.0.1:%d' } }\n"
                        .formatted(otherWeb, otherSecure),
                StandardOpenOption.APPEND);
        start("m2");
        assertPassword(otherWeb);
        awaitCertificate(otherSecure, root, issued);
    }

    /** A node without a local copy reads the certificates from the store while it starts to serve. */
    private static void awaitCertificate(int port, Path root, X509Certificate expected) throws Exception {
        Await.until(
                "the certificate",
                () -> Attempt.at(() -> certificate(port, root)).equals(new Attempt.Made<>(expected)));
    }

    @Test
    @Tag("exhaustive")
    @Timeout(600)
    void aConversionThatCrashedIsRepeatedWithTheNodesLaterState() throws Exception {
        Path file = file("m1");
        Files.writeString(Files.createDirectories(file.resolveSibling("www")).resolve("a.txt"), "static");
        Path page = Files.writeString(directory.resolve("408.html"), "<p>Try again.</p>");
        Files.writeString(file, """
                admin: %s
                access-log: { path: !env "${NO_SUCH_VARIABLE:-access.log}" }
                anycast: { addresses: [], interface: hg-node }
                sites: { east: {} }
                listeners: { web: { bind: "127.0.0.1:%d", error-pages: [{ status: [408], file: %s }] } }
                limits: { monthly: { key: "header:x-key", quota: 9/month } }
                topics: { orders: {} }
                delivery: { allow-networks: [127.0.0.1/32] }
                hosts:
                  "*":
                    access-log: { path: logs/host.log, format: combined }
                    routes:
                      - { match: { path: /orders }, publish: orders }
                      - { match: { path: /quota }, limits: [monthly], respond: { body: counted } }
                      - { files: { root: www } }
                """.formatted(adminSection(), web, page));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        NodeProcess standalone = start("m1");
        succeed("delivery create billing --topic orders --url http://127.0.0.1:" + FreePorts.next() + "/" + asAdmin());
        String secret = succeed("delivery secret billing" + asAdmin());
        assertThat(exchange(
                        new Socket(InetAddress.getLoopbackAddress(), web),
                        "POST /orders HTTP/1.1\r\nContent-Length: 0"))
                .startsWith("HTTP/1.1 202");
        stop(standalone);
        init("");

        // The state of a crash before the node file is written.
        Files.move(file.resolveSibling("headgate.yaml.before-init"), file, StandardCopyOption.REPLACE_EXISTING);
        Files.move(data("m1").resolve("events.before-init"), data("m1").resolve("events"));
        assertThat(run(initLine("")).err()).contains("has the data of another cluster");
        Files.createFile(data("m1").resolve("cluster/unfinished"));
        standalone = start("m1");
        assertThat(get(web, "/quota", "x-key: a")).endsWith("counted");
        stop(standalone);
        init("");

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
        assertThat(file).content().contains("site: \"east\"", "!env", "hg-node");
        NodeProcess node = start("m1");
        assertThat(get(web, "/a.txt")).endsWith("static");
        assertThat(succeed("limit usage monthly a -o json" + asAdmin())).containsPattern("\"used\" *: *1");
        assertThat(succeed("delivery secret billing" + asAdmin())).isEqualTo(secret);
        Await.until(
                "the event",
                () -> run("delivery waiting billing" + asAdmin()).out().contains("evt_"));
        assertThat(node.said()).doesNotContain("does not use");
    }

    @Test
    @Tag("exhaustive")
    @Timeout(600)
    void aStoreOfOneMemberKeepsItsDataAndGetsTls() throws Exception {
        Path file = file("m1");
        String plain = "127.0.0.1:" + FreePorts.next();
        Files.writeString(file, """
                node: { name: m1, site: east }
                member: { client: "http://%s", peer: "http://127.0.0.1:%d", max-txn-ops: 500 }
                store: {}
                listeners: { web: { bind: "127.0.0.1:%d" } }
                """.formatted(plain, FreePorts.next(), web));
        Path users = Files.writeString(file.resolveSibling("users"), "ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=\n");
        Path shared = Files.writeString(directory.resolve("shared.yaml"), """
                sites: { east: {} }
                listeners: { web: { bind: "127.0.0.1:1" } }
                authenticators: { staff: { basic: { file: %s } } }
                hosts: { "*": { routes: [{ auth: staff, respond: { body: private } }] } }
                """.formatted(users));
        NodeProcess before = launch("run " + file + " --workers 1 --data " + data("m1"));
        processes.put("before", before);
        Await.until(
                START,
                () -> "the store",
                () -> run("store put /app/name shop --endpoints " + plain).exitCode() == 0);
        succeed("apply " + shared + " --wait 0s --endpoints " + plain);
        before.await("ready: ");
        before.close();

        assertThat(init("")).contains("has no rollout policy");

        assertThat(file).content().contains("max-txn-ops: 500", users.toString());
        start("m1");
        assertPassword(web);
        assertThat(succeed("store get /app/name" + operator())).contains("shop");
        assertThat(succeed("cluster list" + operator())).contains("m1", "east");
    }

    @Test
    @Tag("exhaustive")
    @Timeout(600)
    void aConversionKeepsTheScalingOverrideTheConsoleSessionAndTheAcmeAccount() throws Exception {
        try (Pebble pebble = Pebble.builder().httpPort(web).start(directory);
                AcmeStandIn ca = AcmeStandIn.start(pebble);
                HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            Files.writeString(file("m1"), """
                    admin: %s
                    announce: 0s
                    listeners:
                      web: { bind: "127.0.0.1:%d" }
                      secure: { bind: "127.0.0.1:%d", protocol: https }
                    issuers: { pebble: { acme: "%s", ca: "%s", challenges: [http-01] } }
                    pools: { app: { endpoints: ["127.0.0.1:%2$d"] } }
                    scaling:
                      app:
                        pool: app
                        max-replicas: 9
                        replica: { requests: 10 }
                        actuator: { exec: { command: [/bin/true, "{to}"] } }
                    hosts: { shop.example.test: { tls: pebble, routes: [{ pool: app }] } }
                    dns:
                      bind: ["127.0.0.1:%6$d"]
                      zones:
                        example.test:
                          name-servers: [ns.example.net]
                          dnssec: { parent: none, name-servers: ["127.0.0.1:%6$d"] }
                    """.formatted(
                    adminSection(), web, secure, ca.directoryUrl(), pebble.directoryCaFile(), FreePorts.next()));
            NodeProcess standalone = start("m1");
            Await.until(
                    START,
                    standalone::said,
                    () -> run("certs list" + asAdmin()).out().contains(" valid "));
            succeed("scale set app 7 --for 2h" + asAdmin());
            awaitReplicas(7);
            HttpResponse<String> session = http.send(
                    console("sign-in", "none")
                            .POST(HttpRequest.BodyPublishers.ofString(
                                    "token=" + Files.readString(directory.resolve("token"))))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(session.statusCode()).as(session.body()).isEqualTo(200);
            int registrations = ca.received(AcmeStandIn.Step.NEW_ACCOUNT).size();
            String zoneKey = succeed("dnssec status example.test" + asAdmin())
                    .lines()
                    .filter(line -> line.startsWith("key:"))
                    .findFirst()
                    .orElseThrow();
            stop(standalone);

            assertThat(init(""))
                    .contains("managed certificates", "DNSSEC keys", "autoscaling state", "console sessions");
            start("m1");
            assertThat(succeed("dnssec status example.test" + asAdmin())).contains(zoneKey);
            Await.until(START, () -> "the zone's state names the new node only", () -> {
                String state = succeed("store get /headgate/dnssec/data/entry/keys/example.test." + operator());
                // The state is JSON within JSON, and the command doubles its backslashes.
                return state.replace("\\", "").contains("\"name\":\"m1\"") && !state.contains("this node");
            });

            awaitReplicas(7);
            assertThat(succeed("store get /headgate/scaling/sizes/wishes/app" + operator()))
                    .containsPattern(": *7\\b");
            HttpRequest page = console(
                            "view/overview",
                            new JsonMapper()
                                    .readTree(session.body())
                                    .path("key")
                                    .asString())
                    .header(
                            "Cookie",
                            session.headers()
                                    .firstValue("Set-Cookie")
                                    .orElseThrow()
                                    .split(";", 2)[0])
                    .build();
            assertThat(http.send(page, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);
            Await.until(
                    "the certificate", () -> run("certs list" + asAdmin()).out().contains(" valid "));
            assertThat(pebble.orderCount()).isOne();
            assertThat(succeed("certs renew shop.example.test" + asAdmin())).contains("renewed");
            assertThat(pebble.orderCount()).isEqualTo(2);
            assertThat(ca.received(AcmeStandIn.Step.NEW_ACCOUNT)).isNotEmpty().hasSize(registrations);
        }
    }

    private HttpRequest.Builder console(String path, String key) {
        return HttpRequest.newBuilder(URI.create("http://" + admin + "/console/" + path))
                .header("Origin", "http://" + admin)
                .header("Headgate-Console-Key", key);
    }

    private JsonNode scaling() {
        return new JsonMapper().readTree(succeed("status -o json" + asAdmin())).at("/scaling/0");
    }

    private void awaitReplicas(int count) throws Exception {
        Await.until(
                () -> count + " replicas in " + scaling(),
                () -> scaling().path("replicas").asInt(0) == count);
    }
}
