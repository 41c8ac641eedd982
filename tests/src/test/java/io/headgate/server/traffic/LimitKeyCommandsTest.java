package io.headgate.server.traffic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.model.AdminConfig;
import io.headgate.etcd.EtcdStore;
import io.headgate.server.Main;
import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.store.Bytes;
import io.headgate.store.Store;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code headgate limit usage|reset|ban|unban|bans} against a standalone node, and against nodes with a store. */
final class LimitKeyCommandsTest {
    private static final String KEY = "k7f2-0c41-77e3-90aa";
    private static final String OPERATOR = "token-of-the-operator";
    private static final String READER = "token-of-the-reader";

    private static final String LIMITS = """
            drain: 0s
            limits:
              plain: { rate: 1/d, burst: 2, key: "header:x-key", overrides: { vip: { rate: unlimited } } }
              strict: { rate: 1/d, burst: 2, key: "header:x-key", ban: 1h }
              global: { rate: 1/d, burst: 8, key: "header:x-key", ban: 1h, scope: global }
              pair: { rate: 1/d, burst: 2, key: [client, "header:x-key"] }
              monthly: { quota: 2/month, key: "header:x-key" }
              tiers:
                { rate: 1/d, burst: 1, key: "header:x-key", plan: "query:plan",
                  plans: { pro: { rate: 2/d, burst: 2 }, free: { rate: unlimited } } }
            hosts:
              "*":
                routes:
                  - { match: { path: /plain }, respond: { body: ok }, limits: [plain] }
                  - { match: { path: /strict }, respond: { body: ok }, limits: [strict] }
                  - { match: { path: /global }, respond: { body: ok }, limits: [global] }
                  - { match: { path: /pair }, respond: { body: ok }, limits: [pair] }
                  - { match: { path: /monthly }, respond: { body: ok }, limits: [monthly] }
                  - { match: { path: /tiers }, respond: { body: ok }, limits: [tiers] }
            """;

    @TempDir
    private Path directory = Path.of("");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<AutoCloseable> running = new ArrayList<>(List.of(client));

    @AfterEach
    void stopAll() throws Exception {
        for (AutoCloseable each : running.reversed()) {
            each.close();
        }
    }

    /** A node in this process that keeps its ports and data when it restarts. */
    private final class Node implements AutoCloseable {
        private final int web = FreePorts.next();
        private final int admin = FreePorts.next();
        private final Path home;
        private @Nullable LiveCommand command;

        Node(String name, String configuration) throws IOException {
            home = Files.createDirectories(directory.resolve(name));
            Files.writeString(home.resolve("token"), OPERATOR);
            Files.writeString(
                    home.resolve("node.yaml"),
                    configuration
                            + """
                    listeners: { web: { bind: "127.0.0.1:%d" } }
                    admin:
                      bind: "127.0.0.1:%d"
                      tokens: { ops: { role: operate, sha256: %s }, viewer: { role: read, sha256: %s } }
                    """.formatted(
                                    web, admin, AdminConfig.Token.hash(OPERATOR), AdminConfig.Token.hash(READER)));
            running.add(this);
        }

        List<String> arguments() {
            return List.of("run", home + "/node.yaml", "--workers", "1", "--data", home + "/data");
        }

        /** Starts the node, or restarts it. */
        Node start() throws Exception {
            close();
            command = LiveCommand.start(arguments().toArray(String[]::new));
            command.await("ready:");
            return this;
        }

        String log() {
            return Objects.requireNonNull(command).said();
        }

        int get(String limit, String key) throws IOException, InterruptedException {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + web + "/" + limit));
            return client.send(request.header("x-key", key).build(), HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }

        List<Integer> get(String limit, int times) throws IOException, InterruptedException {
            List<Integer> statuses = new ArrayList<>();
            while (statuses.size() < times) {
                statuses.add(get(limit, KEY));
            }
            return statuses;
        }

        HttpResponse<String> post(String token, String path, String body) throws IOException, InterruptedException {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + admin + path))
                    .header("Authorization", "Bearer " + token)
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        }

        String[] commandLine(String arguments) {
            String all = "limit " + arguments + " --admin 127.0.0.1:" + admin + " --token-file " + home + "/token";
            return all.split(" ", -1);
        }

        Run run(String arguments) {
            return RunningStore.headgate(commandLine(arguments));
        }

        /** Returns the output with single spaces. */
        String limit(String arguments) {
            Run run = run(arguments);
            assertThat(run.exitCode()).as(run.toString()).isZero();
            assertThat(run.out()).doesNotContain(KEY);
            return run.out().replaceAll(" +", " ");
        }

        @Override
        public void close() {
            if (command != null) {
                command.close();
            }
        }
    }

    private static String banId(String output) {
        return Pattern.compile("ban-[0-9a-f]{10}")
                .matcher(output)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(output))
                .group();
    }

    private void assertNoFileHasTheKey() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, ISO_8859_1).contains(KEY))
                        .as(file.toString())
                        .isFalse();
            }
        }
    }

    @Test
    void usageIsShownAndReset() throws Exception {
        Node node = new Node("alone", LIMITS).start();
        assertThat(node.get("plain", 3)).containsExactly(200, 200, 429);
        assertThat(node.limit("usage plain " + KEY)).contains("- (default) 1/d 0.0 2.0");
        assertThat(node.limit("usage plain vip")).contains("unlimited - -");
        assertThat(node.limit("reset plain " + KEY)).isEqualTo("reset k7f2... in plain\n");
        assertThat(node.get("plain", 3)).containsExactly(200, 200, 429);

        assertThat(node.get("monthly", 3)).containsExactly(200, 200, 429);
        assertThat(node.limit("usage monthly " + KEY)).startsWith("2 used").contains("(default) 2 0");
        assertThat(node.limit("list")).contains("plain 1/d", "monthly 2/month header:x-key 2 1");
        assertThat(node.limit("show monthly")).contains("monthly 2/month");
        assertThat(node.limit("top monthly")).containsPattern("k7f2[.]{3} 1 [0-9a-f]{32}");
        node.limit("reset monthly " + KEY);
        assertThat(node.get("monthly", 1)).containsExactly(200);
    }

    @Test
    void usageIsExportedAndResolvedAgainstTheOperatorsKeys() throws Exception {
        Node node = new Node("alone", LIMITS).start();
        node.get("monthly", 3);
        node.get("monthly", "unlisted");
        Path keys = Files.writeString(
                directory.resolve("keys.csv"),
                "\uFEFFCustomer;API Key\r\n\"=Acme; Inc\";" + KEY + "\r\nIdle;other\r\nNew;\r\n");
        String export = "export monthly --period current --keys " + keys;

        assertThat(node.limit(export + " -o csv")
                        .replaceAll("[0-9a-f]{32}", "F")
                        .replaceAll(",20.*", "")
                        .lines())
                .containsExactly(
                        "Customer,fingerprint,used,period_start,period_end", "\"'=Acme; Inc\",F,2", "Idle,F,0", ",F,1");
        assertThat(node.limit(export + " -o json")).contains("\"customer\":{\"Customer\":\"=Acme; Inc\"},\"used\":2");
        assertThat(node.run(export).toString()).contains("not in the file: 1");
        assertThat(node.limit("export monthly --period current")).containsPattern("[0-9a-f]{32} 2\n[0-9a-f]{32} 1");
        assertThat(node.run("export monthly").toString()).contains("no usage is stored");
        assertThat(node.limit("usage monthly --period previous " + KEY)).startsWith("0 used");
        assertThat(node.run("export plain").toString()).contains("plain has no periods (expected: a quota)");
        assertThat(node.post(READER, "/v1/limits/fingerprint-secret?limit=monthly", "")
                        .statusCode())
                .isEqualTo(403);

        Files.writeString(keys, "unlisted\n\nunlisted\n");
        assertThat(node.limit(export)).containsPattern("USED\nunlisted [0-9a-f]{32} 1\n- ");
        Files.writeString(keys, "name,secret\na," + KEY + "\nb," + KEY + "\n");
        assertThat(node.run(export).toString()).contains("--key-column").doesNotContain(KEY);
        assertThat(node.run(export + " --key-column token").toString()).contains("token (found: name, secret)");
        assertThat(node.run(export + " --key-column secret").toString())
                .contains("keys.csv:3: line 2 has the same key");
        Files.writeString(keys, "Acme," + KEY + "\n");
        assertThat(node.run(export).toString())
                .contains("(found: Acme, ***)", "such as customer,x-key")
                .doesNotContain(KEY);
    }

    @Test
    void bansAndTheirLiftingSurviveRestartsAndNeverRevealTheKey() throws Exception {
        Node node = new Node("alone", LIMITS).start();
        String id = banId(node.limit("ban plain " + KEY + " --for 1h"));
        node.limit("ban plain vip --for 1h");
        assertThat(node.get("strict", 3)).containsExactly(200, 200, 429);
        assertThat(node.limit("bans strict")).contains("k7f2... automatic all");
        node.limit("unban strict " + banId(node.limit("bans strict")));
        assertThat(node.get("strict", 1)).as("the bucket is still empty").containsExactly(429);
        assertThat(node.limit("bans strict")).isEqualTo("no bans\n");
        assertThat(node.log()).contains("k7f2... was banned for 1h by ops").doesNotContain(KEY);

        node.start();
        assertThat(node.limit("bans plain")).contains(id + " k7f2... manual all");
        assertThat(node.get("plain", KEY)).isEqualTo(429);
        assertThat(node.get("plain", "vip")).isEqualTo(429);
        assertThat(node.get("plain", "other")).isEqualTo(200);
        node.limit("unban plain " + id);

        node.start();
        assertThat(node.get("plain", KEY)).isEqualTo(200);
        node.close();
        assertNoFileHasTheKey();
    }

    @Test
    void commandsCoverAllPlansOfALimit() throws Exception {
        Node node = new Node("alone", LIMITS).start();
        assertThat(node.get("tiers?plan=pro", 3)).containsExactly(200, 200, 429);
        assertThat(node.limit("top tiers")).startsWith("tiers:pro\nKEY REFUSED FINGERPRINT\nk7f2... 1 fp-");
        assertThat(node.limit("show tiers")).contains("tiers 1/d", "tiers:pro 2/d", "k7f2... 1");
        assertThat(node.limit("usage tiers " + KEY)).contains("(default) 1/d 1.0", "pro 2/d 0.0");
        node.limit("reset tiers " + KEY);

        List<String> plans = List.of("tiers", "tiers?plan=pro", "tiers?plan=free");
        node.limit("ban tiers " + KEY + " --for 1h");
        assertThat(node.limit("unban tiers mistyped")).isEqualTo("found no ban of mist... in tiers\n");
        for (String plan : plans) {
            assertThat(node.get(plan, KEY)).as(plan).isEqualTo(429);
        }
        assertThat(node.limit("unban tiers " + KEY)).isEqualTo("unbanned k7f2... in tiers\n");
        for (String plan : plans) {
            assertThat(node.get(plan, KEY)).as(plan).isEqualTo(200);
        }
    }

    @Test
    void aKeyIsTakenLiterallyOrRejected() throws Exception {
        Node node = new Node("alone", LIMITS).start();
        String key = "@" + node.home.resolve("token");
        String[] ban = node.commandLine("ban plain " + key + " --for 1h");
        var program = Main.commandLine(ban).setOut(new PrintWriter(new StringWriter()));
        assertThat(program.execute(ban)).isZero();
        assertThat(node.get("plain", key)).isEqualTo(429);
        assertThat(node.run("usage plain m" + Character.toString(0xFFFD)).err()).contains("Use a UTF-8 locale");
    }

    @Test
    void aKeyWithTwoPartsIsReadFromStandardInput() throws Exception {
        Node node = new Node("alone", LIMITS).start();
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(("127.0.0.1\n" + KEY + "\n").getBytes(UTF_8)));
        try {
            assertThat(node.limit("ban pair - --for 1m")).startsWith("banned 127.0.0... k7f2... in pair for 1m");
        } finally {
            System.setIn(before);
        }
        assertThat(node.get("pair", KEY)).isEqualTo(429);
    }

    @Test
    void invalidRequestsAreRejectedWithoutRepeatingTheKey() throws Exception {
        Node node = new Node("alone", LIMITS).start();
        assertThat(node.run("usage pain " + KEY).err()).contains("unknown limit pain (expected: plain, strict,");
        assertThat(node.run("usage pair " + KEY).err()).contains("one value for each of client, header:x-key");
        assertThat(node.run("usage pair " + KEY + " x").err()).contains("(expected: an IP address)");
        assertThat(node.run("ban monthly " + KEY + " --for 1h").err()).contains("monthly is a quota");
        assertThat(node.run("unban plain ban-0123456789").err()).contains("plain has no ban ban-0123456789");

        String body = "{\"key\": [\"" + KEY + "\"]}";
        assertThat(node.post(READER, "/v1/limits/usage?limit=plain", body).statusCode())
                .isEqualTo(200);
        for (String change : List.of("reset?", "unban?", "ban?for=1h&")) {
            assertThat(node.post(READER, "/v1/limits/" + change + "limit=plain", body)
                            .statusCode())
                    .isEqualTo(403);
        }
        HttpResponse<String> malformed = node.post(OPERATOR, "/v1/limits/reset?limit=plain", KEY);
        assertThat(malformed.statusCode()).isEqualTo(400);
        assertThat(malformed.body() + node.log()).doesNotContain("k7f2");
    }

    @Test
    void aKeyHasOneFingerprintOnAllNodesByWhichItIsBanned() throws Exception {
        RunningStore store = configuredStore();
        Node east = member("east", store).start();
        Node west = member("west", store).start();
        String sibling = KEY + "-sibling";
        Await.until(Duration.ofMinutes(1), () -> "the same fingerprint on both nodes", () -> {
            east.get("plain", 3);
            west.get("plain", 3);
            return east.limit("top plain").contains("fp-")
                    && west.limit("top plain").contains(fingerprint(east));
        });
        assertThat(east.run("ban plain k7f2... --for 1h").err()).contains("the key is truncated", "fingerprint");

        assertThat(east.limit("ban plain " + fingerprint(east) + " --for 1h")).startsWith("banned k7f2... in plain");

        east.limit("reset plain " + KEY);
        assertThat(List.of(east.get("plain", KEY), west.get("plain", KEY))).containsOnly(429);
        assertThat(west.get("plain", sibling)).isEqualTo(200);
        west.limit("unban plain " + KEY);
        assertThat(east.get("plain", KEY)).isEqualTo(200);
    }

    private static String fingerprint(Node node) {
        return node.limit("top plain").replaceFirst("(?s).*(fp-[0-9a-f]{16}).*", "$1");
    }

    private RunningStore configuredStore() throws IOException {
        RunningStore store = RunningStore.in(directory.resolve("store"));
        running.add(store);
        Path shared = Files.writeString(
                directory.resolve("shared.yaml"), LIMITS + "listeners: { web: { bind: \"127.0.0.1:1\" } }\n");
        Run applied = RunningStore.headgate("apply", shared.toString(), "--endpoints", store.endpoint);
        assertThat(applied.exitCode()).as(applied.toString()).isZero();
        return store;
    }

    private Node member(String name, RunningStore store) throws IOException {
        return new Node(name, "node: { name: %s }\nstore: { endpoints: [\"%s\"] }\n".formatted(name, store.endpoint));
    }

    @Test
    @Tag("system-limits")
    void commandsWorkBesideUnparsableNodeReports() throws Exception {
        RunningStore store = configuredStore();
        Node one = member("one", store).start();
        try (Store direct =
                EtcdStore.connect(List.of(URI.create("http://" + store.endpoint)), /* tls= */ null, Await.LIMIT)) {
            direct.put(Bytes.of("/headgate/node/stray"), Bytes.of("nonsense"));
            direct.put(
                    Bytes.of("/headgate/node/damaged"),
                    Bytes.of("nonsense"),
                    direct.lease(Await.LIMIT).id());

            Run ban = one.run("ban plain " + KEY + " --for 1h");
            assertThat(one.get("plain", KEY)).as(ban.toString()).isEqualTo(429);

            Run usage = one.run("usage plain " + KEY);
            assertThat(usage.out()).containsPattern("one +.default.");
            assertThat(usage.out() + usage.err())
                    .as("the nodes that did not reply")
                    .contains("damaged")
                    .doesNotContain("stray");

            Run unban = one.run("unban plain " + KEY);
            assertThat(one.get("plain", KEY)).as(unban.toString()).isEqualTo(200);
        }
    }

    @Test
    @Tag("system-limits")
    void commandsReachAllNodesOfAFleet() throws Exception {
        RunningStore store = configuredStore();
        Node one = member("one", store).start();
        one.limit("ban plain " + KEY + " --for 1h");
        Node two = member("two", store).start();
        assertThat(two.get("plain", KEY)).as("a node that starts later").isEqualTo(429);

        Await.until("both nodes reply", () -> one.limit("usage plain " + KEY).contains("two (default)"));
        assertThat(one.limit("unban plain " + KEY)).isEqualTo("unbanned k7f2... in plain\n");
        assertThat(two.get("plain", 3)).containsExactly(200, 200, 429);
        assertThat(one.limit("usage plain " + KEY)).contains("one (default) 1/d 2.0", "two (default) 1/d 0.0");
        one.limit("reset plain " + KEY);
        assertThat(two.get("plain", KEY)).isEqualTo(200);

        assertThat(two.get("strict", 3)).containsExactly(200, 200, 429);
        assertThat(one.limit("bans strict")).contains("k7f2... automatic two");
        assertThat(one.limit("unban strict " + KEY)).startsWith("unbanned");
        assertThat(two.limit("bans strict")).isEqualTo("no bans\n");

        assertThat(two.get("global", 12)).endsWith(429);
        Await.until(
                "the ban has spread",
                () -> !store.ok("get", "/headgate/share/bans").isBlank());
        Await.until("the ban is listed", () -> one.limit("bans global").contains("k7f2... automatic all"));
        one.limit("unban global " + banId(one.limit("bans global")));
        one.start();
        assertThat(one.limit("bans global")).as("the batch is read again").startsWith("no bans\n");
        assertNoFileHasTheKey();
    }

    @Test
    @Tag("exhaustive")
    void quotasAreShownResetAndChangedInAFleet() throws Exception {
        RunningStore store = configuredStore();
        Node one = member("one", store).start();
        Node two = member("two", store).start();
        assertThat(one.get("monthly", 3)).containsExactly(200, 200, 429);
        Await.until(
                "the count has spread", () -> two.limit("usage monthly " + KEY).startsWith("2 used"));
        assertThat(two.get("monthly", KEY)).isEqualTo(429);

        Run set = RunningStore.headgate("limit", "set", "monthly", "quota=3/month", "--endpoints", store.endpoint);
        assertThat(set.exitCode()).as(set.toString()).isZero();
        Await.until("the quota is raised", () -> two.get("monthly", KEY) == 200);
        assertThat(two.limit("usage monthly " + KEY)).startsWith("3 used");
        Path keys = Files.writeString(directory.resolve("keys.csv"), "x-key,name\n" + KEY + ",acme\n");
        assertThat(one.limit("export monthly --period current --keys " + keys)).containsPattern("acme [0-9a-f]{32} 3");

        one.limit("reset monthly " + KEY);
        assertThat(two.limit("usage monthly " + KEY)).startsWith("0 used");
        assertThat(two.get("monthly", 4)).containsExactly(200, 200, 200, 429);
    }

    @Test
    @Tag("exhaustive")
    void bansStayActiveWithoutTheStore() throws Exception {
        RunningStore store = configuredStore();
        Node node = member("one", store).start();
        node.limit("ban plain " + KEY + " --for 1h");
        node.close();
        running.remove(store);
        store.close();

        node.start();
        assertThat(node.get("plain", KEY)).isEqualTo(429);
        assertThat(node.run("unban plain " + KEY).exitCode()).isEqualTo(1);
    }

    @Test
    @Tag("exhaustive")
    void bansSurviveAHandoverAndALiftReachesANodeThatWasStopped() throws Exception {
        RunningStore store = configuredStore();
        Node one = member("one", store).start();
        Node two = member("two", store);
        try (var process = new NodeProcess(two.home, Map.of(), two.arguments())) {
            process.await("ready:");
            two.limit("ban plain " + KEY + " --for 1h");
            assertThat(two.get("strict", 3)).containsExactly(200, 200, 429);
            assertThat(process.handOver().exitCode()).as(process.said()).isZero();
            process.awaitEndOfThoseBefore();
            assertThat(two.get("plain", KEY)).isEqualTo(429);
            assertThat(one.limit("bans strict")).contains("automatic two");
            process.stop();
            Await.until("the node exits", () -> !process.now().isAlive());
        }
        one.limit("unban plain " + KEY);
        one.limit("unban strict " + KEY);

        two.start();
        assertThat(two.get("plain", KEY)).isEqualTo(200);
        assertThat(two.get("strict", KEY)).as("the bucket is still empty").isEqualTo(429);
        assertThat(two.limit("bans strict")).isEqualTo("no bans\n");
    }
}
