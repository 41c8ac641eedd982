package io.headgate.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.headgate.server.testing.QuickJava;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.torture.StoreMemberProcess;
import io.headgate.server.torture.StorePrograms;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.PackedClassPath;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the JSON, metrics and text output of a node that has every kind of object with golden files, since programs
 * parse that output. With {@code -Dheadgate.rewrite=true} the files are written instead of compared.
 */
@Tag("system-node")
public final class NodeOutputTest {
    private static final Path SHOWN = Path.of("src/test/resources/io/headgate/server/shown");
    private static final Path CERTIFICATE =
            Path.of("../control/configuration/src/test/resources/io/headgate/configuration/shop-with-key.pem");

    private static final String NODE = """
        node: { name: edge-1, site: east }
        member: { client: "http://127.0.0.1:2379", peer: "http://127.0.0.1:2380" }
        store: {}
        admin: { bind: "127.0.0.1:9901" }
        """;

    /** The node is its own endpoint; nobody listens on port 1. Each endpoint is checked once, so that counts stay. */
    private static final String FRONT = """
        sites:
          east: { addresses: ["192.0.2.10"] }
          north: { addresses: ["203.0.113.10"], drain: true }
          west: { addresses: ["198.51.100.10"] }
        dns:
          bind: ["127.0.0.1:5300"]
          rise: 0s
          fall: 0s
          maps: { near: { networks: { "192.0.2.0/24": [east, west], "198.51.100.0/24": [west, east] } } }
          zones: { example.com: { name-servers: [ns1], soa: { serial: 7 }, records: { ns1: { A: "192.0.2.53" } } } }
        listeners:
          envoys:
            bind: "127.0.0.1:8081"
            protocol: rate-limit
            domains: { shop: [{ descriptor: [generic_key=api], limit: others }] }
          forwarded: { bind: "127.0.0.1:8000", protocol: tcp, data-plane: nat, pool: web }
          ns: { bind: "127.0.0.1:5301", protocol: udp, pool: resolvers }
          pg: { bind: "127.0.0.1:5432", protocol: tcp, pool: web }
          tls: { bind: "127.0.0.1:8443", protocol: https, certificates: [{ cert: shop-with-key.pem }] }
          web: { bind: "127.0.0.1:8080" }
        hosts:
          "*":
            routes:
              - { name: hello, match: { path: /hello }, respond: { body: hello }, cors: { allow-origins: ["*"] } }
              - { name: fails, match: { path: /fails }, respond: { status: 500 } }
              - { name: moved, match: { path: /moved }, redirect: { location: /hello } }
              - { name: split, match: { path: /split }, split: { web: 1, ejecting: 3 } }
              - { name: others, pool: ejecting, limits: [others, live], rewrite: { path: /hello } }
          shop.example.com:
            dns: { policy: nearest }
            routes: [{ name: shop, pool: shop, rewrite: { host: a.example, path: /hello } }]
        limits: { live: { concurrency: 100 }, others: { rate: 100/d, burst: 1000, key: all } }
        pools:
          ejecting:
            ejection: { consecutive-failures: 1, base: 1h }
            endpoints: ["127.0.0.1:8080", "127.0.0.1:1"]
          resolvers: { endpoints: ["127.0.0.1:5300"] }
          shop:
            policy: least-request
            health: { tcp: true, interval: 1h, unhealthy: 1 }
            endpoints:
              east: [{ address: "127.0.0.1:8080", weight: 3 }, { address: "shop.test:8080", drain: true }]
              west: ["127.0.0.1:1"]
          web: { policy: maglev, endpoints: ["127.0.0.1:8080"] }
        """;

    /** Asks the name server behind the udp listener for {@code ns1.example.com}, and waits for the answer's head. */
    private static final String ASK_BY_UDP = """
        exec 3<>/dev/udp/127.0.0.1/5301
        printf '\\0\\7\\1\\0\\0\\1\\0\\0\\0\\0\\0\\0\\3ns1\\7example\\3com\\0\\0\\1\\0\\1' >&3
        timeout 30 head -c 12 <&3 >/dev/null
        """;

    /** What is another one at each run, as JSON has it, and what stands there instead. */
    private static final List<UnaryOperator<String>> JSON_MASKS = List.of(
            mask("(\"(started|applied)\" : )\"[^\"]*\"", "$1\"2030-01-01T08:00:00Z\""),
            mask("(?m)^(  \"version\" : )\"[^\"]*\"", "$1\"0.1.0\""),
            mask("(\"java\" : )\"[^\"]*\"", "$1\"25\""),
            mask(
                    "(?s)(\"memory\" : \\{\\s+\"limitBytes\" : ).*?(,\\s+\"pressure)",
                    "$1268435456,\n    \"scarcest\" : \"process\",\n    \"usedBytes\" : 104857600,\n    \"capacityBytes\" : 209715200$2"),
            mask("(\"kind\" : \"(measured|reserved)\",\\s+\"bytes\" : )\\d+", "$11048576"),
            mask("(\"uptimeSeconds\" : )\\d+", "$160"),
            mask("(\"source\" : \"node\",\\s+\"ageSeconds\" : )\\d+", "$160"),
            mask("(\"\\w+Millis\" : )(?!0\\.0\\b)[0-9.E-]+", "$11.5"),
            // Tasks start in any order, and may fail once while the member elects itself.
            mask("(?s)(\"tasks\" : )\\[ \\{.*?\n  } ]", "$1[ ]"),
            // Each report of the node is a revision of the store.
            mask("(\"hasLeader\" : true,\\s+\"revision\" : )\\d+", "$17"),
            mask("(?s)(\"events\" : )\\[ \\{.*", "$1[ ]\n}\n"));

    /** The same for metrics. How this machine collects garbage is its own affair. */
    private static final List<UnaryOperator<String>> METRIC_MASKS = List.of(
            mask("(?m)^(jvm_gc_collection_seconds|headgate_task)_.*\n", ""),
            mask("java=\"[^\"]*\",version=\"[^\"]*\"", "java=\"25\",version=\"0.1.0\""),
            mask("(?m)^((jvm|process|headgate_store)_.*|headgate_memory_\\w*bytes.*) \\S+$", "$1 #"),
            mask("(?m)^(headgate_(config_applied_timestamp|session_ticket_key_age)_seconds) .*$", "$1 #"),
            mask("(?m)^(headgate_endpoint_latency_seconds.*) (?!0\\.0$)\\S+$", "$1 #"),
            mask("(?m)^(headgate_route_duration_seconds_(sum.*|bucket.*le=\"[0-9.E-]+\"\\})) \\S+$", "$1 #"));

    private static UnaryOperator<String> mask(String pattern, String instead) {
        Pattern compiled = Pattern.compile(pattern);
        return text -> compiled.matcher(text).replaceAll(instead);
    }

    private final String namespace = "hgs" + ProcessHandle.current().pid() + "-node";

    @TempDir
    private Path folder = Path.of("");

    private String there(String... command) throws IOException {
        return StorePrograms.run(Stream.concat(Stream.of("ip", "netns", "exec", namespace), Stream.of(command))
                .toArray(String[]::new));
    }

    private List<String> headgate(String... arguments) {
        return QuickJava.headgate(List.of("-cp", PackedClassPath.get()), arguments);
    }

    private String get(String path) throws IOException {
        return there("curl", "-sS", "http://127.0.0.1:9901" + path);
    }

    /** Needs root, since the kernel forwards, and a namespace, where every port is free; skipped without them. */
    @Test
    void jsonAndMetricsOfEveryKindOfObjectStayAsTheyAre() throws Exception {
        Counterparts.require("ip", "nft", "curl");
        try {
            StorePrograms.run("ip", "netns", "add", namespace);
        } catch (IOException refused) {
            abort("no network namespace: " + refused.getMessage());
        }
        Path own = Files.createDirectories(Path.of("/etc/netns", namespace));
        Path hosts = Files.writeString(own.resolve("hosts"), "127.0.0.1 localhost shop.test\n");
        try {
            StorePrograms.run("ip", "-n", namespace, "link", "set", "lo", "up");
            serveAndCompare();
        } finally {
            Files.delete(hosts);
            Files.delete(own);
            StorePrograms.run("ip", "netns", "del", namespace);
        }
    }

    private void serveAndCompare() throws Exception {
        Files.copy(CERTIFICATE, folder.resolve(CERTIFICATE.getFileName()));
        String file = Files.writeString(folder.resolve("node.yaml"), NODE).toString();
        String front = Files.writeString(folder.resolve("front.yaml"), FRONT).toString();
        String data = folder.resolve("data").toString();
        List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", namespace));
        command.addAll(headgate("run", file, "--workers", "1", "--data", data));
        try (var node = new StoreMemberProcess("edge-1", command, folder.resolve("log"))) {
            node.start();
            await(node, "no configuration yet");
            there(headgate("apply", front, "--wait", "0s", "--endpoints", "127.0.0.1:2379")
                    .toArray(String[]::new));
            await(node, "ready: ");
            useAll();
            // A connection's end is counted a moment after its client has seen it.
            for (String settled : List.of(
                    "headgate_dns_site_up{host=\"shop.example.com\",site=\"west\"} 0.0",
                    "headgate_listener_connections{listener=\"pg\"} 0.0",
                    "headgate_listener_connections{listener=\"tls\"} 0.0",
                    "headgate_listener_connections{listener=\"web\"} 2.0")) {
                Await.until(settled, () -> get("/metrics").contains(settled));
            }
            compare(masked(get("/status").replace(folder + "/", ""), JSON_MASKS), "status.json");
            compare(masked(sorted(get("/metrics").replace(folder + "/", "")), METRIC_MASKS), "metrics.txt");
        }
    }

    private static void await(StoreMemberProcess node, String words) throws Exception {
        Await.until(() -> words + " in: " + log(node), () -> log(node).contains(words));
    }

    private static String log(StoreMemberProcess node) {
        try {
            return node.lastWords();
        } catch (IOException unreadable) {
            return unreadable.toString();
        }
    }

    /** Something is counted of every kind. */
    private void useAll() throws IOException {
        for (String url : List.of(
                "http://127.0.0.1:8080/hello",
                "http://127.0.0.1:8080/fails",
                "http://127.0.0.1:8080/moved",
                "http://127.0.0.1:8080/others",
                "http://127.0.0.1:8080/others",
                "http://127.0.0.1:8080/others",
                "http://127.0.0.1:5432/hello",
                "http://127.0.0.1:8000/hello",
                "https://127.0.0.1:8443/hello")) {
            there("curl", "-ksS", url);
        }
        there("curl", "-sS", "-H", "Host: shop.example.com", "http://127.0.0.1:8080/");
        there("curl", "-sS", "-H", "Host;", "http://127.0.0.1:8080/");
        there("bash", "-c", ASK_BY_UDP);
    }

    /** The order of metrics, and of the samples of one, means nothing; that of a histogram's buckets does. */
    private static String sorted(String scrape) {
        return Pattern.compile("(?m)^(?=# HELP )")
                .splitAsStream(scrape)
                .sorted()
                .map(NodeOutputTest::withSortedSamples)
                .collect(Collectors.joining());
    }

    private static String withSortedSamples(String metric) {
        return metric.lines()
                .sorted(Comparator.comparing((String line) -> !line.startsWith("#"))
                        .thenComparing(line -> line.startsWith("#") ? "" : line.replaceAll("(,?le=\".*)? \\S+$", "")))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static String masked(String text, List<UnaryOperator<String>> masks) {
        String masked = text;
        for (UnaryOperator<String> mask : masks) {
            masked = mask.apply(masked);
        }
        return masked;
    }

    public static void compare(String shown, String file) throws IOException {
        Path stored = SHOWN.resolve(file);
        if (Boolean.getBoolean("headgate.rewrite")) {
            Files.writeString(stored, shown);
        } else {
            assertThat(shown).as(file).isEqualTo(Files.readString(stored));
        }
    }

    /** {@code headgate status} as it asks a node that answers with the stored JSON. */
    @ParameterizedTest
    @ValueSource(strings = {"status", "odd-status"})
    void theTextOfAStatusStaysAsItIs(String name) throws IOException {
        byte[] status = Files.readAllBytes(SHOWN.resolve(name + ".json"));
        try (var node = StubBackend.start("/status", _ -> Reply.of(200, status))) {
            RunningStore.Run run = RunningStore.headgate("status", "--admin", "127.0.0.1:" + node.port());
            assertThat(run.exitCode()).as(run.err()).isZero();
            compare(run.out(), name + ".txt");
        }
    }
}
