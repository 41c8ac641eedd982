package io.headgate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.AddressText;
import io.headgate.base.Json;
import io.headgate.etcd.EtcdStore;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.node.status.NodeStatus;
import io.headgate.server.testing.Etcdctl;
import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.ServedStore;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import io.headgate.telemetry.RowCells;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.SilentRelay;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Injects faults between a store and a node that runs every follower. Each must report the fault, and recover. */
@Tag("system-fleet")
class FollowerFaultsTest {
    private static final List<String> FOLLOWERS = List.of(
            "configuration",
            "cache-purges",
            "certificate-store",
            "dnssec-store",
            "limit-control",
            "limit-shares",
            "map-follower",
            "quota-usage",
            "ticket-keys");

    @TempDir
    Path directory;

    private final ServedStore.Place place = ServedStore.Place.free(1, "http").getFirst();
    private final int webPort = FreePorts.next();
    private final int tlsPort = FreePorts.next();
    private final int adminPort = FreePorts.next();
    private final int dnsPort = FreePorts.next();
    private final HttpClient client = HttpClient.newHttpClient();
    private ServedStore store;
    private SilentRelay relay;
    private LiveCommand node;

    @BeforeEach
    void start() throws Exception {
        store = serveStore();
        relay = new SilentRelay(AddressText.parse(place.endpoint()));
        apply("before");
        SealingKeys.append(directory.resolve("keys"));
        Files.writeString(directory.resolve("password"), "right");
        Path file = Files.writeString(directory.resolve("node.yaml"), """
                node: { name: edge, sealing-keys: keys }
                store: { endpoints: ["127.0.0.1:%d"], user: root, password-file: password }
                admin: { bind: "127.0.0.1:%d" }
                """.formatted(relay.port(), adminPort));
        node = LiveCommand.start(
                "run",
                file.toString(),
                "--workers",
                "1",
                "--data",
                directory.resolve("data").toString());
        node.await("ready: ");
        awaitWorking("before", Instant.EPOCH);
    }

    @AfterEach
    void stop() {
        node.close();
        relay.close();
        store.close();
        client.close();
    }

    private ServedStore serveStore() throws Exception {
        return ServedStore.start(place, "--data", directory.resolve("store").toString())
                .ready();
    }

    private Store connect() throws IOException {
        return EtcdStore.connect(List.of(URI.create("http://" + place.endpoint())), /* tls= */ null, Await.LIMIT);
    }

    private void apply(String name) throws IOException {
        Path file = Files.writeString(directory.resolve("shared.yaml"), """
                listeners:
                  web: { bind: "127.0.0.1:%d" }
                  secure: { bind: "127.0.0.1:%d", protocol: https }
                sites: { east: { addresses: [192.0.2.1] } }
                dns:
                  bind: ["127.0.0.1:%4$d"]
                  maps: { world: { measured: {} } }
                  zones:
                    example.com:
                      name-servers: [ns.example.net]
                      dnssec: { parent: none, name-servers: ["127.0.0.1:%4$d"] }
                limits:
                  rate: { scope: global, rate: 1000/s }
                  plan: { quota: 1000000/month }
                hosts:
                  "*": { listeners: [web], limits: [rate, plan], routes: [{ respond: { body: %3$s } }] }
                  %3$s.test: { tls: local, routes: [{ respond: { body: secure } }] }
                  cached.example: { listeners: [web], routes: [{ pool: app, cache: true }] }
                pools: { app: { endpoints: ["127.0.0.1:%1$d"] } }
                """.formatted(webPort, tlsPort, name, dnsPort));
        RunningStore.Run run = RunningStore.headgate(
                "apply", file.toString(), "--wait", "0", "--timeout", "30s", "--endpoints", place.endpoint());
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    private String get(int port, String path) throws Exception {
        return client.send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .header("Headgate-Console-Key", "")
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private RowCells status() throws Exception {
        return RowCells.of(
                NodeStatus.RELATION, Json.read(get(adminPort, "/status").getBytes(StandardCharsets.UTF_8), Map.class));
    }

    private String statusText() {
        return RunningStore.headgate("status", "--admin", "127.0.0.1:" + adminPort)
                .out();
    }

    private void awaitTask(String name, Predicate<RowCells> condition) throws Exception {
        // A follower whose commit is in flight asks for its outcome ten times, for five seconds each, before it fails.
        Await.until(
                Duration.ofMinutes(2),
                () -> "the task " + name + " in " + statusText() + node.said(),
                () -> status().rows("tasks").stream()
                        .filter(task -> task.text("name").equals(name))
                        .anyMatch(condition));
    }

    private void awaitFailure(String name, String reason) throws Exception {
        awaitTask(name, task -> task.flag("isFailing") && task.text("lastError").contains(reason));
    }

    private void awaitFailureOfAll(String reason) throws Exception {
        for (String name : FOLLOWERS) {
            awaitFailure(name, reason);
        }
        assertThat(get(webPort, "/")).isEqualTo("before");
    }

    private void awaitWorking(String name, Instant since) throws Exception {
        Await.until("the configuration", () -> get(webPort, "/").equals(name));
        Await.until(
                () -> "the certificate in " + statusText(),
                () -> status().rows("managedCertificates").stream()
                        .anyMatch(row -> row.text("name").equals(name + ".test")
                                && row.text("state").equals("valid")));
        for (String follower : FOLLOWERS) {
            awaitTask(
                    follower,
                    task -> !task.flag("isFailing")
                            && task.has("lastSuccess")
                            && task.time("lastSuccess").isAfter(since));
        }
    }

    private void assertAllRecover() throws Exception {
        Instant repaired = Instant.now();
        apply("after");
        awaitWorking("after", repaired);
    }

    @Test
    @Tag("exhaustive")
    void aStoreRestart() throws Exception {
        store.close();
        awaitFailureOfAll("");

        store = serveStore();
        assertAllRecover();
    }

    @Test
    @Tag("exhaustive")
    void aSilentMember() throws Exception {
        relay.silence();
        awaitFailureOfAll("");

        relay.relayOnlyNewConnections();
        assertAllRecover();
    }

    /** Only the certificates need every event. For the other followers, a compaction is no failure. */
    @Test
    void aCompaction() throws Exception {
        try (Store direct = connect()) {
            direct.put(Bytes.of("other"), Bytes.of("1"));
            direct.compact(direct.put(Bytes.of("other"), Bytes.of("2")));
        }
        relay.reset();

        awaitTask("certificate-store", task -> task.count("failures") > 0);
        assertAllRecover();
    }

    @Test
    @Tag("exhaustive")
    void aDeniedLogin() throws Exception {
        Files.writeString(directory.resolve("password"), "wrong");
        etcdctl("user add root:right");
        etcdctl("role add root");
        etcdctl("user grant-role root root");
        etcdctl("auth enable");
        awaitFailureOfAll("password");

        Files.writeString(directory.resolve("password"), "right");
        awaitWorking("before", Instant.now());
    }

    private void etcdctl(String command) throws Exception {

        String options = " --command-timeout=30s --dial-timeout=30s --endpoints=" + place.endpoint();
        new Etcdctl(directory).ok((command + options).split(" "));
    }

    @Test
    @Tag("exhaustive")
    void anUnparsableRecord() throws Exception {
        try (Store direct = connect()) {
            // The division continues beside an unparsable report, but not beside an unparsable grant.
            direct.put(Bytes.of("/headgate/share/wanted/stray"), Bytes.of("nonsense"));
            node.await("cannot parse the value of /headgate/share/wanted/stray");

            Map<Bytes, Optional<KeyValue>> originals = new LinkedHashMap<>();
            for (String name : List.of(
                    "cache/head",
                    "certificates/data/entry/broken",
                    "limit/control/bans",
                    "map/state/head/world",
                    "share/given/broken",
                    "usage/secret",
                    "config/head")) {
                Bytes key = Bytes.of("/headgate/" + name);
                originals.put(key, direct.get(key));
                direct.put(key, Bytes.of("nonsense"));
            }

            awaitFailure("configuration", "corrupt");
            awaitFailure("limit-shares", "/headgate/share/given/broken");
            awaitFailure("quota-usage", "could not synchronise");
            // These skip the record, and continue with the others.
            node.await("entry/broken in the store is damaged");
            node.await("may use outdated manual bans");
            node.await("cannot read the newest one: its head is damaged");
            assertThat(statusText()).contains("FAILING TASKS", "limit-shares", "this node has its shares");
            Await.until(
                    "the warning",
                    () -> get(adminPort, "/console/view/overview").contains("Background tasks fail"));
            assertThat(get(adminPort, "/metrics")).contains("headgate_task_failing{task=\"limit-shares\"} 1");
            assertThat(get(webPort, "/")).isEqualTo("before");

            originals.forEach((key, original) -> original.ifPresentOrElse(
                    its -> direct.put(key, its.value()), () -> direct.delete(KeyRange.of(key))));
        }
        assertAllRecover();
    }
}
