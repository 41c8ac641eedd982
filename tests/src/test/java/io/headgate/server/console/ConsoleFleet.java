package io.headgate.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.admin.AdminServer;
import io.headgate.base.Json;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.model.AdminRole;
import io.headgate.dns.measured.MapEntry;
import io.headgate.dns.measured.MeasuredMap;
import io.headgate.dns.steering.SitePlacement;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.etcd.EtcdStore;
import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.steering.store.MapDirectory;
import io.headgate.steering.store.MapDraft;
import io.headgate.steering.store.MapHead;
import io.headgate.steering.store.MapVersion;
import io.headgate.store.Bytes;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Nodes in processes of their own, each a member of their store, with a configuration that uses every feature that the
 * console shows. Each role has a token that is the role's name. Confined to one thread.
 */
final class ConsoleFleet implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Would end an attribute or a text area and run a script, if it were not escaped. */
    static final String MARKUP = "\"></textarea><img src=x onerror=alert(1)>";

    static final String TOKENS = Stream.of(AdminRole.values())
            .map(role -> "%1$s-user: { role: %1$s, sha256: \"%2$s\" }"
                    .formatted(role.word(), AdminConfig.Token.hash(role.word())))
            .collect(Collectors.joining(", ", "tokens: { ", " }"));

    /** The ports of one node. */
    record Member(String name, String site, int web, int admin, int client, int peer) {}

    final List<Member> members = new ArrayList<>();

    /** The endpoint of the pool {@code api} that refuses connections. */
    final String deadEndpoint = "127.0.0.1:" + FreePorts.next();

    private final Path directory;
    private final List<StubBackend> backends = new ArrayList<>();
    private final List<NodeProcess> processes = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    ConsoleFleet(Path directory, int size) {
        this.directory = directory;
        for (int i = 0; i < size; i++) {
            String site = i % 2 == 0 ? "east" : "west";
            members.add(new Member(
                    site + "-" + (i / 2 + 1),
                    site,
                    FreePorts.next(),
                    FreePorts.next(),
                    FreePorts.next(),
                    FreePorts.next()));
        }
    }

    /**
     * Starts the nodes, and waits until they serve the configuration. The first has the SQL listener.
     *
     * @param networks the size of the measured map {@code world}. Both maps are frozen at version 1.
     */
    void start(int networks) throws Exception {
        for (int i = 0; i < 3; i++) {
            backends.add(startBackend());
        }
        assertThat(RunningStore.headgate(
                                "certs",
                                "sealing-key",
                                directory.resolve("sealing.keys").toString())
                        .exitCode())
                .isZero();
        for (Member member : members) {
            Path home = Files.createDirectories(directory.resolve(member.name));
            Path file = Files.writeString(home.resolve("node.yaml"), nodeFile(member));
            processes.add(new NodeProcess(
                    home,
                    Map.of(),
                    List.of(
                            "run",
                            file.toString(),
                            "--data",
                            home.resolve("data").toString(),
                            "--workers",
                            "1")));
        }
        for (Member member : members) {
            await(member.name + " reaches the store", () -> status(member).contains("\"isUp\" : true"));
        }
        storeMap("world", networks, /* isShadow= */ false);
        storeMap("trial", 2, /* isShadow= */ true);
        apply(configuration(), "Set up the shop");
        for (Member member : members) {
            await(member.name + " serves", () -> status(member).contains("\"state\" : \"serving\""));
        }
    }

    /** Of each five networks, the fallback map sends one to the farther site, and another is divided. */
    private void storeMap(String name, int size, boolean isShadow) throws IOException {
        Map<IpPrefix, MapEntry> networks = new HashMap<>();
        for (int i = 0; i < size; i++) {
            boolean isInEast = i % 2 == 0;
            List<String> order = isInEast == (i % 5 == 1) ? List.of("west", "east") : List.of("east", "west");
            boolean isDivided = i % 5 == 2;
            networks.put(
                    IpPrefix.parse("%d.%d.%d.0/24".formatted(isInEast ? 10 : 11, i >> 9, i >> 1 & 255)),
                    new MapEntry(
                            new SitePlacement(order, isDivided ? Map.of("east", 60, "west", 40) : Map.of()),
                            0.08f / (i + 1),
                            List.of(12 + i % 23, 70 + i % 31),
                            isDivided ? MapEntry.Reason.FULL : MapEntry.Reason.NEAREST));
        }
        MapDraft draft = MapDraft.base(new MeasuredMap(networks, Map.of()));
        Map<String, Bytes> chunks = new HashMap<>();
        for (int i = 0; i < draft.chunks().size(); i++) {
            chunks.put(draft.content().chunks().get(i), draft.chunks().get(i));
        }
        var version = new MapVersion(
                1,
                Instant.now(),
                "east-1",
                isShadow,
                0.05,
                "moved 5.0% of the load from east to west: closer to the clients",
                /* restores= */ null,
                draft.content());
        var copy = new MapDirectory(directory.resolve("maps"), name);
        Files.createDirectories(copy.path());
        copy.save(MapHead.of(version, new MapHead.Freeze("operator", Instant.now())), List.of(version), chunks, id -> {
            throw new IOException("no chunk " + id);
        });
        try (var store = EtcdStore.connect(
                List.of(URI.create("http://127.0.0.1:" + members.getFirst().client)), /* tls= */ null, TIMEOUT)) {
            assertThat(copy.restoreTo(store)).isTrue();
        }
    }

    private String nodeFile(Member member) {
        String cluster = members.stream()
                .map(each -> each.name + ": \"http://127.0.0.1:" + each.peer + "\"")
                .collect(Collectors.joining(", "));
        return """
            node: { name: %s, site: %s, gossip: "127.0.0.1:%d", sealing-keys: ../sealing.keys, files: [/usr/bin] }
            store: {}
            member: { client: "http://127.0.0.1:%d", peer: "http://127.0.0.1:%d", cluster: { %s } }
            admin: { bind: "127.0.0.1:%d", %s }
            listeners: { web: { bind: "127.0.0.1:%d" }, secure: { bind: "127.0.0.1:%d" } }
            dns: { bind: ["127.0.0.1:%d"] }
            """.formatted(
                                member.name,
                                member.site,
                                FreePorts.next(),
                                member.client,
                                member.peer,
                                cluster,
                                member.admin,
                                TOKENS,
                                member.web,
                                FreePorts.next(),
                                FreePorts.next())
                + (member.equals(members.getFirst()) ? "sql: { bind: \"127.0.0.1:" + FreePorts.next() + "\" }\n" : "");
    }

    private static StubBackend startBackend() {
        AdminServer.limitHttpServers();
        return StubBackend.start(
                FreePorts.nextAddress(),
                request -> Reply.of(request.path().endsWith("/fail") ? 500 : 200, MARKUP)
                        .chunked());
    }

    String backend(int index) {
        return "127.0.0.1:" + backends.get(index).port();
    }

    String configuration() {
        return """
            sites:
              east: { addresses: ["192.0.2.10"], capacity: { requests: 40 } }
              west: { addresses: ["198.51.100.10"], capacity: { requests: 60 } }
            listeners: { web: { bind: "127.0.0.1:1" }, secure: { bind: "127.0.0.1:2", protocol: https } }
            dns:
              bind: ["127.0.0.1:3"]
              zones: { example.com: { name-servers: [ns.example.net] } }
              maps:
                geography: { networks: { "10.0.0.0/8": [east, west], "11.0.0.0/8": [west, east] } }
                world: { fallback: geography, measured: { interval: 6s, pins: { "172.16.0.0/12": [west] } } }
                trial: { fallback: geography, measured: { shadow: true } }
            issuers: { local: {} }
            hosts:
              shop.example.com:
                listeners: [web]
                dns: { policy: failover, sites: [east, west] }
                routes:
                  - { name: beta, match: { path: /api, headers: { x-beta: "1" } }, pool: storefront }
                  - { name: api, match: { path: /api }, pool: api }
                  - { name: login, match: { path: /login, method: [POST] }, pool: storefront, limits: [logins] }
                  - { name: orders, match: { path: /orders }, publish: orders }
                  - { name: storefront, pool: storefront, limits: [shoppers, monthly, parallel] }
              static.example.com:
                listeners: [web]
                dns: { policy: all, sites: [east, west] }
                routes: [{ name: assets, pool: storefront, cache: true }]
              www.example.com:
                listeners: [web]
                dns: { policy: nearest, map: world, sites: [east, west], ttl: 2s }
                routes: [{ respond: { body: welcome } }]
              beta.example.com:
                listeners: [web]
                dns: { policy: nearest, map: trial, sites: [east, west] }
                routes: [{ respond: { body: welcome } }]
              "*.probe.example.com":
                tls: local
                listeners: [secure]
                dns: { policy: nearest, map: world, sites: [east, west] }
                routes: [{ probe: {} }]
              intranet.example.com:
                tls: local
                listeners: [secure]
                access: { allow: [10.0.0.0/8] }
                routes: [{ name: wiki, pool: storefront, auth: staff, limits: [monthly] }]
            authenticators: { staff: { forward: { pool: storefront, path: /auth } } }
            pools:
              storefront: { endpoints: { east: ["%1$s"], west: ["%2$s"] } }
              api:
                health: { http: /health }
                endpoints: { east: ["%1$s", "%3$s", "%4$s"], west: ["%2$s"] }
            limits:
              logins: { rate: 1/h, key: "header:x-user" }
              shoppers: { rate: 1000/s, scope: global }
              monthly: { quota: 1000000/month }
              parallel: { concurrency: 100 }
            scaling:
              storefront:
                pool: storefront
                site: east
                max-replicas: 8
                replica: { requests: 10 }
                actuator: { exec: { command: [/usr/bin/true] } }
            topics: { orders: {} }
            subscriptions: { billing: { topic: orders, pool: storefront, path: /fail, retry-schedule: [1s] } }
            """.formatted(backend(0), backend(1), backend(2), deadEndpoint);
    }

    void apply(String yaml, String message) throws IOException {
        Path file = Files.writeString(directory.resolve("front.yaml"), yaml);
        headgate("apply", file.toString(), "--message", message, "--wait", "2m");
    }

    /** Runs a command against the store, which must succeed, and returns its output. */
    String headgate(String... arguments) {
        Run run = RunningStore.headgate(withStore(arguments));
        assertThat(run.exitCode()).as(() -> run + logs()).isZero();
        return run.out();
    }

    private String[] withStore(String... arguments) {
        return Stream.concat(
                        Stream.of(arguments),
                        Stream.of("--endpoints", "127.0.0.1:" + members.getFirst().client, "--timeout", "60s"))
                .toArray(String[]::new);
    }

    /** Starts a failover whose second step, {@code approve}, waits for a confirmation. */
    LiveCommand startDrill(String question) throws IOException {
        Path plan = Files.writeString(directory.resolve("shop.yaml"), """
            from: east
            to: west
            steps:
              announce: { wait: 1s }
              approve: { confirm: %s }
              settle: { wait: 1s }
            """.formatted(Json.quoted(question)));
        return LiveCommand.start(withStore(
                "drill",
                "failover",
                plan.toString(),
                "--force",
                "--folder",
                directory.resolve("drills").toString()));
    }

    /** Sends a request for the shop to a node, and returns its status. The headers are names and values. */
    int request(Member member, String method, String path, String... headers) throws IOException {
        return send(member, "shop.example.com", method, path, headers);
    }

    /** Sends a request for the host that the measured map steers. */
    void visit(Member member) throws IOException {
        assertThat(send(member, "www.example.com", "GET", "/")).isEqualTo(200);
    }

    private static int send(Member member, String host, String method, String path, String... headers)
            throws IOException {
        var head = new StringBuilder(method + " " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n");
        for (int i = 0; i < headers.length; i += 2) {
            head.append(headers[i]).append(": ").append(headers[i + 1]).append("\r\n");
        }
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), member.web)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write((head + "Content-Length: 2\r\n\r\n{}").getBytes(UTF_8));
            return Integer.parseInt(new String(socket.getInputStream().readAllBytes(), UTF_8).split(" ", 3)[1]);
        }
    }

    private String status(Member member) throws InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.admin + "/status"))
                .header("Authorization", "Bearer read");
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException _) {
            return "";
        }
    }

    void kill(int index) {
        processes.get(index).close();
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        Await.until(TIMEOUT, () -> what + "\n" + logs(), condition);
    }

    String logs() {
        return processes.stream().map(NodeProcess::said).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        processes.forEach(NodeProcess::close);
        backends.forEach(StubBackend::close);
        http.close();
    }
}
