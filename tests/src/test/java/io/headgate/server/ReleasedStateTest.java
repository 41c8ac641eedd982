package io.headgate.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.etcd.EtcdAuthMethods;
import io.headgate.etcd.EtcdAuthProto.AuthRoleGetRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserGetRequest;
import io.headgate.etcd.EtcdConnection;
import io.headgate.server.testing.QuickJava;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.server.torture.StoreMemberProcess;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.PackedClassPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Starts nodes on the events, certificates, quotas, SQL tables, drills and scaling state that each release stored. Most
 * of that expires, so libfaketime sets the servers' clocks to the end of the recording.
 */
@Tag("system-node")
final class ReleasedStateTest {
    private static final Set<String> WITHOUT_STATE = Set.of("0.1.0.tar.gz", "4f509bd.tar.gz", "0.2.0.tar.gz");
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration START_LIMIT = Duration.ofMinutes(3);

    private final int storePort = FreePorts.next();
    private final int tlsPort = FreePorts.next();
    private final String store = "127.0.0.1:" + storePort;
    private final String peer = "http://127.0.0.1:" + FreePorts.next();
    private final String web = "127.0.0.1:" + FreePorts.next();
    private final String admin = "127.0.0.1:" + FreePorts.next();
    private final String sql = "127.0.0.1:" + FreePorts.next();
    private final List<StoreMemberProcess> processes = new ArrayList<>();

    @TempDir
    private Path archive = Path.of("");

    private Path directory = Path.of("");
    private List<String> clock = List.of();

    static Stream<String> releases() throws IOException {
        return ReleasedArchives.releases().stream().filter(release -> !WITHOUT_STATE.contains(release));
    }

    @AfterEach
    void stop() {
        processes.reversed().forEach(StoreMemberProcess::close);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aStandaloneNodeContinuesFromItsDataDirectory(String release) throws Exception {
        unpack(release, "standalone");
        // Some files are named by a hash of the configuration's path.
        String recorded = stateName("/srv/headgate/standalone/node.yaml");
        try (Stream<Path> files = Files.walk(directory.resolve("data"), 2)) {
            for (Path file : files.toList()) {
                Files.move(file, Path.of(file.toString().replace(recorded, stateName(path("node.yaml")))));
            }
        }
        start("run", path("node.yaml"), "--workers", "1", "--data", path("data"));
        checkNode();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aFleetContinuesFromItsDataDirectories(String release) throws Exception {
        unpack(release, "fleet");
        checkFleet(path("store"), path("data"));
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("exhaustive")
    void aFleetContinuesFromABackupAlone(String release) throws Exception {
        unpack(release, "fleet");
        execute(QuickJava.behind(clock, "store", "restore", path("backup"), "--data", path("restored")));
        checkFleet(path("restored"), path("empty"));
    }

    private void checkFleet(String storeData, String nodeData) throws Exception {
        start("store", "serve", "--data", storeData, "--listen-client", "http://" + store, "--listen-peer", peer);
        start("run", path("node.yaml"), "--workers", "1", "--data", nodeData);
        checkNode();
        checkTables();
        checkStoreUser();
    }

    private void checkNode() throws Exception {
        JsonNode outputs = ReleasedArchives.outputs(directory);
        assertThat(outputs.propertyNames()).contains("delivery dead-letters dead", "certs list");
        for (var output : outputs.properties()) {
            awaitOutput(output.getKey(), "", output.getValue());
        }
        assertThat(headgate("certs", "root").out()).isEqualTo(text("root.pem"));
        assertThat(curl("--insecure", "--write-out", "%{certs}", "https://localhost:" + tlsPort))
                .contains("BEGIN CERTIFICATE", text("served.pem"));
        // The release has counted three of four requests.
        assertThat(curl(web + "/metered?key=customer")).startsWith("HTTP/1.1 200");
        assertThat(curl(web + "/metered?key=customer")).startsWith("HTTP/1.1 429");
        assertThat(curl(web + "/metered?key=abuser")).startsWith("HTTP/1.1 429");
        checkDelivery(outputs);
        awaitOutput("status", "/scaling/0", JSON.readTree(text("scaling.json")));
    }

    /** The release has delivered the first event to billing, and published the second during a pause. */
    private void checkDelivery(JsonNode outputs) throws Exception {
        List<String> events = text("events").lines().toList();
        assertThat(curl(
                        "-H",
                        "Event-Type: order.paid",
                        "-H",
                        "Idempotency-Key: order-1",
                        "--json",
                        "{\"order\":1}",
                        web + "/orders"))
                .contains(events.getFirst(), "\"duplicate\":true");
        awaitOutput("delivery show partner", "/settings/filter/types", JSON.valueToTree(List.of("order.*")));

        assertThat(headgate("delivery", "resume", "billing")).returns(0, Run::exitCode);
        awaitOutput("delivery event billing " + events.getLast(), "/state", JSON.valueToTree("delivered"));
        String first = "delivery event billing " + events.getFirst();
        awaitOutput(first, "", outputs.path(first));
    }

    private void checkTables() throws IOException {
        Run report = query("select * from report order by id");
        assertThat(report.out()).as(report.err()).contains("Zoë").isEqualTo(text("report.csv"));
        assertThat(query("select customer from orders where total = 7").out().lines())
                .containsExactly("customer", "2");
        assertThat(query("insert into customers (name) values ('Eve')")).returns(0, Run::exitCode);
        assertThat(query("insert into customers (name) values ('Bob')").err()).contains("unique constraint");
        assertThat(query("insert into orders values (1, 0)").err()).contains("check constraint");
        assertThat(query("insert into orders values (-1, 1)").err()).contains("foreign key constraint");
    }

    private void checkStoreUser() throws IOException {
        try (EtcdConnection connection = EtcdConnection.to("127.0.0.1", storePort, /* tls= */ null)) {
            var user = AuthUserGetRequest.newBuilder().setName("grace").build();
            assertThat(connection
                            .call(EtcdAuthMethods.USER_GET, user, Await.LIMIT)
                            .getRolesList())
                    .containsExactly("reader");
            var role = AuthRoleGetRequest.newBuilder().setRole("reader").build();
            assertThat(connection
                            .call(EtcdAuthMethods.ROLE_GET, role, Await.LIMIT)
                            .getPermList())
                    .extracting(permission -> permission.getKey().toStringUtf8())
                    .containsExactly("shop/");
        }
    }

    /** Waits for a value in a command's JSON output, because a node reads some of its state after it is ready. */
    private void awaitOutput(String command, String pointer, JsonNode recorded) throws Exception {
        List<String> changes = new ArrayList<>();
        Await.until(changes::toString, () -> {
            Run run = headgate((command + " -o json").split(" "));
            changes.clear();
            changes.addAll(ReleasedArchives.changes(
                    run.err() + command, recorded, JSON.readTree(run.out()).at(pointer)));
            return changes.isEmpty();
        });
    }

    private void unpack(String release, String name) throws Exception {
        Counterparts.require("faketime", "curl");
        ReleasedArchives.unpack(release, archive);
        directory = archive.resolve(name);
        // The recording has used the ports from 20000 on, in this order.
        List<String> addresses = List.of(store, peer, web, admin, sql, "127.0.0.1:" + tlsPort);
        Files.writeString(
                directory.resolve("node.yaml"),
                Pattern.compile("127[.]0[.]0[.]1:2000([0-5])")
                        .matcher(text("node.yaml"))
                        .replaceAll(port -> addresses.get(Integer.parseInt(port.group(1)))));
        long offsetSeconds =
                Long.parseLong(text("../time").strip()) - Instant.now().getEpochSecond();
        // The faketime program would stay as the parent, and not pass on signals.
        clock = List.of(
                "env",
                "LD_PRELOAD="
                        + execute(List.of("faketime", "-m", "now", "printenv", "LD_PRELOAD"))
                                .strip(),
                "FAKETIME=" + offsetSeconds,
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0");
    }

    private void start(String... arguments) throws Exception {
        var process = new StoreMemberProcess(
                arguments[0], QuickJava.behind(clock, arguments), archive.resolve(arguments[0] + ".log"));
        processes.add(process);
        process.start();
        Await.until(
                START_LIMIT,
                () -> arguments[0] + " is ready",
                () -> process.lastWords().contains("ready:") || process.ownEnd() != null);
        assertThat(process.ownEnd()).isNull();
    }

    /** The first login loads the SQL engine, which can outlast the default timeout on a busy machine. */
    private Run query(String statement) {
        return headgate("sql", "--timeout", "2m", "-c", statement, "-o", "csv");
    }

    private Run headgate(String... arguments) {
        Stream<String> server = switch (arguments[0]) {
            case "drill" -> Stream.of("--endpoints", store);
            case "sql" -> Stream.of("--endpoints", sql, "--user", "ada", "--token-file", path("token"));
            default -> Stream.of("--admin", admin, "--token-file", path("token"));
        };
        return RunningStore.headgate(Stream.concat(Stream.of(arguments), server).toArray(String[]::new));
    }

    private static String curl(String... arguments) throws Exception {
        return execute(Stream.concat(Stream.of("curl", "-sSi", "--noproxy", "*", "-m", "60"), Stream.of(arguments))
                .toList());
    }

    private static String execute(List<String> command) throws Exception {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("CLASSPATH", PackedClassPath.get());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private static String stateName(String configuration) {
        return UUID.nameUUIDFromBytes(configuration.getBytes(UTF_8)).toString();
    }

    private String path(String file) {
        return directory.resolve(file).toString();
    }

    private String text(String file) throws IOException {
        return Files.readString(directory.resolve(file));
    }
}
