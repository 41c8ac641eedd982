package io.headgate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.demo.LoopbackHttpServer;
import io.headgate.dns.wire.AddressQuery;
import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.RunningStore;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes at two sites, of which some lose the store, reject a revision, stop and restart. */
@Tag("system-fleet")
@EnabledOnOs(OS.LINUX)
class SeveralSitesTest {
    private static final String EAST_1 = "127.0.0.11";
    private static final String EAST_2 = "127.0.0.12";
    private static final String WEST_1 = "127.0.0.13";
    private static final String NO_STORE = "127.0.0.1:1";

    @TempDir
    Path directory;

    private final int gossipPort = FreePorts.next();
    private final int webPort = FreePorts.next();
    private final int adminPort = FreePorts.next();
    private final int dnsPort = FreePorts.next();
    private final Map<String, LiveCommand> nodes = new HashMap<>();
    private RunningStore store;
    private LoopbackHttpServer east;
    private LoopbackHttpServer west;

    @BeforeEach
    void configure() throws IOException {
        store = RunningStore.in(directory.resolve("store"));
        east = LoopbackHttpServer.start("east", 0, _ -> new LoopbackHttpServer.Response(200, "east"));
        west = LoopbackHttpServer.start("west", 0, _ -> new LoopbackHttpServer.Response(200, "west"));
        apply("""
        sites: { east: { addresses: [127.0.0.11, 127.0.0.12] }, west: { addresses: [127.0.0.13] } }
        data-stores: { orders: { initial-writer: east } }
        listeners: { web: { bind: "127.0.0.1:1" } }
        dns:
          bind: ["127.0.0.1:2"]
          rise: 0s
          fall: 0s
          zones: { example.com: { name-servers: [ns], records: { ns: { A: 127.0.0.13 } } } }
        hosts:
          shop.example.com: { aliases: ["*"], follows: orders, dns: {}, routes: [{ pool: shop }] }
          www.example.com: { dns: {}, routes: [{ pool: shop }] }
        pools: { shop: { endpoints: { east: ["127.0.0.1:%d"], west: ["127.0.0.1:%d"] } } }
        """.formatted(east.port(), west.port()));
    }

    @AfterEach
    void stopAll() {
        nodes.values().forEach(LiveCommand::close);
        east.close();
        west.close();
        store.close();
    }

    private void run(String... arguments) {
        RunningStore.Run run = RunningStore.headgate(
                Stream.concat(Stream.of(arguments), Stream.of("--wait", "0s", "--endpoints", store.endpoint))
                        .toArray(String[]::new));
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    private void apply(String yaml) throws IOException {
        run("apply", Files.writeString(directory.resolve("shop.yaml"), yaml).toString());
    }

    private LiveCommand start(String address, String endpoint) throws IOException {
        Path home = Files.createDirectories(directory.resolve(address));
        Path file = Files.writeString(home.resolve("node.yaml"), """
        node: { name: n%6$s, site: %7$s, gossip: "%1$s:%2$d" }
        store: { endpoints: ["%5$s"] }
        listeners: { web: { bind: "%1$s:%3$d" } }
        dns: { bind: ["%1$s:%4$d"] }
        admin: { bind: "%1$s:%8$d" }
        """.formatted(
                        address,
                        gossipPort,
                        webPort,
                        dnsPort,
                        endpoint,
                        address.substring(address.lastIndexOf('.') + 1),
                        address.equals(WEST_1) ? "west" : "east",
                        adminPort));
        LiveCommand node = LiveCommand.start(
                "run",
                file.toString(),
                "--workers",
                "1",
                "--data",
                home.resolve("data").toString());
        nodes.put(address, node);
        return node;
    }

    private void stop(String address) {
        Objects.requireNonNull(nodes.remove(address)).close();
    }

    private void restart(String address, String endpoint) throws Exception {
        stop(address);
        start(address, endpoint).await("ready: ");
    }

    private List<String> resolve(String server, String host) throws IOException {
        var query = new AddressQuery((short) 1, host + ".example.com", AddressQuery.Family.IPV4);
        byte[] sent = query.octets();
        var response = new DatagramPacket(new byte[512], 512);
        try (var socket = new DatagramSocket()) {
            socket.setSoTimeout((int) Await.LIMIT.toMillis());
            socket.send(new DatagramPacket(sent, sent.length, new InetSocketAddress(server, dnsPort)));
            socket.receive(response);
        }
        var answer = (AddressQuery.Answer.Addresses) query.read(response.getData(), response.getLength());
        return answer.addresses().stream().map(InetAddress::getHostAddress).toList();
    }

    private void awaitAnswer(String server, String host, String address) throws Exception {
        Await.until(
                server + " answers " + address + " for " + host,
                () -> resolve(server, host).equals(List.of(address)));
    }

    private void awaitSaved(String address, String text) throws Exception {
        Path file = directory.resolve(address).resolve("data/nodes.json");
        Await.until(
                text + " in " + file,
                () -> Files.exists(file) && Files.readString(file).contains(text));
    }

    private String get(String address) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            return client.send(
                            HttpRequest.newBuilder(URI.create("http://" + address + ":" + webPort))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    @Test
    void aSiteThatReturnsWithoutTheStoreLearnsOfAPromotionFromItsPeers() throws Exception {
        start(EAST_1, store.endpoint).await("ready: ");
        start(WEST_1, store.endpoint).await("ready: ");
        awaitSaved(WEST_1, "n11");
        assertThat(get(WEST_1)).isEqualTo("east");

        stop(EAST_1);
        Await.until(
                "the lost writer in the status",
                () -> RunningStore.headgate("status", "--admin", WEST_1 + ":" + adminPort)
                        .out()
                        .contains("no node serves at the writer's site east"));
        store.ok("put", "/headgate/datastore/orders/writer", "2 west -");
        awaitAnswer(WEST_1, "shop", WEST_1);
        start(EAST_1, NO_STORE).await("ready: ");
        awaitAnswer(EAST_1, "shop", WEST_1);
        assertThat(get(EAST_1)).isEqualTo("west");
    }

    @Test
    void aNodeThatReturnsNeverServesItsSavedRevisionIfTheStoreHasANewerOne() throws Exception {
        start(EAST_1, store.endpoint).await("ready: ");
        stop(EAST_1);
        run("drain", "site", "east");

        start(EAST_1, store.endpoint).await("ready: ");

        assertThat(resolve(EAST_1, "www")).containsExactly(WEST_1);
        assertThat(nodes.get(EAST_1).said()).contains("revision 2 is active").doesNotContain("revision 1 is active");
    }

    @Test
    void aNodeThatRejectsARevisionAppliesItsDrainsAlsoAfterARestart() throws Exception {
        start(EAST_1, store.endpoint).await("ready: ");
        Files.createDirectories(directory.resolve(EAST_1).resolve("taken.log"));
        apply("access-log: { path: taken.log }");
        run("drain", "site", "east");
        awaitAnswer(EAST_1, "www", WEST_1);

        restart(EAST_1, store.endpoint);
        assertThat(resolve(EAST_1, "www")).containsExactly(WEST_1);
        restart(EAST_1, NO_STORE);
        assertThat(resolve(EAST_1, "www")).containsExactly(WEST_1);
    }

    @Test
    void dnsReturnsOnlyNodesThatServeAlsoAfterARestart() throws Exception {
        apply("access-log: { path: logs/access.log }");
        for (String address : List.of(EAST_1, WEST_1)) {
            Files.createDirectories(directory.resolve(address).resolve("logs"));
            start(address, store.endpoint).await("ready: ");
        }
        Files.createDirectories(directory.resolve(EAST_2).resolve("logs/access.log"));
        start(EAST_2, store.endpoint).await("access.log");
        awaitAnswer(WEST_1, "www", EAST_1);

        awaitSaved(WEST_1, "n11");
        stop(EAST_1);
        awaitSaved(WEST_1, EAST_1 + "\"],\"isServing\":false");
        restart(WEST_1, NO_STORE);
        assertThat(resolve(WEST_1, "www")).containsExactly(WEST_1);
    }
}
